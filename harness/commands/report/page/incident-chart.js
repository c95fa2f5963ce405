// The chart of the incident: a row of marks for faults and for each kind of milestone, and under them success and latency of each region.

const incidentChart = ids("incident-chart");
// The visible time, the pointer, and where a drag began. They are independent of the diagram of messages.
const lens = { from: 0, to: Math.max(run.end, 1), pointer: null, dragged: null };
const STRIPS = { gutter: 96, mark: 19, title: 24, success: 46, gap: 12, latency: 54, axis: 28 };
const TONES = new Map(Object.entries({
  fault: "fault", violation: "violation", change: "odd", detection: "info", failover: "lost", restore: "odd", promotion: "leader",
  DNS: "accent", alert: "violation", rollback: "odd", failback: "decided", resolution: "ok",
  leader: "leader", "power loss": "fault", "lost write": "violation", decided: "decided",
}));
const toneOf = (kind) => TONES.get(kind) ?? "message";
// With more visible marks, their lines would hide the charts.
const MOST_LINES = 40;

// A system that marks its own promotions needs no row of leaders.
const leaderSteps = run.incident.kinds.includes("promotion") ? [] : run.roles.flat().filter(([, , role]) => role === "leader")
  .map(([at, member]) => ({ at, kind: "leader", text: `${name(member)} becomes leader`, hosts: [member] }));
const lossSteps = run.events.losses
  .map(([event, text]) => ({ at: run.events.at[event], kind: "power loss", text, hosts: [run.events.address[event]] }));

// Everything that has a mark, in order of time.
const steps = [
  ...run.faults.flatMap((fault, index) => (fault.on.length === 0 ? [] : [
    { at: fault.at, kind: "fault", text: fault.plan, hosts: fault.on, fault: index, begins: true },
    ...(fault.until > fault.at && fault.until < run.end ? [{ at: fault.until, kind: "fault", text: `${fault.name} ends`, hosts: fault.on, fault: index }] : []),
  ])),
  ...run.incident.marks, ...leaderSteps, ...lossSteps,
  ...(run.decided ? [{ at: run.decided.at, kind: "decided", text: decidedText(), hosts: [] }] : []),
  ...(run.violated === null ? [] : [{ at: run.violated, kind: "violation", text: "the violation is certain", hosts: [] }]),
].sort((one, other) => one.at - other.at);
const stepKinds = [...new Set(["fault", "power loss", "leader", ...run.incident.kinds, "decided", "violation"])].filter((kind) => steps.some((step) => step.kind === kind));
const visibleSteps = () => steps.filter(({ at }) => lens.from <= at && at <= lens.to);
const clientsOf = (region) => (region !== null && run.members.some((member) => member.region) ? `clients in ${region}` : "all clients");

// The powers of ten, of microseconds, between which all latencies lie. All regions share them.
const decades = (() => {
  const powers = run.incident.regions.flatMap(({ p50, p99 }) => [...p50, ...p99]).filter((micros) => micros > 0).map(Math.log10);
  if (powers.length === 0) return [3, 6];
  return [Math.floor(Math.min(...powers)), Math.floor(Math.max(...powers)) + 1];
})();

function incidentLayout() {
  const { width } = incidentChart.getBoundingClientRect();
  const scale = (width - STRIPS.gutter - 8) / (lens.to - lens.from);
  const regionTop = (index) => stepKinds.length * STRIPS.mark + 4 + index * (STRIPS.title + STRIPS.success + STRIPS.gap + STRIPS.latency);
  return {
    width, regionTop, bottom: regionTop(run.incident.regions.length) + 4,
    row: (kind) => (stepKinds.indexOf(kind) + 0.5) * STRIPS.mark + 2,
    x: (time) => STRIPS.gutter + (time - lens.from) * scale,
    time: (x) => Math.min(Math.max(lens.from + (x - STRIPS.gutter) / scale, lens.from), lens.to),
  };
}

function drawIncident() {
  const grid = incidentLayout();
  if (grid.width === 0) return;
  const { context } = fitted(incidentChart, grid.bottom + STRIPS.axis);
  context.textBaseline = "middle";
  drawScales(context, grid);
  context.save();
  context.beginPath();
  context.rect(STRIPS.gutter, 0, grid.width, grid.bottom);
  context.clip();
  run.incident.regions.forEach((region, index) => drawRegion(context, grid, region, grid.regionTop(index) + STRIPS.title));
  drawSteps(context, grid);
  context.font = BOLD;
  run.incident.regions.forEach(({ name }, index) => write(context, clientsOf(name), STRIPS.gutter + 2, grid.regionTop(index) + 15, "ink"));
  if (lens.pointer) {
    context.fillStyle = colour("accent");
    context.globalAlpha = lens.dragged === null ? 0.8 : 0.2;
    context.fillRect(lens.pointer.x, 0, (lens.dragged ?? lens.pointer.x + 1) - lens.pointer.x, grid.bottom);
  }
  context.restore();
}

function drawScales(context, grid) {
  context.font = SMALL;
  context.fillStyle = colour("muted");
  const level = (text, y) => {
    const shown = cut(context, text, STRIPS.gutter - 8);
    context.fillText(shown, STRIPS.gutter - 6 - measured(context, shown), y);
    strokeLine(context, STRIPS.gutter, y, grid.width, y, "line", 0.6);
  };
  stepKinds.forEach((kind) => level(kind, grid.row(kind)));
  const [low, high] = decades;
  for (const index of run.incident.regions.keys()) {
    const top = grid.regionTop(index) + STRIPS.title;
    const bottom = grid.regionTop(index + 1);
    level("100 %", top);
    level("0 %", top + STRIPS.success);
    context.fillText("success", 0, top + STRIPS.success / 2);
    context.fillText("latency", 0, bottom - STRIPS.latency / 2);
    for (let power = low; power <= high; power += Math.ceil((high - low) / 4)) {
      level(power < 8 ? formatSpan(10 ** (power + 3)) : `${10 ** (power - 6)} s`, latencyY(10 ** power, bottom));
    }
  }
  const { times, decimals } = ticks(lens.from, lens.to, Math.max(2, (grid.width - STRIPS.gutter) / 120));
  for (const time of times) {
    const [x, text] = [grid.x(time), formatTime(time, decimals)];
    strokeLine(context, x, grid.bottom, x, grid.bottom + 5, "muted", 1);
    context.fillText(text, Math.min(x - measured(context, text) / 2, grid.width - measured(context, text)), grid.bottom + 15);
  }
}

const latencyY = (micros, bottom) => bottom - (Math.max(0, Math.log10(micros) - decades[0]) / (decades[1] - decades[0])) * STRIPS.latency;

// A request that waits for the end of an outage succeeds, so the chart of success alone can hide one.
function outagesOf(name) {
  const { services, regions } = run.incident;
  return services.find(({ region }) => region === (regions.length > 1 ? name : null))?.outages ?? [];
}

// Failures are drawn last and at least two pixels large, so that a single one stays visible in a long run.
function drawRegion(context, grid, { name, requests, failed, p50, p99 }, top) {
  const edge = (index) => Math.round(grid.x(index * run.incident.width));
  const shown = [...requests.keys()].filter((index) => requests[index] > 0 && edge(index + 1) >= STRIPS.gutter && edge(index) <= grid.width);
  const fill = (index, y, height, least) => context.fillRect(edge(index), y, Math.max(edge(index + 1) - edge(index), least), height);
  context.fillStyle = colour("ok-soft");
  shown.forEach((index) => fill(index, top, STRIPS.success, 1));
  context.fillStyle = colour("down");
  for (const index of shown.filter((index) => failed[index] > 0)) fill(index, top, Math.max((STRIPS.success * failed[index]) / requests[index], 2), 2);
  context.fillStyle = colour("violation");
  for (const [from, until] of outagesOf(name)) context.fillRect(grid.x(from), top + STRIPS.success + 2, Math.max(grid.x(until) - grid.x(from), 2), 6);
  const bottom = top + STRIPS.success + STRIPS.gap + STRIPS.latency;
  for (const [values, tone] of [[p99, "fail"], [p50, "accent"]]) {
    context.fillStyle = colour(tone);
    for (const index of shown.filter((index) => values[index] !== null)) fill(index, latencyY(values[index], bottom) - 1, 2, 2);
  }
}

// The labels that are drawn, to find the one under the pointer.
let stepLabels = [];

function drawSteps(context, grid) {
  context.fillStyle = colour("fault");
  context.globalAlpha = 0.3;
  for (const { at, until } of run.faults.filter((fault) => fault.on.length)) context.fillRect(grid.x(at), grid.row("fault") - 7, grid.x(until) - grid.x(at), 14);
  const shown = visibleSteps();
  context.globalAlpha = 0.45;
  for (const { at, kind } of shown.length <= MOST_LINES ? shown : []) strokeLine(context, grid.x(at), grid.row(kind), grid.x(at), grid.bottom, toneOf(kind), 1);
  context.globalAlpha = 1;
  context.font = SMALL;
  stepLabels = [];
  for (const kind of stepKinds) {
    const row = shown.filter((step) => step.kind === kind);
    for (const [place, { at, text }] of row.entries()) {
      const [x, y] = [grid.x(at), grid.row(kind)];
      context.fillStyle = colour(toneOf(kind));
      context.beginPath();
      context.arc(x, y, 4.5, 0, 7);
      context.fill();
      const room = (place + 1 < row.length ? grid.x(row[place + 1].at) : grid.width) - x - 16;
      if (room <= 50) continue;
      const label = cut(context, text, room);
      write(context, label, x + 8, y, "ink");
      stepLabels.push({ step: row[place], box: [x, y - 6, x + 8 + measured(context, label), y + 6] });
    }
  }
}

// The nearest mark under the pointer, or the one whose label is there.
function stepAt(grid, { x, y }) {
  const away = (step) => Math.abs(grid.x(step.at) - x);
  return visibleSteps().filter((step) => away(step) < 7 && Math.abs(grid.row(step.kind) - y) < 9).sort((one, other) => away(one) - away(other))[0]
    ?? stepLabels.find(({ box }) => inside(box, x, y))?.step;
}

// The mark under the pointer, or else the numbers of its interval.
function readingAt(grid, pointer) {
  const step = stepAt(grid, pointer);
  if (step) return `${formatTime(step.at, 3)}: ${step.text}`;
  const { regions, width } = run.incident;
  const region = regions.findLast((_, index) => grid.regionTop(index) <= pointer.y);
  if (!region) return formatTime(grid.time(pointer.x), 3);
  const index = Math.floor(grid.time(pointer.x) / width);
  const [requests, failed, p50, p99] = [region.requests, region.failed, region.p50, region.p99].map((column) => column[index]);
  const outage = outagesOf(region.name).find(([from, until]) => from <= grid.time(pointer.x) && grid.time(pointer.x) <= until);
  const where = `${clientsOf(region.name)}, ${formatSpan(width)} from ${formatTime(index * width, width < SECOND ? 3 : 0)}`
    + (outage ? `, in an outage of ${formatSpan(outage[1] - outage[0])}` : "");
  if (!requests) return `${where}: no requests that count`;
  const latency = p50 === null ? "" : `; median ${formatSpan(p50 * 1e3)}, p99 ${formatSpan(p99 * 1e3)}`;
  return `${where}: ${formatCount(requests - failed)} of ${formatCount(requests)} requests succeeded${latency}`;
}
