// The visible events and the faults as tables, which also work with a screen reader.

const ROWS_SHOWN = 150;
let listTimer = 0;

onChange((what) => {
  if (!(what & (CHANGES.range | CHANGES.filter | CHANGES.selection))) return;
  clearTimeout(listTimer);
  listTimer = setTimeout(drawList, 150);
});

function drawList() {
  const box = document.getElementById("list");
  if (!box.parentElement.open) return;
  const rows = [];
  let more = 0;
  const { at, count } = run.events;
  const start = firstEventAt(view.from);
  for (let event = start; event < count && at[event] <= view.to; event++) {
    if (!eventShown(event)) continue;
    if (rows.length < ROWS_SHOWN) rows.push(listRow(event));
    else more++;
  }
  const head = element("tr", {}, ...["time", "node or client", "event", "text"].map((text) => element("th", { scope: "col" }, text)));
  const caption = rows.length === 0 ? "No visible events." : more ? `The first ${rows.length} of ${(rows.length + more).toLocaleString("en")} events; zoom in to see the others.` : `All ${rows.length} events.`;
  box.replaceChildren(element("table", {}, element("caption", {}, caption), element("thead", {}, head), element("tbody", {}, ...rows)));
}

function listRow(event) {
  const { at, address, peer } = run.events;
  const message = run.messages.of[event];
  const fate = message < 0 ? "" : ` ${run.messages.categories[run.messages.fate[message]].name}`;
  const what = kindOf(event) === "send" ? `sends to ${name(peer[event])},${fate}`
    : kindOf(event) === "deliver" ? `receives from ${name(peer[event])}`
    : kindOf(event) === "drop" ? `to ${name(peer[event])}` : kindOf(event);
  // The keys `n` and `p` reach these events, so Tab passes them.
  const time = element("button", { type: "button", tabindex: "-1", onclick: () => jump(() => select({ event })) }, formatTime(at[event]));
  return element("tr", { class: view.selected?.event === event ? "here" : null },
    element("td", {}, time), element("td", {}, address[event] < 0 ? "" : name(address[event])), element("td", {}, what),
    element("td", { class: "text" }, element("span", {}, run.text(event))));
}

function drawFaultTable() {
  const rows = run.faults.map((fault, index) => element("tr", {},
    element("td", {}, element("button", { type: "button", onclick: () => jump(() => goToFault(index)) }, formatTime(fault.at, 3))),
    element("td", {}, fault.until > fault.at ? formatSpan(fault.until - fault.at) : "–"),
    element("td", {}, fault.plan), element("td", {}, fault.on.map(name).join(" ") || "none"), element("td", {}, fault.effect)));
  const head = element("tr", {}, ...["start", "duration", "fault", "targets", "effect"].map((text) => element("th", { scope: "col" }, text)));
  document.getElementById("faults").replaceChildren(rows.length
    ? element("table", {}, element("thead", {}, head), element("tbody", {}, ...rows))
    : element("p", { class: "muted" }, "No faults."));
}

function goToFault(index) {
  const fault = run.faults[index];
  const room = Math.max((fault.until - fault.at) * 0.3, 20e6);
  if (run.incident.excerpts) showAround(fault.at);
  else setRange(fault.at - room, fault.until + room);
  select({ fault: index });
}
