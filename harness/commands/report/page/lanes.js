// The layout of the diagram: a row for each visible fault, a lane for each node and client, and the time axis.

// The gutter has the name of each member, and then its role.
const NAME_WIDTH = Math.min(160, Math.max(44, ...run.members.map((member) => member.name.length * 10)));
const GUTTER = NAME_WIDTH + 84;
const ROWS = { marks: 20, fault: 17, faultGap: 2, faultsMost: 7, node: 58, client: 46, outage: 16, axis: 26 };

function layout(width) {
  const faults = faultRows();
  // If there are few members, lanes are higher.
  const few = Math.min(Math.max(10 - run.members.length, 0), 6);
  const [nodeHeight, clientHeight] = [ROWS.node + few * 5, ROWS.client + few];
  let y = ROWS.marks;
  const faultTop = y + 2;
  y = faultTop + faults.count * (ROWS.fault + ROWS.faultGap) + (faults.count ? 6 : 0);
  const lanes = new Map();
  const shown = run.members.map((_, member) => member).filter(isShown);
  for (const member of shown.filter((member) => run.members[member].node)) {
    lanes.set(member, { top: y, height: nodeHeight, line: y + nodeHeight * 0.42, node: true });
    y += nodeHeight;
  }
  const outageTop = y;
  if (run.outages.length) y += ROWS.outage;
  for (const member of shown.filter((member) => !run.members[member].node)) {
    lanes.set(member, { top: y, height: clientHeight, line: y + 15, node: false });
    y += clientHeight;
  }
  const span = view.to - view.from;
  const scale = (width - GUTTER) / span;
  return {
    width, lanes, faults, faultTop, outageTop, bottom: y, height: y + ROWS.axis,
    x: (time) => GUTTER + (time - view.from) * scale,
    time: (x) => view.from + (x - GUTTER) / scale,
  };
}

// Distributes the visible faults over a few rows so that their labels do not overlap. If all rows are full, faults share the last one.
function faultRows() {
  const inView = run.faults.map((fault, index) => ({ ...fault, index })).filter((fault) => fault.until >= view.from && fault.at <= view.to);
  inView.sort((one, other) => one.at - other.at);
  const span = view.to - view.from;
  const ends = [];
  for (const fault of inView) {
    const begin = Math.max(fault.at, view.from);
    let row = ends.findIndex((end) => end <= begin);
    if (row < 0) row = ends.length < ROWS.faultsMost ? ends.length : ROWS.faultsMost - 1;
    fault.row = row;
    // Reserve room for the label of a short fault.
    ends[row] = Math.max(ends[row] ?? 0, fault.until, begin + span * 0.11);
  }
  return { list: inView, count: ends.length };
}

// The ticks of the time axis: about this many round times, and the number of decimals that they need.
function ticks(from, to, about) {
  const rough = (to - from) / about;
  const unit = [DAY, HOUR, MINUTE, SECOND].find((unit) => unit <= rough) ?? 1;
  const magnitude = 10 ** Math.floor(Math.log10(rough / unit));
  const round = unit === HOUR ? [1, 2, 3, 6, 12, 24]
    : unit === MINUTE || unit === SECOND ? [1, 2, 5, 10, 15, 30, 60]
    : [1, 2, 5, 10].map((times) => times * magnitude);
  const step = round.map((times) => times * unit).find((step) => step >= rough);
  const decimals = Math.max(0, Math.min(9, -Math.floor(Math.log10(step / SECOND) + 1e-9)));
  const first = Math.ceil(from / step) * step;
  const times = [];
  for (let index = 0; first + index * step <= to; index++) times.push(first + index * step);
  return { times, decimals };
}

// Draws text with an outline, so that it is legible on any background.
function write(context, text, x, y, tone) {
  context.strokeStyle = colour("paper");
  context.lineWidth = 3.5;
  context.lineJoin = "round";
  context.globalAlpha = 0.85;
  context.strokeText(text, x, y);
  context.globalAlpha = 1;
  context.fillStyle = colour(tone);
  context.fillText(text, x, y);
}

const widths = new Map();

// The width of a text in the current font. Widths are cached.
function measured(context, text) {
  const key = context.font + text;
  let width = widths.get(key);
  if (width === undefined) {
    if (widths.size > 20000) widths.clear();
    widths.set(key, (width = context.measureText(text).width));
  }
  return width;
}

// Truncates text to a width, with an ellipsis. Returns an empty string if nothing fits.
function cut(context, text, width) {
  if (measured(context, text) <= width) return text;
  const size = text.length * (width / measured(context, text)) - 1;
  return size < 2 ? "" : `${text.slice(0, Math.floor(size))}…`;
}

// Prevents overlapping labels in one row. `take` reserves a range and returns whether it was free.
class Row {
  #taken = [];

  take(from, to) {
    if (this.#taken.some(([begin, end]) => from < end && to > begin)) return false;
    this.#taken.push([from, to]);
    return true;
  }
}
