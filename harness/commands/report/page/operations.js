// Operations, drawn as bars on the lines of their clients from invocation to completion. The colour shows the outcome. Conflicting
// operations always have a label.

const OUTCOMES = { ok: "ok", fail: "fail", info: "info" };

const drawnOperations = [];

function drawOperations(context, plan) {
  drawnOperations.length = 0;
  if (view.hiddenCategories.has("operation")) return;
  const inView = run.operations.filter((operation) => operation.at <= view.to && (operation.until ?? run.end) >= view.from
    && plan.lanes.has(operation.client) && matches(`${operation.op} ${operation.result}`));
  const rows = new Map([...plan.lanes.keys()].map((member) => [member, new Row()]));
  for (const operation of inView) if (!operation.conflicting) drawBar(context, plan, operation);
  for (const operation of inView) if (operation.conflicting) drawBar(context, plan, operation);
  for (const operation of inView) if (operation.conflicting) label(context, plan, operation, rows);
  if (inView.length > 600) return;
  for (const operation of inView) if (!operation.conflicting) label(context, plan, operation, rows);
}

function drawBar(context, plan, operation) {
  const lane = plan.lanes.get(operation.client);
  const from = Math.max(plan.x(operation.at), GUTTER - 4);
  const to = Math.max(Math.min(plan.x(operation.until ?? run.end), plan.width + 4), from + 2.5);
  const tone = operation.conflicting ? "violation" : OUTCOMES[operation.outcome];
  const [top, high] = operation.conflicting ? [lane.line - 8, 16] : [lane.line - 6, 12];
  context.fillStyle = colour(operation.conflicting ? "violation" : `${tone}-soft`);
  context.fillRect(from, top, to - from, high);
  context.strokeStyle = colour(tone);
  context.lineWidth = operation.conflicting ? 2 : 1;
  context.setLineDash(operation.until === null ? [3, 3] : []);
  context.strokeRect(from, top, to - from, high);
  context.setLineDash([]);
  if (view.selected?.operation === operation.index) {
    context.strokeStyle = colour("accent");
    context.lineWidth = 2.5;
    context.strokeRect(from - 2.5, top - 2.5, to - from + 5, high + 5);
  }
  drawnOperations.push({ operation, box: [from, top, to, top + high] });
}

const summaryOf = (operation) => `${operation.op} ${operation.outcome === "ok" ? operation.result : `(${operation.outcome})`}`.trim();

function label(context, plan, operation, rows) {
  const lane = plan.lanes.get(operation.client);
  context.font = operation.conflicting ? BOLD : SMALL;
  context.textBaseline = "middle";
  const text = operation.conflicting ? cut(context, summaryOf(operation), 320) : cut(context, summaryOf(operation), 170);
  const width = measured(context, text) + 10;
  const x = plan.x(operation.at);
  let left = Math.min(Math.max(x - 1, GUTTER + 2), plan.width - width - 2);
  const row = rows.get(operation.client);
  if (operation.conflicting) {
    // Move the label aside until there is room.
    for (let tries = 0; tries < 40 && !row.take(left, left + width); tries++) left += 14;
    left = Math.min(left, plan.width - width - 2);
    context.fillStyle = colour("violation");
    context.fillRect(left, lane.line + 11, width, 16);
    context.fillStyle = colour("paper");
    context.fillText(text, left + 5, lane.line + 19.5);
  } else if (row.take(left, left + width)) {
    write(context, text, left + 5, lane.line + 19.5, "ink");
  }
}
