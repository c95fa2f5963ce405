// The view: the visible time range, the filters and the selection. Other files register listeners to redraw after a change.

const CHANGES = { range: 1, filter: 2, selection: 4, theme: 8 };

const view = {
  from: 0,
  to: run.end,
  hiddenMembers: new Set(),
  hiddenCategories: new Set(),
  searchText: "",
  // { event }, { operation }, { fault } or { member, at }; null for nothing.
  selected: null,
  chain: [],
};

const listeners = [];
let pending = 0;

// Registers a listener. It is called at most once per frame, with the `CHANGES` since the last call.
function onChange(listener) {
  listeners.push(listener);
}

function changed(what) {
  if (pending === 0) requestAnimationFrame(notifyListeners);
  pending |= what;
}

function notifyListeners() {
  const what = pending;
  pending = 0;
  for (const listener of listeners) listener(what);
}

const SHORTEST = 2e3;

function setRange(from, to) {
  const whole = Math.max(run.end, 1);
  const span = Math.min(Math.max(to - from, SHORTEST), whole * 1.04);
  const middle = (from + to) / 2;
  const slack = whole * 0.02;
  view.from = Math.min(Math.max(middle - span / 2, -slack), whole + slack - span);
  view.to = view.from + span;
  changed(CHANGES.range);
}

const pan = (share) => setRange(view.from + (view.to - view.from) * share, view.to + (view.to - view.from) * share);

// Changes the visible range by a factor. The time `about` stays at the same position.
function zoom(factor, about = (view.from + view.to) / 2) {
  const span = Math.min(Math.max((view.to - view.from) * factor, SHORTEST), run.end * 1.04);
  const share = (about - view.from) / (view.to - view.from);
  setRange(about - span * share, about + span * (1 - share));
}

const showWhole = () => setRange(-run.end * 0.02, run.end * 1.02);

// Shows the time range of the violation, with a margin.
function showViolation() {
  const span = violationSpan();
  if (!span) return showWhole();
  if (run.incident.excerpts && !isRecorded(span.from)) return showAround(span.to);
  const margin = Math.max((span.to - span.from) * 0.12, 1e6);
  setRange(span.from - margin, span.to + margin * 1.6);
}

// The time range of the conflicting operations, the violation, the event that decided it, and nearby faults.

function violationSpan() {
  const conflicting = run.operations.filter((operation) => operation.conflicting);
  const moments = conflicting.flatMap((operation) => [operation.at, operation.until ?? operation.at]);
  if (run.violated !== null) moments.push(run.violated);
  if (run.decided) moments.push(run.decided.at);
  if (moments.length === 0) return null;
  let [from, to] = [Math.min(...moments), Math.max(...moments)];
  // Include faults that begin shortly before.
  const reach = Math.max(to - from, 50e6) * 2;
  for (const fault of run.faults) {
    if (fault.at < from && fault.until > from - reach && fault.at > from - reach) from = fault.at;
  }
  if (conflicting.length === 0) from = Math.max(0, Math.min(from, to - 50e6));
  return { from, to };
}

// What passes the filters: one byte for each member, fate, kind and text. Arrays are fast enough for 100,000 lookups per frame.
const visible = { members: new Uint8Array(run.members.length), fates: null, kinds: null, texts: null };

function refilter() {
  const shown = (list, key) => Uint8Array.from(list, (one, place) => (view.hiddenCategories.has(key(one, place)) ? 0 : 1));
  visible.members = Uint8Array.from(run.members, (_, member) => (view.hiddenMembers.has(member) ? 0 : 1));
  visible.fates = shown(run.messages.categories, (_, place) => `message ${place}`);
  visible.kinds = shown(run.events.kinds, (kind) => kind);
  visible.texts = view.searchText === "" ? null : Uint8Array.from(run.texts, (text) => (matches(text) ? 1 : 0));
  changed(CHANGES.filter);
}

const matches = (text) => view.searchText === "" || text.toLowerCase().includes(view.searchText);
const isShown = (member) => member < 0 || visible.members[member] === 1;
const textShown = (event) => visible.texts === null || visible.texts[run.events.text[event]] === 1;

function messageShown(message) {
  const { from, to, fate, send } = run.messages;
  return isShown(from[message]) && isShown(to[message]) && visible.fates[fate[message]] === 1 && textShown(send[message]);
}

function eventShown(event) {
  const message = run.messages.of[event];
  if (message >= 0) return messageShown(message);
  return isShown(run.events.address[event]) && visible.kinds[run.events.kind[event]] === 1 && textShown(event);
}

function select(selected) {
  view.selected = selected;
  const event = eventOf(selected);
  view.chain = event >= 0 ? causesOf(event) : [];
  changed(CHANGES.selection);
}

// The event of a selection. For an operation, this is its completion.
function eventOf(selected) {
  const operation = run.operations[selected?.operation];
  if (operation) return operation.complete >= 0 ? operation.complete : operation.invoke;
  return selected?.event ?? -1;
}

// The initial selection: the last conflicting operation, or else the event at the time of the violation.
function violationSelection() {
  const conflicting = run.operations.filter((operation) => operation.conflicting);
  if (conflicting.length) return { operation: conflicting.reduce((one, other) => ((other.until ?? 0) > (one.until ?? 0) ? other : one)).index };
  if (run.violated === null) return null;
  const { at, count } = run.events;
  let found = -1;
  for (let event = firstEventAt(run.violated); event < count && at[event] <= run.violated; event++) {
    if (found < 0 || ["event", "crash"].includes(kindOf(event))) found = event;
  }
  return found < 0 ? null : { event: found };
}

// Selects an event and scrolls to it if necessary.
function goTo(event) {
  const at = run.events.at[event];
  const span = view.to - view.from;
  if (at < view.from + span * 0.04 || at > view.to - span * 0.04) setRange(at - span / 2, at + span / 2);
  select({ event });
}

// Selects something, and zooms to it and to its surroundings.
function showSelection(selected, at) {
  const operation = run.operations[selected?.operation];
  const message = run.messages.of[selected?.event];
  const [from, to] = operation ? [operation.at, operation.until ?? at] : message >= 0 ? [run.messages.begin[message], run.messages.gone[message]] : [at, at];
  showAround(at, FEW_EVENTS);
  const margin = (to - from) * 0.2;
  if (isRecorded(from) && isRecorded(to)) setRange(Math.min(view.from, from - margin), Math.max(view.to, to + margin));
  select(selected);
}

// Selects the next visible event in a direction: 1 or -1.
function stepEvent(direction) {
  const middle = firstEventAt((view.from + view.to) / 2);
  const selected = eventOf(view.selected);
  const start = selected >= 0 ? selected : direction > 0 ? middle - 1 : middle;
  for (let event = start + direction; event >= 0 && event < run.events.count; event += direction) {
    if (eventShown(event)) return goTo(event);
  }
}

const colours = new Map();

// A colour of the style sheet, by name.
function colour(property) {
  if (!colours.has(property)) {
    colours.set(property, getComputedStyle(document.documentElement).getPropertyValue(`--${property}`).trim());
  }
  return colours.get(property);
}

function setTheme(theme) {
  document.documentElement.dataset.theme = theme;
  colours.clear();
  changed(CHANGES.theme);
}

const ids = (id) => document.getElementById(id);

// Creates an element. Strings are inserted as text, never as markup.
function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) made.addEventListener(key.slice(2), value);
    else if (value !== false && value !== null && value !== undefined) made.setAttribute(key, value === true ? "" : value);
  }
  made.append(...children.filter((child) => child !== null && child !== undefined));
  return made;
}

// Adjusts the resolution of a canvas to the screen. Returns its context and its size in CSS pixels.
function fitted(canvas, height) {
  const ratio = window.devicePixelRatio || 1;
  if (height) canvas.style.height = `${height}px`;
  const { width, height: shown } = canvas.getBoundingClientRect();
  const [wide, high] = [Math.round(width * ratio), Math.round(shown * ratio)];
  if (canvas.width !== wide || canvas.height !== high) Object.assign(canvas, { width: wide, height: high });
  const context = canvas.getContext("2d");
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, shown);
  return { context, width, height: shown };
}
