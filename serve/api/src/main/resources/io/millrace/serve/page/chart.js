// A chart of rows: lines over a time or a number, bars for anything else. What it shows is part of the address.

import { asked, remember } from "./router.js";
import { element, svg } from "./format.js";
import { field, select } from "./widgets.js";

const HEIGHT = 260;
const MARGIN = { top: 12, right: 12, bottom: 26, left: 52 };
const MOST_BARS = 20;
const MOST_LINES = 6;
const brief = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 4 });
const full = new Intl.NumberFormat("en", { maximumFractionDigits: 6 });

/** show(columns, rows) draws rows that are arrays; it is hidden while there is nothing to draw. */
export function chart(signal) {
  const [controls, plot] = [element("div", { class: "toolbar" }), element("div", { class: "plot" })];
  const root = element("figure", { class: "chart", hidden: true }, controls, plot);
  let data = null;
  let choice = null;

  function draw() {
    if (root.hidden || !plot.clientWidth) return;
    const [x, y, by] = ["x", "y", "by"].map((name) => data.columns.findIndex((column) => column.name === choice[name]));
    const across = data.columns[x];
    const points = data.rows.filter((row) => row[y] !== null && Number.isFinite(Number(row[y])))
      .map((row) => ({ label: String(row[x] ?? "NULL"), x: across.time ? millis(row[x]) : Number(row[x] ?? NaN), y: Number(row[y]), series: by < 0 || by === x ? "" : String(row[by]) }));
    const placed = across.time || across.number ? points.filter((point) => Number.isFinite(point.x)) : [];
    plot.replaceChildren(...(placed.length ? lines(placed, across.time, plot.clientWidth, `${choice.y} over ${choice.x}`) : bars(points)));
  }

  function show(columns, rows) {
    data = { columns, rows };
    root.hidden = rows.length < 2 || columns.length < 2 || !columns.some((column) => column.number);
    if (!root.hidden && !choice) {
      const options = { y: columns.filter((column) => column.number), x: columns, by: [{ name: "–" }, ...columns.filter((column) => !column.number && !column.time)] };
      choice = guess(options, rows);
      const onchange = ({ target }) => {
        choice[target.name] = target.value;
        remember(choice);
        draw();
      };
      controls.append(...[["y", "Show"], ["x", "Over"], ["by", "For each"]].filter(([name]) => name !== "by" || options.by.length > 1)
        .map(([name, label]) => field(label, select(name, options[name].map((column) => [column.name, column.name]), choice[name], { onchange }))));
    }
    draw();
  }

  const resizes = new ResizeObserver(() => requestAnimationFrame(draw));
  resizes.observe(plot);
  signal.addEventListener("abort", () => resizes.disconnect());
  return { root, show };
}

/** What the address says; else the last number over the first time, with a line for each text if times repeat. */
function guess(options, rows) {
  const named = (name) => options[name].find((column) => column.name === asked()[name]);
  const x = named("x") ?? options.x.find((column) => column.time) ?? options.by[1] ?? options.x[0];
  const repeats = new Set(rows.map((row) => row[options.x.indexOf(x)])).size < rows.length;
  const by = named("by") ?? (repeats ? options.by.slice(1).find((column) => column !== x) : null) ?? options.by[0];
  return { x: x.name, y: (named("y") ?? options.y.at(-1)).name, by: by.name };
}

/** A time without a zone is drawn as it is written. */
function millis(text) {
  const time = String(text).replace(" ", "T").replace(/(T.*[+-]\d\d)$/, "$1:00");
  return Date.parse(/T[\d:.]+$/.test(time) ? `${time}Z` : time);
}

function bars(points) {
  const shown = points.slice(0, MOST_BARS);
  const [low, high] = [Math.min(0, ...shown.map((point) => point.y)), Math.max(0, ...shown.map((point) => point.y))];
  const percent = (value) => `${(100 * value) / (high - low || 1)}%`;
  const rows = shown.flatMap(({ label, series, y }) => {
    const fill = element("span", { class: "fill" });
    Object.assign(fill.style, { marginLeft: percent(Math.min(0, y) - low), width: percent(Math.abs(y)) });
    return [element("span", { title: label }, series ? `${label} · ${series}` : label), element("div", {}, fill), element("span", { class: "count" }, full.format(y))];
  });
  return [element("div", { class: "bars" }, ...rows), element("p", { class: "legend" }, points.length > MOST_BARS ? `The first ${MOST_BARS} of ${points.length} rows` : "")];
}

/** Round values that reach from low to high. */
function ticks(low, high) {
  const rough = (high - low || 1) / 4;
  const step = [1, 2, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(rough))).find((size) => size >= rough);
  const first = Math.floor(low / step);
  return Array.from({ length: Math.max(2, Math.ceil(high / step) - first + 1) }, (unused, index) => (first + index) * step);
}

function timeLabel(at, span) {
  const [from, to] = span > 6e8 ? [0, 10] : span > 7.2e6 ? [5, 16] : span > 1e4 ? [11, 19] : [11, 23];
  return new Date(at).toISOString().replace("T", " ").slice(from, to);
}

function lines(points, isTime, width, title) {
  const bySeries = new Map();
  for (const point of points.sort((one, other) => one.x - other.x)) (bySeries.get(point.series) ?? bySeries.set(point.series, []).get(point.series)).push(point);
  const weight = (line) => line.reduce((sum, point) => sum + Math.abs(point.y), 0);
  const shown = [...bySeries.values()].sort((one, other) => weight(other) - weight(one)).slice(0, MOST_LINES);
  const values = shown.flat().map((point) => point.y);
  const levels = ticks(Math.min(0, ...values), Math.max(0, ...values));
  const [start, span] = [points[0].x, points.at(-1).x - points[0].x];
  const left = (x) => MARGIN.left + ((x - start) / (span || 1)) * (width - MARGIN.left - MARGIN.right);
  const top = (y) => HEIGHT - MARGIN.bottom - ((y - levels[0]) / (levels.at(-1) - levels[0])) * (HEIGHT - MARGIN.top - MARGIN.bottom);
  const root = svg("svg", { viewBox: `0 0 ${width} ${HEIGHT}`, role: "img", "aria-label": title });
  for (const level of levels) {
    root.append(svg("path", { class: "rule", d: `M${MARGIN.left} ${top(level)}H${width - MARGIN.right}` }), svg("text", { x: MARGIN.left - 8, y: top(level) + 4, "text-anchor": "end" }, brief.format(level)));
  }
  let labelled = -Infinity;
  for (const { x } of points) {
    if (left(x) - labelled < 120 || left(x) > width - 40) continue;
    labelled = left(x);
    root.append(svg("text", { x: labelled, y: HEIGHT - 6, "text-anchor": "middle" }, isTime ? timeLabel(x, span) : full.format(x)));
  }
  shown.forEach((line, index) => {
    const d = `M${line.map((point) => `${left(point.x)} ${top(point.y)}`).join("L")}`;
    if (shown.length === 1) root.append(svg("path", { class: "area", d: `${d}V${top(0)}H${left(start)}Z` }));
    root.append(svg("g", { class: `hue-${index}` }, svg("path", { class: "trace", d }),
      ...line.map((point) => svg("circle", { cx: left(point.x), cy: top(point.y), r: line.length > 60 ? 1 : 2.5 }, svg("title", {}, `${point.series} ${point.label}: ${full.format(point.y)}`)))));
  });
  const names = shown.map(([{ series }], index) => (series ? element("span", {}, element("i", { class: `hue-${index}` }), series) : null));
  return [root, element("p", { class: "legend" }, ...names, bySeries.size > MOST_LINES ? `The largest ${MOST_LINES} of ${bySeries.size}` : "")];
}
