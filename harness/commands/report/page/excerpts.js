// The page of a long run has the messages of some times only. This file shows which ones, and the command that records others.

// The diagram shows about this many events on each side of a moment, and of a single event.
const NEARBY_EVENTS = 150;
const FEW_EVENTS = 20;

function buildExcerpts() {
  const { excerpts, sent } = run.incident;
  if (!excerpts) return;
  const send = run.events.kinds.indexOf("send");
  const recorded = run.events.kind.filter((kind) => kind === send).length;
  const length = excerpts.reduce((sum, [from, to]) => sum + to - from, 0);
  ids("excerpts").hidden = false;
  ids("excerpts-note").textContent = `This page has ${formatCount(recorded)} of the run's ${formatCount(sent)} messages. `
    + `It has events, operations and states only for these times, ${formatSpan(length)} in all:`;
  ids("excerpts-list").replaceChildren(...excerpts.map(([from, to]) =>
    element("button", { type: "button", onclick: () => setRange(from, to) }, `${formatTime(from, 1)}, for ${formatSpan(to - from)}`)));
  onChange((what) => what & CHANGES.range && showCommand());
}

function showCommand() {
  const from = Math.max(0, Math.floor(view.from / 1e6));
  const to = Math.max(from + 1, Math.ceil(view.to / 1e6));
  const command = `${ids("replay").textContent} --format html --messages ${from / 1e3}s..${to / 1e3}s --output messages.html`;
  ids("excerpts-command").textContent = command;
  Object.assign(ids("excerpts-copy"), { textContent: "copy" }).dataset.copy = command;
}

// Shows the events around a time, few enough to be legible.
function showAround(time, nearby = NEARBY_EVENTS) {
  const { at, count } = run.events;
  if (!isRecorded(time) || count === 0) return setRange(time - SECOND, time + SECOND);
  const [from, to] = excerptIn(run.incident, time) ?? [0, run.end];
  const event = firstEventAt(time);
  const [first, last] = [at[Math.max(0, event - nearby)], at[Math.min(count - 1, event + nearby)]];
  // A long silence on one side would squeeze a burst on the other.
  const reach = Math.max(Math.min(time - first, last - time) * 4, run.messages.typicalLatency * 4, 1e5);
  const [before, after] = [time - Math.max(from, first), Math.min(to, last) - time].map((side) => Math.min(Math.max(side, reach / 8), reach));
  setRange(time - before, time + after);
}

// Covers the lanes between excerpts, so that they do not look like a time without messages.
function drawGaps(context, plan) {
  const { excerpts } = run.incident;
  if (!excerpts) return;
  const edges = [0, ...excerpts.flat(), run.end];
  const top = plan.lanes.values().next().value?.top ?? plan.bottom;
  context.font = BOLD;
  for (let edge = 0; edge < edges.length; edge += 2) {
    const [from, to] = [Math.max(plan.x(edges[edge]), GUTTER), Math.min(plan.x(edges[edge + 1]), plan.width)];
    if (to - from < 1) continue;
    context.fillStyle = colour("fail-soft");
    context.fillRect(from, top, to - from, plan.bottom - top);
    context.fillStyle = colour("muted");
    context.fillText(cut(context, "not recorded", to - from - 16), from + 8, top + 16);
  }
}
