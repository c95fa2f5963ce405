// Filters by node and client, kind of event, fate of messages, text and time.

const filters = document.getElementById("filters");
const EVENT_KINDS = { timer: "timers", sync: "syncs", event: "node events", log: "logs", start: "starts", crash: "crashes", fault: "faults", phase: "phases", invoke: "invocations", complete: "completions" };

function toggle(set, key) {
  if (!set.delete(key)) set.add(key);
  refilter();
}

function chip(text, set, key, tone) {
  const box = element("input", { type: "checkbox", onchange: () => toggle(set, key) });
  box.checked = !set.has(key);
  const dot = tone ? element("i", { "data-tone": tone }) : null;
  return element("label", { class: "chip" }, box, dot, text);
}

function group(title, chips) {
  return element("fieldset", {}, element("legend", {}, title), ...chips);
}

function buildFilters() {
  const members = run.members.map((member, place) => chip(member.name, view.hiddenMembers, place));
  const fates = run.messages.categories.map(({ name, tone }, place) => chip(name, view.hiddenCategories, `message ${place}`, tone));
  const present = new Set(run.events.kinds);
  const kinds = Object.entries(EVENT_KINDS).filter(([kind]) => present.has(kind) && !["invoke", "complete", "fault", "phase"].includes(kind))
    .map(([kind, text]) => chip(text, view.hiddenCategories, kind));
  if (run.operations.length) kinds.push(chip("operations", view.hiddenCategories, "operation", "ok"));
  const searchText = element("input", {
    type: "search", value: view.searchText, placeholder: "text in a message", "aria-label": "Show only events that contain this text",
    oninput: (event) => {
      view.searchText = event.target.value.trim().toLowerCase();
      refilter();
    },
  });
  filters.replaceChildren(
    group("nodes and clients", members), group("messages", fates), group("events", kinds), group("text", [searchText]),
    group("time, s", [timeBox("from"), "–", timeBox("to")]),
  );
  paintDots();
  showTimes();
}

function watchFilters() {
  filters.addEventListener("submit", (event) => event.preventDefault());
  onChange((what) => {
    if (what & CHANGES.theme) paintDots();
    if (what & CHANGES.range) showTimes();
  });
}

function timeBox(which) {
  return element("input", {
    type: "text", class: "time", "aria-label": `${which}, in seconds or with a unit`, id: `time-${which}`,
    onchange: (event) => {
      const time = parseTime(event.target.value);
      event.target.setCustomValidity(Number.isNaN(time) ? "Write a time such as 1.5, 250ms or 1h5min." : "");
      if (!event.target.reportValidity()) return;
      if (which === "from") setRange(time, Math.max(view.to, time + SHORTEST));
      else setRange(Math.min(view.from, time - SHORTEST), time);
    },
  });
}

function showTimes() {
  const decimals = Math.min(9, Math.max(3, 3 - Math.floor(Math.log10((view.to - view.from) / SECOND))));
  for (const which of ["from", "to"]) {
    const box = document.getElementById(`time-${which}`);
    if (document.activeElement === box) continue;
    box.value = (view[which] / SECOND).toFixed(decimals);
    box.setCustomValidity("");
  }
}

function paintDots() {
  for (const dot of filters.querySelectorAll("i")) dot.style.background = colour(dot.dataset.tone);
}
