// The address keeps the view, so that Back, a reload and a shared link return to it.

// Browsers limit how often the address may change.
const ADDRESS_DELAY = 150;
let addressTimer = 0;
// The theme that the user has chosen. Without one, the page follows the system.
let chosenTheme = null;

function saveAddress() {
  clearTimeout(addressTimer);
  const span = ({ from, to }) => `${Math.round(from)}_${Math.round(to)}`;
  const parts = {
    view: shownView(), time: span(view), incident: ids("views").hidden ? "" : span(lens), ...view.selected,
    hide: [...view.hiddenMembers].join("_"), without: [...view.hiddenCategories].join("_"), text: view.searchText, theme: chosenTheme ?? "",
  };
  history.replaceState(null, "", `#${new URLSearchParams(Object.entries(parts).filter(([, value]) => value !== ""))}`);
}

function saveAddressSoon() {
  clearTimeout(addressTimer);
  addressTimer = setTimeout(saveAddress, ADDRESS_DELAY);
}

// Goes to another place in the messages, and scrolls to it. Back returns from there.
function jump(move) {
  saveAddress();
  history.pushState(null, "", location.hash);
  showView("messages");
  move();
  saveAddress();
  diagram.focus({ preventScroll: true });
  revealSelection();
}

// Parts that do not fit this run are ignored.
function loadAddress() {
  const parts = new URLSearchParams(location.hash.slice(1));
  if (!parts.has("view")) return;
  const list = (key) => parts.get(key)?.split("_") ?? [];
  for (const [key, set] of [["time", setRange], ["incident", setLens]]) {
    const [from, to] = list(key).map(Number);
    if (Number.isFinite(to - from) && from < to) set(from, to);
  }
  view.hiddenMembers = new Set(list("hide").map(Number));
  view.hiddenCategories = new Set(list("without"));
  view.searchText = parts.get("text") ?? "";
  refilter();
  buildFilters();
  const choices = { event: run.events.at, operation: run.operations, fault: run.faults, member: run.members };
  const kind = Object.keys(choices).find((key) => /^\d+$/.test(parts.get(key)) && Number(parts.get(key)) < choices[key].length);
  select(kind ? { [kind]: Number(parts.get(kind)), ...(kind === "member" ? { at: Number(parts.get("at")) || 0 } : {}) } : null);
  if (["light", "dark"].includes(parts.get("theme"))) setTheme((chosenTheme = parts.get("theme")));
  showView(parts.get("view") === "incident" && !ids("views").hidden ? "incident" : "messages");
}
