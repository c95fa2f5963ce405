// The panel with details of the selection: the message, its causes, its effects, and the state of its node or client.

const panel = document.getElementById("panel");
const announcement = document.getElementById("announcement");

onChange((what) => {
  if (!(what & CHANGES.selection)) return;
  const { selected } = view;
  if (!selected) panel.replaceChildren(...nothingSelected());
  else if (selected.event >= 0) panel.replaceChildren(...eventDetails(selected.event));
  else if (selected.operation >= 0) panel.replaceChildren(...operationDetails(run.operations[selected.operation]));
  else if (selected.fault >= 0) panel.replaceChildren(...faultDetails(run.faults[selected.fault]));
  else panel.replaceChildren(...momentDetails(selected.member, selected.at));
  panel.scrollTop = 0;
  announcement.textContent = selected ? panel.querySelector("h2")?.textContent ?? "" : "";
});

const heading = (text) => element("h3", {}, text);
const tag = (text, tone) => element("span", { class: `tag ${tone}` }, text);

function nothingSelected() {
  return [
    element("h2", {}, "Nothing selected"),
    element("p", { class: "muted" }, "Click an arrow, a mark, an operation or a fault to see its details, its causes and the state of its node. "
      + "Click the line of a node to see its state at that time."),
  ];
}

function eventDetails(event) {
  const { at, address, peer } = run.events;
  const message = run.messages.of[event];
  const kind = kindOf(event);
  const parts = [element("h2", {}, titleOf(event)), element("p", { class: "muted" }, `at ${formatTime(at[event])}`)];
  if (message >= 0) parts.push(...messageParts(message));
  const text = kind === "drop" && message >= 0 ? run.text(run.messages.send[message]) : run.text(event);
  if (text) parts.push(element("pre", {}, pretty(text)));
  parts.push(heading("Causes"), eventList(view.chain.slice(0, 60), event));
  if (run.incident.excerpts) parts.push(element("p", { class: "muted" }, "Causes and effects outside this excerpt are missing."));
  const effects = effectsOf(event);
  if (effects.length) parts.push(heading(`Direct effects (${effects.length})`), eventList(effects.slice(0, 40)));
  const member = kind === "drop" ? peer[event] : address[event];
  if (member >= 0) parts.push(...stateParts(member, event));
  return parts;
}

function titleOf(event) {
  const [one, other] = [name(run.events.address[event]), name(run.events.peer[event])];
  const titles = {
    send: `${one} → ${other}, sent`, deliver: `${other} → ${one}, received`, drop: `${one} → ${other}, lost`, timer: `${one}, timer fires`,
    sync: `${one}, sync completes`, start: `${one} starts`, event: `${one}, event`, invoke: `${one} invokes`, complete: `${one} completes`,
    crash: `${one} crashes`, fault: "fault", phase: "phase",
  };
  return titles[kindOf(event)] ?? `${one}, ${kindOf(event)}`;
}

function messageParts(message) {
  const { categories, fate, begin, until, arrival, send } = run.messages;
  const { name: category, tone } = categories[fate[message]];
  const parts = [tag(category, { message: "good", lost: "lost", odd: "odd" }[tone])];
  if (arrival[message] >= 0 && until[message] > begin[message]) {
    parts.push(`after ${formatSpan(until[message] - begin[message])}`);
  }
  const link = (event, text) => element("button", { type: "button", onclick: () => jump(() => goTo(event)) }, text);
  const jumps = element("p", {}, link(send[message], `sent ${formatTime(begin[message], 4)}`), " ");
  if (arrival[message] >= 0) jumps.append(link(arrival[message], `${tone === "lost" ? "lost" : "received"} ${formatTime(until[message], 4)}`));
  return [element("p", {}, ...parts), jumps];
}

function eventList(events, here = -1) {
  const rows = events.map((event) => element("li", { class: event === here ? "here" : null },
    element("button", { type: "button", class: run.events.at[event] >= MINUTE ? "stacked" : null, onclick: () => jump(() => goTo(event)) },
      element("time", {}, formatTime(run.events.at[event], 4)), element("span", {}, short(describe(event), 140)))));
  return element("ol", {}, ...rows);
}

const short = (text, most) => (text.length > most ? `${text.slice(0, most)}…` : text);

// The last recorded state of a member. The lines of the last change are highlighted.
function stateParts(member, event) {
  const at = run.events.at[event];
  const role = roleAt(member, at);
  const parts = [heading(`State of ${name(member)}${role ? ` (${role})` : role === null ? " (down)" : ""}`)];
  const clock = clockAt(member, at);
  if (clock && (clock.wall || clock.monotonic)) {
    parts.push(element("p", {}, `clock error: wall clock ${formatSpan(clock.wall)}, monotonic clock ${formatSpan(clock.monotonic)}`));
  }
  const state = stateAt(member, event);
  if (!state) return [...parts, element("p", { class: "muted" }, "no state recorded yet")];
  if (!state.lines) return [...parts, element("p", {}, "the node is down")];
  const seen = run.events.at[Math.min(state.seen, run.events.count - 1)];
  const sampled = run.incident.excerpts || run.every > 1 || run.states.thinned > 1;
  parts.push(element("p", { class: "muted" }, sampled
    ? `recorded at ${formatTime(seen)}; in long runs, only some steps are recorded`
    : `unchanged since ${formatTime(seen)}`, state.before ? "; the last change is highlighted" : ""));
  const old = new Set(state.before ?? state.lines);
  const shown = element("pre", { tabindex: "0", class: "state" });
  for (const line of state.lines) shown.append(old.has(line) ? `${line}\n` : element("mark", {}, line));
  return [...parts, shown];
}

function operationDetails(operation) {
  const tone = operation.conflicting ? "bad" : { ok: "good", fail: "plain", info: "odd" }[operation.outcome];
  const parts = [
    element("h2", {}, `${name(operation.client)}: ${operation.op}`),
    element("p", {}, tag(operation.outcome, tone), operation.conflicting ? tag("conflicting", "bad") : null, operation.result),
    element("p", { class: "muted" }, operation.until === null
      ? `invoked at ${formatTime(operation.at)}, not completed`
      : `invoked at ${formatTime(operation.at)}, completed at ${formatTime(operation.until)}, after ${formatSpan(operation.until - operation.at)}`),
  ];
  if (operation.server >= 0) parts.push(element("p", {}, `response from ${name(operation.server)}`));
  const last = operation.complete >= 0 ? operation.complete : operation.invoke;
  if (last >= 0) parts.push(heading("Causes"), eventList(causesOf(last).slice(0, 60)), ...stateParts(operation.client, last));
  return parts;
}

function faultDetails(fault) {
  return [
    element("h2", {}, fault.plan),
    element("p", { class: "muted" }, fault.until > fault.at
      ? `from ${formatTime(fault.at, 4)} to ${formatTime(fault.until, 4)}, for ${formatSpan(fault.until - fault.at)}`
      : `at ${formatTime(fault.at, 4)}`),
    element("p", {}, `targets: ${fault.on.map(name).join(", ") || "none"}`),
    element("p", {}, `effect: ${fault.effect}`),
  ];
}

function momentDetails(member, at) {
  const title = element("h2", {}, `${name(member)} at ${formatTime(at, 4)}`);
  if (!isRecorded(at)) return [title, element("p", { class: "muted" }, "This page has no messages and states of this time.")];
  const event = Math.max(0, firstEventAt(at) - 1);
  const { begin, until, to, count } = run.messages;
  const inFlight = [];
  for (let message = 0; message < count && inFlight.length < 20; message++) {
    if (to[message] === member && begin[message] <= at && until[message] > at) inFlight.push(run.messages.send[message]);
  }
  const open = run.operations.filter((operation) => operation.client === member && operation.at <= at && (operation.until ?? run.end) > at);
  const parts = [title];
  if (open.length) parts.push(element("p", {}, `waits for ${open.map(({ op }) => op).join(", ")}`));
  if (inFlight.length) parts.push(heading("Incoming messages"), eventList(inFlight));
  return [...parts, ...stateParts(member, event)];
}

// Formats the one-line `Debug` output of a Rust value on several lines. Short parts stay on one line.
function pretty(text, wide = 44) {
  if (text.length <= wide) return text;
  let [depth, out, quoted] = [0, "", false];
  const indent = () => `\n${"  ".repeat(depth)}`;
  for (let place = 0; place < text.length; place++) {
    const letter = text[place];
    if (letter === '"' && text[place - 1] !== "\\") quoted = !quoted;
    if (quoted || !"{}[](),".includes(letter)) {
      out += letter === " " && out.endsWith("\n" + "  ".repeat(depth)) ? "" : letter;
    } else if ("{[(".includes(letter)) {
      const end = closing(text, place);
      if (end - place < wide) {
        out += text.slice(place, end + 1);
        place = end;
      } else {
        depth++;
        out += letter + indent();
      }
    } else if (letter === ",") {
      out += letter + indent();
    } else {
      depth = Math.max(0, depth - 1);
      out = out.trimEnd() + indent() + letter;
    }
  }
  return out;
}

function closing(text, open) {
  let [depth, quoted] = [0, false];
  for (let place = open; place < text.length; place++) {
    if (text[place] === '"' && text[place - 1] !== "\\") quoted = !quoted;
    if (quoted) continue;
    if ("{[(".includes(text[place])) depth++;
    if ("}])".includes(text[place]) && --depth === 0) return place;
  }
  return text.length;
}
