// Times, lengths and shares as text.

const SECOND = 1e9;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

// A moment: `1.250 s`, `1 h 5 min 3.250 s`. Without decimals, parts that are zero are left out.
function formatTime(time, decimals = 6) {
  const precision = 10 ** (9 - decimals);
  let rest = Math.round(time / precision) * precision;
  const parts = [];
  for (const [unit, length] of [["d", DAY], ["h", HOUR], ["min", MINUTE]]) {
    if (rest < length) continue;
    parts.push(`${Math.floor(rest / length)} ${unit}`);
    rest %= length;
  }
  if (rest !== 0 || decimals > 0 || parts.length === 0) parts.push(`${(rest / SECOND).toFixed(decimals)} s`);
  return parts.join(" ");
}

// Reads `1.5` as seconds, and `250ms` or `1 h 5 min` by their units. Anything else is NaN.
function parseTime(text) {
  const units = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: SECOND, "": SECOND, min: MINUTE, h: HOUR, d: DAY };
  const parts = text.replaceAll(" ", "").split(/(?<=[a-z])(?=\d)/).map((part) => part.match(/^(-?[\d.]+)([a-zµ]*)$/));
  return parts.reduce((sum, part) => sum + Number(part?.[1]) * units[part?.[2]], 0);
}

function formatSpan(span) {
  const size = Math.abs(span);
  if (size >= MINUTE || size === 0) return (span < 0 ? "-" : "") + formatTime(size, 0);
  const [unit, scale] = size >= SECOND ? ["s", SECOND] : size >= 1e6 ? ["ms", 1e6] : size >= 1e3 ? ["µs", 1e3] : ["ns", 1];
  return `${Number((span / scale).toPrecision(3))} ${unit}`;
}

const formatCount = (count) => count.toLocaleString("en");

// The share that is not bad: `99.952 % (3.3 nines)`. Both numbers are rounded down, so neither claims a target that was missed.
function formatNines(bad, all) {
  if (all === 0) return "–";
  if (bad === 0) return "100 %";
  const down = (value, decimals) => Math.floor(value * 10 ** decimals + 1e-6) / 10 ** decimals;
  const nines = down(Math.log10(all / bad), 1);
  const percent = `${down(100 - (100 * bad) / all, Math.max(1, Math.floor(nines)))} %`;
  return nines < 1 ? percent : `${percent} (${nines.toFixed(1)} nines)`;
}
