// Draws rows as a chart: uPlot for lines and bars over times and numbers, a list of bars for categories.

import uPlot from "./lib/uplot.js";
import { keyText } from "./api.js";
import { displaysOf, hasFormat, thresholdMark, tickText, unitText, valueText } from "./display.js";
import { element } from "./format.js";
import { keepFocus, mistake, redraw } from "./widgets.js";
import { onZoneChange, wallTime, zoneOf } from "./zone.js";

const MOST_CATEGORIES = 20;
const MOST_SERIES = 8;
const DAY = 86400000;
const full = new Intl.NumberFormat("en", { maximumFractionDigits: 2, maximumSignificantDigits: 3, roundingPriority: "morePrecision" });
const cents = new Intl.NumberFormat("en", { minimumFractionDigits: 2 });

/**
 * draw(spec, columns, rows) takes the keys of a panel and rows that are arrays, and throws if the columns do not fit.
 * @param onRange if given, gets the first and last millisecond of a range that the viewer drags over
 */
export function plot(signal, onRange = null) {
  const [area, legend, note] = [element("div"), element("div", { class: "legend" }), element("p", { class: "legend" })];
  const zone = element("span");
  const root = element("div", { class: "plot" }, area, element("div", { class: "plot-foot" }, legend, zone), note);
  const scheme = matchMedia("(prefers-color-scheme: dark)");
  let canvas = null;
  let last = null;

  function clear() {
    canvas?.chart.destroy();
    canvas = null;
    area.replaceChildren();
    legend.replaceChildren();
  }

  function draw(spec, columns, rows) {
    const { x, ys, by } = pick(spec, columns);
    const displays = displaysOf(spec, columns);
    const across = { ...columns[x], title: displays[x].title };
    const isContinuous = across.time || across.number;
    if (spec.type === "line" && !isContinuous) throw mistake(`A line chart needs a time or a number for x, but '${across.name}' is ${across.type}.`, "Set x to another column, or use type: bar.");
    last = [spec, columns, rows];
    const points = rows.flatMap((row) => ys.map((y) => ({
      label: String(row[x] ?? "NULL"),
      x: row[x] === null ? NaN : across.time ? millis(row[x]) : Number(row[x]),
      y: row[y] === null ? NaN : Number(row[y]),
      series: [by < 0 ? null : String(row[by] ?? "NULL"), by < 0 || ys.length > 1 ? displays[y].title : null].filter((part) => part !== null).join(" · "),
      column: y,
    }))).filter((point) => Number.isFinite(point.y) && (!isContinuous || Number.isFinite(point.x)));
    const { names, notes } = largestSeries(points);
    // Rows may come in another order each time, and a series has to keep its colour.
    if (by >= 0) names.sort();
    const shown = points.filter((point) => names.includes(point.series));
    const hasCents = ys.every((y) => rows.every((row) => row[y] === null || /\.\d\d$/.test(keyText(row, y))));
    const styles = names.map((name) => {
      const { column } = shown.find((point) => point.series === name);
      const display = displays[column];
      return {
        display,
        text: (value) => (hasFormat(display) ? valueText(display, columns[column], value) : (hasCents ? cents : full).format(value)) + unitText(display),
        mark: (value) => thresholdMark(display, columns[column], value),
      };
    });
    if (!shown.length || !isContinuous) {
      if (canvas) clear();
      zone.replaceChildren();
      area.className = "categories";
      redraw(area, shown.length ? bars(shown, names, styles, notes) : element("p", { class: "origin" }, "No values to draw."));
      redraw(legend, ...(names.length > 1 ? names.map((name, index) => element("span", {}, element("i", { class: `hue-${index}` }), name)) : []));
    } else {
      const data = aligned(shown, names, notes);
      const { isLocal, control } = zoneOf(across);
      const shape = JSON.stringify([spec, names, across.name, across.type, isLocal, getComputedStyle(root).fontSize, scheme.matches]);
      if (canvas?.shape === shape) {
        canvas.chart.setData(data);
      } else {
        clear();
        area.className = "canvas";
        keepFocus(zone, () => zone.replaceChildren(control ?? ""));
        if (root.isConnected) canvas = { shape, chart: new uPlot(options({ type: spec.type, across, isLocal, names, styles, area, legend, onRange }), data, area) };
        canvas?.chart.root.setAttribute("role", "img");
        canvas?.chart.root.setAttribute("aria-label", `${names.join(", ")} over ${across.title}`);
      }
    }
    note.textContent = notes.join(" ");
  }

  function refresh() {
    if (signal.aborted || !last || !area.clientWidth || area.className !== "canvas") return;
    draw(...last);
    canvas?.chart.setSize({ width: area.clientWidth, height: area.clientHeight });
  }

  const resizes = new ResizeObserver(() => requestAnimationFrame(refresh));
  resizes.observe(area);
  onZoneChange(refresh, signal);
  scheme.addEventListener("change", refresh, { signal });
  signal.addEventListener("abort", () => {
    resizes.disconnect();
    canvas?.chart.destroy();
  });
  return { root, draw };
}

/** The indexes of the columns that a chart names, or of its defaults. */
function pick(spec, columns) {
  function find(key, name) {
    const index = columns.findIndex((column) => column.name === name);
    if (index < 0) throw mistake(`${key} is '${name}', but the query returns no such column.`, `Its columns are ${columns.map((column) => column.name).join(", ")}.`);
    return index;
  }
  const x = spec.x ? find("x", spec.x) : 0;
  const by = spec.series ? find("series", spec.series) : -1;
  const ys = spec.y?.length ? [spec.y].flat().map((name) => find("y", name)) : [...columns.keys()].filter((index) => columns[index].number && index !== x && index !== by);
  if (!ys.length) throw mistake("A chart needs a numeric column besides x.", "Add one to the query, or use type: table.");
  const wrong = ys.map((index) => columns[index]).find((column) => !column.number);
  if (wrong) throw mistake(`y is '${wrong.name}', which is ${wrong.type}, not a number.`, "Name a numeric column.");
  return { x, ys, by };
}

/** A time without a zone counts as UTC. */
export function millis(text) {
  const time = String(text).replace(" ", "T").replace(/(T.*[+-]\d\d)$/, "$1:00");
  return Date.parse(/T[\d:.]+$/.test(time) ? `${time}Z` : time);
}

/** In the order in which they first occur. */
function largestSeries(points) {
  const weights = new Map();
  for (const { series, y } of points) weights.set(series, (weights.get(series) ?? 0) + Math.abs(y));
  const largest = [...weights.keys()].sort((one, other) => weights.get(other) - weights.get(one)).slice(0, MOST_SERIES);
  return { names: [...weights.keys()].filter((name) => largest.includes(name)), notes: weights.size > MOST_SERIES ? [`The largest ${MOST_SERIES} of ${weights.size} series.`] : [] };
}

/** As uPlot takes it: the sorted x values, then the y values of each series. */
function aligned(points, names, notes) {
  const xs = [...new Set(points.map((point) => point.x))].sort((one, other) => one - other);
  const positions = new Map(xs.map((x, index) => [x, index]));
  const values = names.map(() => xs.map(() => null));
  let repeats = false;
  for (const point of points) {
    const line = values[names.indexOf(point.series)];
    repeats ||= line[positions.get(point.x)] !== null;
    line[positions.get(point.x)] ??= point.y;
  }
  if (repeats) notes.push("Several rows have the same x; only the first is drawn.");
  return [xs, ...values];
}

function bars(points, names, styles, notes) {
  const groups = new Map();
  for (const point of points) (groups.get(point.label) ?? groups.set(point.label, []).get(point.label)).push(point);
  const shown = [...groups.values()].slice(0, MOST_CATEGORIES).flatMap((group) => group.slice(0, MOST_SERIES));
  if (shown.length < points.length) notes.push(`The first ${shown.length} of ${points.length} bars.`);
  const [low, high] = [Math.min(0, ...shown.map((point) => point.y)), Math.max(0, ...shown.map((point) => point.y))];
  const percent = (value) => `${(100 * value) / (high - low || 1)}%`;
  return element("div", { class: "bars" }, ...shown.flatMap(({ label, series, y }, index) => {
    const { text, mark } = styles[names.indexOf(series)];
    // With several series, the color of a bar tells them apart.
    const fill = element("span", { class: `fill hue-${names.indexOf(series)}`, ...(names.length === 1 ? mark(y) : {}) });
    Object.assign(fill.style, { marginLeft: percent(Math.min(0, y) - low), width: percent(Math.abs(y)) });
    const continues = names.length > 1 && shown[index - 1]?.label === label;
    return [element("span", { title: label }, continues ? "" : label), element("div", { title: series }, fill), element("span", { class: "count", ...mark(y) }, text(y))];
  }));
}

function timeTicks(ticks, step, isLocal) {
  const iso = (at) => wallTime(at, isLocal);
  const [from, to] = step >= 28 * DAY ? [0, 7] : step >= DAY ? [0, 10] : step >= 60000 ? [11, 16] : step >= 1000 ? [11, 19] : [11, 23];
  const startsDay = (at, index) => from > 0 && (index === 0 || iso(at).slice(0, 10) !== iso(ticks[index - 1]).slice(0, 10));
  return ticks.map((at, index) => iso(at).slice(from, to) + (startsDay(at, index) ? `\n${iso(at).slice(0, 10)}` : ""));
}

/** The smallest distance between two x values. */
const stepOf = (xs, isTime) => (xs.length < 2 ? (isTime ? 60000 : 1) : xs.reduce((least, x, index) => (index ? Math.min(least, x - xs[index - 1]) : least), Infinity));

/** A dashed line at each threshold. */
function drawThresholds(chart, thresholds, colour) {
  const { ctx, bbox } = chart;
  ctx.save();
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([5 * devicePixelRatio, 4 * devicePixelRatio]);
  for (const { from, color } of thresholds) {
    const y = chart.valToPos(Number(from), "y", true);
    ctx.strokeStyle = colour(`--mark-${color}`);
    ctx.beginPath();
    ctx.moveTo(bbox.left, y);
    ctx.lineTo(bbox.left + bbox.width, y);
    ctx.stroke();
  }
  ctx.restore();
}

function options({ type, across, isLocal, names, styles, area, legend, onRange }) {
  const thresholds = styles.flatMap(({ display }) => display.thresholds ?? []).filter(({ from }) => from !== null);
  const levels = thresholds.map(({ from }) => Number(from));
  const isDraggable = Boolean(onRange && across.time);
  const style = getComputedStyle(area);
  const colour = (name) => style.getPropertyValue(name).trim();
  const size = Math.round(parseFloat(style.fontSize) * 0.82);
  const axis = { font: `${size}px ${style.fontFamily}`, stroke: colour("--soft"), ticks: { show: false } };
  const step = (chart) => stepOf(chart.data[0], across.time);
  const width = (chart) => (0.8 * step(chart)) / names.length;
  const sideBySide = () => uPlot.paths.bars({ disp: {
    x0: { unit: 1, values: (chart, series) => { const shift = (series - 1 - names.length / 2) * width(chart); return chart.data[0].map((x) => x + shift); } },
    size: { unit: 1, values: (chart) => [width(chart)] },
  } });
  const margin = (chart) => (type === "bar" || chart.data[0].length < 2 ? step(chart) / 2 : 0);
  // Without a cursor, the legend shows the values at the last x.
  const shownAs = (write) => (chart, value, series, index) => {
    const shown = index === null || index === undefined ? chart.data?.[series]?.at(-1) : value;
    return shown === null || shown === undefined ? "–" : write(shown);
  };
  return {
    width: area.clientWidth,
    height: area.clientHeight,
    padding: [size, size * (across.time ? 3.2 : 1.5), 0, 0],
    ms: 1,
    tzDate: (at) => (isLocal ? new Date(at) : uPlot.tzDate(new Date(at), "Etc/UTC")),
    cursor: { y: false, drag: { x: isDraggable, setScale: false, dist: 8 } },
    hooks: {
      draw: [(chart) => drawThresholds(chart, thresholds, colour)],
      setSelect: [(chart) => isDraggable && chart.select.width > 0 && onRange(chart.posToVal(chart.select.left, "x"), chart.posToVal(chart.select.left + chart.select.width, "x"))],
    },
    legend: { mount: (chart, table) => legend.append(table), markers: { width: 0, fill: (chart, series) => colour(`--hue-${series - 1}`) } },
    scales: {
      x: { time: Boolean(across.time), range: (chart) => [chart.data[0][0] - margin(chart), chart.data[0].at(-1) + margin(chart)] },
      y: { range: (chart, low, high) => (low === null ? [0, 1] : uPlot.rangeNum(Math.min(0, low, ...levels), Math.max(0, high, ...levels), 0.05, true)) },
    },
    axes: [
      { ...axis, grid: { show: false }, size: (chart, labels) => size * (labels?.some((label) => label.includes("\n")) ? 3.6 : 2.4), space: size * (across.time ? 8 : 5), values: (chart, ticks, index, space, distance) => (across.time ? timeTicks(ticks, distance, isLocal) : ticks.map(String)) },
      { ...axis, grid: { stroke: colour("--line-soft"), width: 1 }, size: (chart, labels) => size * Math.max(4.2, ...(labels ?? []).map((label) => 1.2 + 0.62 * label.length)), space: size * 3, values: (chart, ticks) => ticks.map((tick) => tickText(styles[0].display, tick)) },
    ],
    series: [
      { label: across.title, value: shownAs((x) => (across.time ? wallTime(x, isLocal).replace(/( 00:00:00)?\.000$/, "") : String(x))) },
      ...names.map((label, index) => {
        const hue = colour(`--hue-${index}`);
        const look = type === "bar" ? { paths: sideBySide(), fill: hue, width: 0, points: { show: false } } : { width: size / 6, spanGaps: true, fill: names.length === 1 ? `${hue}1f` : undefined, points: { fill: hue, size: size / 2.4 } };
        return { label, stroke: hue, value: shownAs(styles[index].text), ...look };
      }),
    ],
  };
}
