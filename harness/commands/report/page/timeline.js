// The story at the top of the page. A line leads to its own event.

function buildTimeline() {
  const timeline = document.querySelector(".timeline");
  if (!timeline) return;
  timeline.classList.toggle("long", run.end >= MINUTE);
  for (const button of timeline.querySelectorAll("button")) {
    const at = Number(button.dataset.at);
    if (run.end >= MINUTE) button.querySelector("time").textContent = formatTime(at, 3);
    button.addEventListener("click", () => jump(() => showSelection(subjectOf(button.parentElement, at), at)));
  }
  // It opens where the failure begins: at its first conflict, or at the decisive moment if that is earlier.
  const opening = [...timeline.children].find((line) => line.matches(".conflicting") || Number(line.firstChild.dataset.at) >= (run.decided?.at ?? Infinity));
  timeline.scrollTop = opening ? opening.offsetTop - timeline.firstElementChild.offsetTop : timeline.scrollHeight;
}

// Of the faults, operations and events at the time of a line, the one that shares most words with it. Of equal ones, the last is the result of the others.
function subjectOf(line, at) {
  const faults = [...run.faults.entries()].filter(([, fault]) => fault.at === at || fault.until === at)
    .map(([fault, { plan, on }]) => [{ fault }, `fault ${plan} ${on.map(name).join(" ")}`]);
  const operations = run.operations.filter((one) => (one.until ?? one.at) === at || one.at === at)
    .map((one) => [{ operation: one.index }, `${name(one.client)} ${one.op} ${one.result}`]);
  const events = [];
  for (let event = firstEventAt(at); run.events.at[event] === at; event++) events.push([{ event }, describe(event)]);
  const conflicting = operations.filter(([{ operation }]) => line.matches(".conflicting") && run.operations[operation].conflicting);
  const candidates = [line.matches(".fault") ? faults : [], conflicting, [...operations, ...events]].find((some) => some.length) ?? [];
  const words = (text) => new Set(text.replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase().match(/[\p{L}\d]+/gu));
  const own = words(line.querySelector("span").textContent);
  const scores = candidates.map(([, text]) => [...words(text)].filter((word) => own.has(word)).length);
  return candidates[scores.lastIndexOf(Math.max(...scores))]?.[0] ?? null;
}
