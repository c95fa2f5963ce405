// Initializes the page: buttons, the theme, the legend and the first view.

const actions = { "to-violation": showViolation, "to-whole": showWhole, "zoom-in": () => zoom(0.5), "zoom-out": () => zoom(2) };
for (const [id, action] of Object.entries(actions)) ids(id).addEventListener("click", action);
ids("to-violation").hidden = violationSpan() === null;

ids("theme").addEventListener("click", () => setTheme((chosenTheme = document.documentElement.dataset.theme === "dark" ? "light" : "dark")));
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", (event) => setTheme(chosenTheme ?? (event.matches ? "dark" : "light")));

for (const button of document.querySelectorAll(".copy")) {
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(button.dataset.copy);
      button.textContent = "copied";
    } catch {
      getSelection().selectAllChildren(button.previousElementSibling);
      button.textContent = "selected; copy it with the keyboard";
    }
  });
}

function buildLegend() {
  const swatch = (draw) => {
    const box = element("canvas", { width: "52", height: "28", style: "width:26px;height:14px;display:inline-block;vertical-align:-2px;margin-right:5px", "aria-hidden": "true" });
    const context = box.getContext("2d");
    context.scale(2, 2);
    draw(context);
    return box;
  };
  const arrow = (tone, dash) => (context) => {
    context.setLineDash(dash);
    strokeLine(context, 1, 12, 21, 4, tone, 1.5);
    context.setLineDash([]);
    if (tone === "lost") cross(context, 21, 4, 3, tone);
    else head(context, { x: 1, y: 12, toX: 24, toY: 3 }, tone, 6);
  };
  const bar = (tone, soft) => (context) => {
    context.fillStyle = colour(soft);
    context.fillRect(1, 2, 24, 10);
    context.strokeStyle = colour(tone);
    context.strokeRect(1, 2, 24, 10);
  };
  const rows = [
    [arrow("message", []), "message"], [arrow("lost", []), "lost"], [arrow("odd", [6, 3]), "duplicate, corrupted, forged or not delivered"],
    [(context) => strokeLine(context, 0, 7, 26, 7, "leader", 4), "leader"], [(context) => strokeLine(context, 0, 7, 26, 7, "candidate", 3), "candidate"],
    [(context) => hatch(context, 1, 2, 24, 10), "down"], [bar("fault", "fault-soft"), "active fault"],
    [bar("ok", "ok-soft"), "ok"], [bar("fail", "fail-soft"), "failed"], [bar("info", "info-soft"), "unknown"], [bar("violation", "violation"), "conflicting"],
  ];
  ids("legend").replaceChildren(...rows.map(([draw, text]) => element("li", {}, swatch(draw), text)));
}

refilter();
buildFilters();
watchFilters();
drawFaultTable();
buildLegend();
onChange((what) => what & CHANGES.theme && buildLegend());
new ResizeObserver(() => changed(CHANGES.filter)).observe(ids("stage"));
document.querySelectorAll("details").forEach((one) => one.addEventListener("toggle", () => changed(CHANGES.filter)));
drawCharts();
buildTimeline();
if (run.violated >= MINUTE) ids("violation-at")?.replaceChildren(formatTime(run.violated, 3));
for (const link of document.querySelectorAll('a[href="#diagram"]')) {
  link.addEventListener("click", (event) => {
    event.preventDefault();
    jump(link.id === "violation-at" ? toViolation : () => {});
  });
}
buildExcerpts();
buildIncident();
buildLogs();
if (violationSpan() && isRecorded(violationSpan().to)) showViolation();
else if (run.incident.excerpts?.length) setRange(...(excerptIn(run.incident, run.faults[0]?.at) ?? run.incident.excerpts[0]));
else showWhole();
select(violationSelection());
loadAddress();
addEventListener("popstate", loadAddress);
onChange(saveAddressSoon);
