// Decodes the data of the run: typed arrays for events, and a list of messages, operations and states.
// This file does not depend on the view or on drawing.

const run = decode(JSON.parse(document.getElementById("run").textContent));

function decode(raw) {
  const events = eventsOf(raw.events);
  const decoded = { ...raw, events, text: (event) => raw.texts[events.text[event]] };
  decoded.operations = operationsOf(raw.operations, raw.texts);
  decoded.messages = messagesOf(decoded);
  decoded.roles = raw.members.map((_, member) => raw.roles.filter((role) => role[1] === member));
  decoded.clocks = raw.members.map((_, member) => raw.clocks.filter((clock) => clock[1] === member));
  decoded.states = statesOf(raw.states);
  linkOperations(decoded);
  return decoded;
}

function eventsOf({ at, kind, kinds, address, peer, text, parent, losses }) {
  const count = at.length;
  const times = new Float64Array(count);
  const parents = new Int32Array(count);
  for (let event = 0, time = 0; event < count; event++) {
    times[event] = time += at[event];
    parents[event] = parent[event] ? event - parent[event] : -1;
  }
  return {
    count, at: times, parent: parents, kinds, losses,
    kind: Uint8Array.from(kind), address: Int32Array.from(address), peer: Int32Array.from(peer), text: Uint32Array.from(text),
  };
}

function operationsOf(raw, texts) {
  const words = { o: "ok", f: "fail", i: "info" };
  const conflicting = new Set(raw.conflicting);
  return raw.client.map((client, index) => ({
    index, client, at: raw.at[index], until: raw.took[index] < 0 ? null : raw.at[index] + raw.took[index],
    op: texts[raw.op[index]], result: texts[raw.result[index]], outcome: words[raw.outcome[index]],
    server: raw.server[index], conflicting: conflicting.has(index), invoke: -1, complete: -1,
  }));
}

// Finds the invocation and completion events of each operation. A client executes one operation at a time, so its events are in the
// same order as its operations. An excerpt can lack either event.
function linkOperations({ events, operations, members }) {
  const queues = members.map((_, member) => operations.filter((operation) => operation.client === member));
  for (const [kind, field] of [["invoke", "at"], ["complete", "until"]]) {
    const next = queues.map(() => 0);
    const wanted = events.kinds.indexOf(kind);
    for (let event = 0; event < events.count; event++) {
      const client = events.address[event];
      const queue = queues[client];
      if (events.kind[event] !== wanted || !queue) continue;
      while (queue[next[client]]?.[field] < events.at[event]) next[client]++;
      if (queue[next[client]]?.[field] === events.at[event]) queue[next[client]++][kind] = event;
    }
  }
}

// Creates the list of messages: one for each delivery and each loss, and one for each send event without either. The fate of a message
// is a category: delivered, duplicate, corrupted, forged, not delivered, or lost with a reason.
function messagesOf({ events, text, end, incident }) {
  const kindOf = (name) => events.kinds.indexOf(name);
  const [send, deliver, drop] = ["send", "deliver", "drop"].map(kindOf);
  const categories = [];
  const category = (name, tone) => {
    const found = categories.findIndex((one) => one.name === name);
    return found >= 0 ? found : categories.push({ name, tone }) - 1;
  };
  category("delivered", "message");
  const list = [];
  const of = new Int32Array(events.count).fill(-1);
  const firstOf = new Int32Array(events.count).fill(-1);
  // A fault can answer in the name of the receiver, and reset both ends.
  const answers = events.kind.reduce((all, kind, event) => {
    if (kind === deliver && events.address[event] !== events.peer[events.parent[event]]) all.push(event);
    return all;
  }, []);
  const answered = new Set(answers.map((event) => events.parent[event]));
  const fateOf = (event, sent) => {
    if (events.kind[event] === drop) return category(`lost: ${text(event)}`, "lost");
    const isSame = events.text[event] === events.text[sent];
    if (!isSame && answered.has(sent)) return category("forged by a fault", "odd");
    if (firstOf[sent] >= 0) return category("duplicate", "odd");
    return isSame ? 0 : category("corrupted", "odd");
  };
  for (let event = 0; event < events.count; event++) {
    if (events.kind[event] !== deliver && events.kind[event] !== drop) continue;
    const sent = events.parent[event];
    if (sent < 0) continue;
    of[event] = list.push({ send: sent, arrival: event, fate: fateOf(event, sent) }) - 1;
    if (firstOf[sent] < 0) firstOf[sent] = of[event];
  }
  for (let event = 0; event < events.count; event++) {
    if (events.kind[event] !== send) continue;
    if (firstOf[event] < 0) {
      firstOf[event] = list.push({ send: event, arrival: -1, fate: category(incident.excerpts ? "arrival not recorded" : "not delivered", "odd") }) - 1;
    }
    of[event] = firstOf[event];
  }
  return { categories, of, ...messageColumns(list, events, (time) => excerptIn(incident, time)?.[1] ?? end) };
}

// The first and the last time of the excerpt that contains a time, if the page has excerpts and one of them does.
function excerptIn({ excerpts }, time) {
  return excerpts?.find(([from, to]) => from <= time && time <= to);
}

function messageColumns(list, events, endOfRecords) {
  const column = (of) => Float64Array.from(list, of);
  const isDelivered = ({ arrival }) => events.kinds[events.kind[arrival]] === "deliver";
  const times = list.filter(({ arrival, send, fate }) => fate === 0 && events.at[arrival] > events.at[send])
    .slice(0, 2000).map(({ arrival, send }) => events.at[arrival] - events.at[send]).sort((one, other) => one - other);
  const typicalLatency = times[times.length >> 1] ?? 5e6;
  return {
    typicalLatency,
    // The time at which the arrow ends. An undelivered message gets a short arrow.
    gone: column((message) => (message.arrival < 0 ? events.at[message.send] + typicalLatency * 2 : events.at[message.arrival])),
    count: list.length,
    send: Int32Array.from(list, (message) => message.send),
    arrival: Int32Array.from(list, (message) => message.arrival),
    fate: Uint8Array.from(list, (message) => message.fate),
    from: Int32Array.from(list, (message) => (isDelivered(message) ? events.peer[message.arrival] : events.address[message.send])),
    to: Int32Array.from(list, (message) => (isDelivered(message) ? events.address[message.arrival] : events.peer[message.send])),
    begin: column((message) => events.at[message.send]),
    until: column((message) => (message.arrival < 0 ? endOfRecords(events.at[message.send]) : events.at[message.arrival])),
  };
}

// States stay compressed: each one is the difference to the previous state of the same member.
function statesOf({ lines, changes, thinned }) {
  const byMember = new Map();
  for (const [after, member, front, back, between] of changes) {
    if (!byMember.has(member)) byMember.set(member, []);
    byMember.get(member).push({ after, front, back, between });
  }
  return { byMember, lines, thinned };
}

// The last recorded state of a member at an event, and the state before it.
function stateAt(member, event) {
  const changes = run.states.byMember.get(member) ?? [];
  const next = firstIndex(changes.length, (place) => changes[place].after > event + 1);
  if (next === 0) return null;
  let now = [];
  let before = null;
  for (const { front, back, between } of changes.slice(0, next)) {
    before = now;
    now = between ? [...now.slice(0, front), ...between, ...now.slice(now.length - back)] : [];
  }
  const text = (numbers) => numbers.map((number) => run.states.lines[number]);
  const down = changes[next - 1].between === null;
  return { seen: changes[next - 1].after - 1, lines: down ? null : text(now), before: next > 1 ? text(before) : null };
}

// The role of a member at a time: null while it is down, undefined if unknown.
function roleAt(member, time) {
  const roles = run.roles[member];
  const next = firstIndex(roles.length, (place) => roles[place][0] > time);
  return next === 0 ? undefined : roles[next - 1][2];
}

function clockAt(member, time) {
  const clocks = run.clocks[member];
  const next = firstIndex(clocks.length, (place) => clocks[place][0] > time);
  return next === 0 ? null : { wall: clocks[next - 1][2], monotonic: clocks[next - 1][3] };
}

// Binary search: the first index for which `holds` is true, or `count` if there is none. It must be true for all later indices too.
function firstIndex(count, holds) {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

const isRecorded = (time) => !run.incident.excerpts || excerptIn(run.incident, time) !== undefined;
const firstEventAt = (time) => firstIndex(run.events.count, (event) => run.events.at[event] >= time);
const name = (member) => run.members[member]?.name ?? "run";
const kindOf = (event) => run.events.kinds[run.events.kind[event]];

// The chain of causes of an event, beginning with the event itself.
function causesOf(event) {
  const chain = [];
  for (let one = event; one >= 0 && chain.length < 500; one = run.events.parent[one]) chain.push(one);
  return chain;
}

// The direct effects of an event.
function effectsOf(event) {
  const effects = [];
  for (let one = event + 1; one < run.events.count; one++) {
    if (run.events.parent[one] === event) effects.push(one);
  }
  return effects;
}

function describe(event) {
  const { address, peer } = run.events;
  const [one, other, text] = [name(address[event]), name(peer[event]), run.text(event)];
  switch (kindOf(event)) {
    case "send": return `${one} sends to ${other}: ${text}`;
    case "deliver": return `${one} receives from ${other}: ${text}`;
    case "drop": return `a message from ${one} to ${other} is lost: ${text}`;
    case "timer": return `${one}: timer ${text} fires`;
    case "sync": return `${one}: sync completes: ${text}`;
    case "start": return `${one} starts ${text}`;
    case "event": return `${one}: event ${text}`;
    case "invoke": return `${one} invokes ${text}`;
    case "complete": return `${one} completes: ${text}`;
    case "crash": return `${one} crashes ${text}`;
    case "fault": return `fault: ${text}`;
    case "phase": return `phase: ${text}`;
    default: return `${address[event] < 0 ? "" : `${one}: `}${text}`;
  }
}
