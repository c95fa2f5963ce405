// The space-time diagram: draws it after each change, and handles the pointer.

const diagram = document.getElementById("diagram");
let plan = null;
let hovered = null;

onChange(() => drawDiagram());

function drawDiagram() {
  const wide = diagram.getBoundingClientRect().width;
  if (wide === 0) return;
  plan = layout(wide);
  const { context } = fitted(diagram, plan.height);
  // The panel beside the diagram is not higher than the diagram.
  document.getElementById("panel").style.setProperty("--beside", `${plan.height + 60}px`);
  drawLanes(context, plan);
  context.save();
  context.beginPath();
  context.rect(GUTTER, 0, plan.width - GUTTER, plan.height);
  context.clip();
  drawFaults(context, plan);
  drawAxis(context, plan);
  drawLifelines(context, plan);
  drawGaps(context, plan);
  drawOutages(context, plan);
  const messages = drawTraffic(context, plan);
  drawOperations(context, plan);
  drawChain(context, plan);
  drawMarks(context, plan);
  drawSelected(context);
  context.restore();
  drawNames(context, plan);
  if (hovered) drawHint(context, hovered);
  showSummary(messages);
}

function showSummary(messages) {
  const hint = messages > ARROWS ? ": too many for arrows. Bars show how many were sent, received and lost; zoom in to see arrows" : "";
  document.getElementById("span").textContent =
    `${formatSpan(view.to - view.from)} visible, ${messages.toLocaleString("en")} messages${run.incident.excerpts ? " recorded" : ""}${hint}`;
}

function drawSelected(context) {
  const { selected } = view;
  if (selected?.event >= 0) {
    const lane = plan.lanes.get(run.events.address[selected.event]);
    const x = plan.x(run.events.at[selected.event]);
    if (!lane) return;
    context.strokeStyle = colour("accent");
    context.lineWidth = 2.5;
    context.beginPath();
    context.arc(x, lane.line, 7, 0, 7);
    context.stroke();
  } else if (selected?.member >= 0) {
    const lane = plan.lanes.get(selected.member);
    if (lane) strokeLine(context, plan.x(selected.at), lane.top, plan.x(selected.at), lane.top + lane.height, "accent", 2);
  }
}

// Scrolls the page to the diagram, and further to the lane of the selection if the diagram is higher than the window.
function revealSelection() {
  drawDiagram();
  const { selected } = view;
  const lane = plan.lanes.get(selected?.member ?? run.events.address[eventOf(selected)]);
  const { top, bottom } = diagram.getBoundingClientRect();
  const [high, low] = lane ? [top + lane.top, top + lane.top + lane.height] : [top, top + plan.faultTop + ROWS.node];
  if (high >= 0 && low <= innerHeight && (bottom <= innerHeight || top < innerHeight / 3)) return;
  scrollBy(0, Math.max(top - 8, (high + low) / 2 - innerHeight * 0.7));
}

function drawHint(context, { x, y, text }) {
  context.font = FONT;
  context.textBaseline = "middle";
  const shown = cut(context, text, Math.min(560, plan.width - 30));
  const width = measured(context, shown) + 16;
  const left = Math.min(x + 12, plan.width - width - 4);
  const top = y > 40 ? y - 32 : y + 16;
  context.fillStyle = colour("ink");
  context.fillRect(left, top, width, 22);
  context.fillStyle = colour("paper");
  context.fillText(shown, left + 8, top + 11);
}

const inside = ([left, top, right, bottom], x, y, slack = 3) =>
  x >= left - slack && x <= right + slack && y >= top - slack && y <= bottom + slack;

// The item under the pointer. Small items take precedence over large ones.
function itemAt(x, y) {
  if (x < GUTTER) return null;
  const fault = plan.faults.list.find((fault) => fault.box && inside(fault.box, x, y, 0));
  if (fault) return { selected: { fault: fault.index }, text: `${fault.plan}: ${fault.effect}` };
  const bars = drawnOperations.filter(({ box }) => inside(box, x, y));
  const bar = bars.find(({ operation }) => operation.conflicting) ?? bars[0];
  if (bar) return { selected: { operation: bar.operation.index }, text: `${name(bar.operation.client)} ${summaryOf(bar.operation)}` };
  const mark = drawn.events.find((one) => Math.hypot(one.x - x, one.y - y) < 6);
  if (mark) return { selected: { event: mark.event }, text: describe(mark.event) };
  const arrow = nearestArrow(x, y);
  if (arrow) {
    const { arrival, send } = run.messages;
    const nearStart = Math.hypot(arrow.x - x, arrow.y - y) < Math.hypot(arrow.toX - x, arrow.toY - y) * 0.4;
    const event = nearStart || arrival[arrow.message] < 0 ? send[arrow.message] : arrival[arrow.message];
    return { selected: { event }, text: describe(event) };
  }
  for (const [member, lane] of plan.lanes) {
    if (y >= lane.top && y < lane.top + lane.height) return { selected: { member, at: plan.time(x) }, text: null };
  }
  return null;
}

function nearestArrow(x, y) {
  let nearest = null;
  let least = 6;
  for (const arrow of drawn.messages) {
    const away = distance(arrow, x, y);
    if (away < least) [least, nearest] = [away, arrow];
  }
  return nearest;
}

function distance({ x, y, toX, toY }, px, py) {
  const [dx, dy] = [toX - x, toY - y];
  const share = Math.min(1, Math.max(0, ((px - x) * dx + (py - y) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(px - x - dx * share, py - y - dy * share);
}

function pointAt(event) {
  const box = diagram.getBoundingClientRect();
  return [event.clientX - box.left, event.clientY - box.top];
}

let drag = null;

diagram.addEventListener("pointerdown", (event) => {
  const [x] = pointAt(event);
  drag = { x, from: view.from, to: view.to, moved: false };
  diagram.setPointerCapture(event.pointerId);
});

diagram.addEventListener("pointermove", (event) => {
  const [x, y] = pointAt(event);
  if (drag) {
    drag.moved ||= Math.abs(x - drag.x) > 3;
    diagram.classList.toggle("dragging", drag.moved);
    const by = ((drag.x - x) / (plan.width - GUTTER)) * (drag.to - drag.from);
    if (drag.moved) setRange(drag.from + by, drag.to + by);
    return;
  }
  const found = itemAt(x, y);
  const next = found?.text ? { x, y, text: found.text } : null;
  diagram.style.cursor = next ? "pointer" : "";
  if (next || hovered) {
    hovered = next;
    changed(0);
    requestAnimationFrame(drawDiagram);
  }
});

diagram.addEventListener("pointerup", (event) => {
  const [x, y] = pointAt(event);
  const moved = drag?.moved;
  drag = null;
  diagram.classList.remove("dragging");
  if (!moved) select(itemAt(x, y)?.selected ?? null);
});

diagram.addEventListener("pointerleave", () => {
  if (hovered) {
    hovered = null;
    drawDiagram();
  }
});

diagram.addEventListener("dblclick", (event) => zoom(0.4, plan.time(pointAt(event)[0])));

// The wheel scrolls the page. With Ctrl it zooms the diagram; with Shift, or horizontally, it pans.
diagram.addEventListener("wheel", (event) => {
  if (event.ctrlKey || event.metaKey) {
    event.preventDefault();
    zoom(Math.exp(Math.min(Math.max(event.deltaY, -60), 60) * 0.008), plan.time(pointAt(event)[0]));
  } else if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
    event.preventDefault();
    pan(((event.deltaX || event.deltaY) / plan.width) * 0.8);
  }
}, { passive: false });
