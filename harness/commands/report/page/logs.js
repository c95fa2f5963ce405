// The log lines of the whole run, with filters by host and text.

const LOG_LINES_SHOWN = 400;
const logEvents = [...run.events.kind.keys()].filter((event) => kindOf(event) === "log");

function buildLogs() {
  if (logEvents.length === 0) return;
  ids("logs").hidden = false;
  const hosts = [...new Set(logEvents.map((event) => run.events.address[event]))].sort((one, other) => one - other);
  ids("log-host").append(...hosts.map((host) => element("option", { value: host }, name(host))));
  for (const id of ["log-host", "log-text"]) ids(id).addEventListener("input", drawLogs);
  ids("logs").addEventListener("toggle", drawLogs);
  drawLogs();
}

// Of too many lines, those up to the violation are shown.
function drawLogs() {
  const [host, text] = [ids("log-host").value, ids("log-text").value.trim().toLowerCase()];
  const { at, address } = run.events;
  const found = logEvents.filter((event) => (host === "" || address[event] === Number(host)) && run.text(event).toLowerCase().includes(text));
  const after = (time) => firstIndex(found.length, (index) => at[found[index]] >= time);
  const first = Math.max(0, after((run.violated ?? 0) + 1) - LOG_LINES_SHOWN);
  const shown = found.slice(first, first + LOG_LINES_SHOWN);
  const rows = shown.map((event) => element("tr", {},
    element("td", {}, element("button", { type: "button", onclick: () => jump(() => showSelection({ event }, at[event])) }, formatTime(at[event], 3))),
    element("td", {}, name(address[event])), element("td", {}, run.text(event))));
  const part = shown.length < found.length ? `${shown.length} of ${formatCount(found.length)} lines; filter to see the others.` : `${found.length} of ${formatCount(logEvents.length)} lines match.`;
  ids("log-count").textContent = run.incident.excerpts ? `${part} The page has only those of its recorded times.` : part;
  const box = ids("log-lines");
  box.replaceChildren(element("table", {}, element("tbody", {}, ...rows)));
  const start = rows[after(violationSpan()?.from ?? 0) - first];
  if (start) box.scrollTop = start.getBoundingClientRect().top - box.firstChild.getBoundingClientRect().top;
}
