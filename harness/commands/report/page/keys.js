// The keys, which work wherever the focus is, except in a field.

function toCause() {
  const event = eventOf(view.selected);
  const parent = event >= 0 ? run.events.parent[event] : -1;
  if (parent >= 0) jump(() => goTo(parent));
}

function toNeighbour(direction) {
  showView("messages");
  stepEvent(direction);
  revealSelection();
}

function toViolation() {
  showViolation();
  select(violationSelection());
}

// Scales the visible time of the shown view, and moves it by a share of its length.
function move(factor, share = 0) {
  if (shownView() === "messages") return share ? pan(share) : zoom(factor);
  const length = Math.min((lens.to - lens.from) * factor, run.end);
  const from = (lens.from + lens.to - length) / 2 + length * share;
  const start = Math.min(Math.max(from, 0), run.end - length);
  setLens(start, start + length);
}

const keys = {
  "+": () => move(0.6), "=": () => move(0.6), "-": () => move(1.6), 0: () => move(Infinity),
  s: () => jump(toViolation), n: () => toNeighbour(1), p: () => toNeighbour(-1), u: toCause, Escape: () => select(null),
};
const sideKeys = { ArrowLeft: () => move(1, -0.15), ArrowRight: () => move(1, 0.15) };
// Elsewhere, these scroll the page or press a button.
const canvasKeys = {
  ArrowUp: () => zoom(0.7), ArrowDown: () => zoom(1.4), Enter: () => panel.focus(),
  Home: () => setRange(0, view.to - view.from), End: () => setRange(run.end - (view.to - view.from), run.end),
};

document.addEventListener("keydown", (event) => {
  const { target, key } = event;
  if (event.ctrlKey || event.metaKey || event.altKey || target.matches("select, input:not([type=checkbox])")) return;
  const scrolls = target.matches("div, pre") && target.scrollWidth > target.clientWidth;
  const action = keys[key] ?? (scrolls ? null : sideKeys[key]) ?? (target.matches("canvas") ? canvasKeys[key] : null);
  if (!action) return;
  event.preventDefault();
  action();
});
