// The view "Incident": its tables, its buttons and its pointer, and the switch between it and the messages.

const MOST_EPISODES = 8;

function showView(shown) {
  for (const one of ["incident", "messages"]) {
    ids(one).hidden = one !== shown;
    ids(`to-${one}`).setAttribute("aria-pressed", one === shown);
  }
  changed(CHANGES.filter);
}

const shownView = () => (ids("messages").hidden ? "incident" : "messages");

function buildIncident() {
  const { opens, regions, marks, width, remarks } = run.incident;
  if (regions.length + marks.length + remarks.length === 0) return;
  ids("views").hidden = false;
  for (const one of ["incident", "messages"]) ids(`to-${one}`).addEventListener("click", () => showView(one));
  const counted = regions.length ? `Requests count when they were due, in intervals of ${formatSpan(width)}. Those that a busy client never sent have failed.`
    : "The run has no requests that count.";
  ids("incident-notes").textContent = [counted, ...remarks].join(" ");
  const button = ({ text, from, to }) => element("button", { type: "button", onclick: () => setLens(from, to) }, text);
  ids("episodes").prepend(...[{ text: "Whole run", from: 0, to: run.end }, ...episodes()].map(button));
  drawServices();
  listenToPointer();
  onChange((what) => what & CHANGES.theme && drawIncident());
  new ResizeObserver(() => requestAnimationFrame(drawIncident)).observe(ids("incident"));
  showView(opens);
  setLens(0, run.end);
}

function setLens(from, to) {
  lens.from = Math.max(0, from);
  lens.to = Math.max(Math.min(run.end, to), lens.from + 1e6);
  drawIncident();
  drawStepTable();
  saveAddressSoon();
}

// Groups of marks that are too close to tell apart in the whole run, without those of the start-up.
function episodes() {
  const groups = [];
  for (const step of steps.slice(Math.max(0, steps.findIndex(isOrigin)))) {
    if (step.at - groups.at(-1)?.at(-1).at < Math.max(run.end / 45, Math.min(run.end / 8, 2 * MINUTE))) groups.at(-1).push(step);
    else groups.push([step]);
  }
  return groups.filter((group) => group.length > 1).slice(0, MOST_EPISODES).map((group) => {
    const [first, last] = [group[0], group.at(-1)];
    const margin = Math.max((last.at - first.at) * 0.15, run.incident.width * 4, 1e6);
    return { text: `${formatSpan(first.at)}: ${short(first.text.split(",")[0], 28)}`, from: first.at - margin, to: last.at + margin * 3 };
  });
}

// Whether a step comes from outside the system, which then reacts to it.
const isOrigin = (step) => step.kind === "fault" || step.kind === "change";

function table(titles, rows, caption) {
  const row = (cells) => element("tr", {}, ...cells.map((cell) => element("td", {}, cell)));
  return element("table", {}, caption ? element("caption", {}, caption) : null,
    element("thead", {}, element("tr", {}, ...titles.map((text) => element("th", { scope: "col" }, text)))), element("tbody", {}, ...rows.map(row)));
}

function drawServices() {
  const { services, regions } = run.incident;
  const names = [null, ...(regions.length > 1 ? regions.map(({ name }) => name) : [])];
  const rows = names.flatMap((name) => services.filter(({ region }) => region === name)).map(({ region, requests, failed, measured, down, longest }) => [
    clientsOf(region), formatNines(down, measured), formatSpan(down), formatSpan(longest), formatNines(failed, requests),
    `${formatCount(failed)} of ${formatCount(requests)}`,
  ]);
  const lost = run.incident.marks.filter(({ kind }) => kind === "lost write").length;
  const count = lost === 1 ? "An acknowledged write is" : "Acknowledged writes are";
  if (lost) ids("services").append(element("p", { class: "evidence", id: "lost" }, `${count} lost. The figures and charts below count answers, and not whether they were right.`));
  if (rows.length) ids("services").append(table(["whole run", "availability", "downtime", "longest gap", "success", "failed requests"], rows));
}

function drawStepTable() {
  const shown = visibleSteps();
  const rows = shown.slice(0, ROWS_SHOWN).map((step) => {
    const origin = step.begins ? null : steps.findLast((other) => other !== step && other.at <= step.at && isOrigin(other)
      && (step.fault === undefined || other.fault === step.fault));
    const since = origin ? `${formatSpan(step.at - origin.at)} after the ${origin.kind}${origin.fault >= 0 && !origin.begins ? " ended" : ""}` : "";
    return [
      element("button", { type: "button", title: "Show the messages of this moment", onclick: () => showMessagesOf(step) }, formatTime(step.at, 3)),
      since, element("span", { class: "kind", style: `--tone: var(--${toneOf(step.kind)})` }, step.kind), step.text, describeHosts(step),
    ];
  });
  const caption = shown.length > rows.length ? `The first ${rows.length} of ${formatCount(shown.length)} marks; zoom in to see the others.` : null;
  ids("steps").replaceChildren(...(rows.length ? [table(["time", "delay", "kind", "what happened", "where"], rows, caption)] : []));
}

// `n4 in us-west-2; n7 in eu-west-1`.
function describeHosts({ hosts }) {
  const regions = [...new Set(hosts.map((host) => run.members[host].region))];
  return regions.map((region) => {
    const names = hosts.filter((host) => run.members[host].region === region).map(name);
    return (names.length > 5 ? `${names.length} hosts` : names.join(", ")) + (region ? ` in ${region}` : "");
  }).join("; ");
}

function showMessagesOf({ at, hosts, fault, kind, text }) {
  const events = [];
  for (let event = firstEventAt(at); run.events.at[event] === at; event++) {
    if (kindOf(event) === "event" && run.events.address[event] === hosts[0]) events.push(event);
  }
  const event = events.find((event) => run.text(event) === text) ?? events[0];
  jump(() => {
    showAround(at);
    select(fault >= 0 ? { fault } : kind === "violation" ? violationSelection() : event >= 0 ? { event } : null);
  });
}

// Dragging zooms in. A click shows the messages of a mark or a moment.
function listenToPointer() {
  const point = (event) => ({ x: event.offsetX, y: event.offsetY });
  incidentChart.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    lens.dragged = event.offsetX;
    incidentChart.setPointerCapture(event.pointerId);
  });
  incidentChart.addEventListener("pointermove", (event) => {
    lens.pointer = point(event);
    ids("reading").textContent = readingAt(incidentLayout(), lens.pointer);
    drawIncident();
  });
  incidentChart.addEventListener("pointerup", (event) => {
    const [grid, start, end] = [incidentLayout(), lens.dragged, event.offsetX];
    if (start === null) return;
    lens.dragged = null;
    if (Math.abs(end - start) > 4) setLens(grid.time(Math.min(start, end)), grid.time(Math.max(start, end)));
    else showMessagesOf(stepAt(grid, point(event)) ?? { at: grid.time(end), hosts: [] });
  });
  incidentChart.addEventListener("pointerleave", () => {
    lens.pointer = lens.dragged = null;
    ids("reading").textContent = "";
    drawIncident();
  });
}
