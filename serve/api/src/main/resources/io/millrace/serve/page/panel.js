// One panel of a dashboard: its query, kept up to date, as a number, a table or a chart.

import { dataGrid } from "./cells.js";
import { address } from "./router.js";
import { displaysOf, thresholdMark, unitText, valueText } from "./display.js";
import { clock, count, element } from "./format.js";
import { plot } from "./plot.js";
import { follow, placed } from "./queries.js";
import { zoomTo } from "./timerange.js";
import { mistake, redraw, trouble } from "./widgets.js";

const LIMITS = { number: 2, table: 1000, line: 10000, bar: 10000 };

/**
 * @param parameters resolves to the present values of the dashboard's variables and time range
 * @param updated is told the time of each result, or null while the panel has a problem
 */
export function panel(spec, dashboard, parameters, updated, signal) {
  const failure = trouble();
  const notices = element("div");
  const figure = spec.type === "line" || spec.type === "bar" ? plot(signal, dashboard.time ? zoomTo : null) : null;
  const link = element("a", { class: "more", href: sqlAddress(spec, {}), "aria-label": `SQL of ${spec.title}` }, "SQL");
  const body = element("div", { class: "panel-body" }, figure?.root ?? element("p", { class: "origin" }, "Loading…"));
  const root = element("section", { class: `card panel is-${spec.type}`, "aria-label": spec.title },
    element("header", {}, element("h3", {}, spec.title), link),
    spec.description ? element("p", { class: "about" }, spec.description) : null,
    failure.root, notices, body);
  root.style.setProperty("--width", spec.width);
  root.classList.toggle("narrow", spec.type === "number" && spec.width <= 4);
  let shownMillis = null;

  function show(answer) {
    if (figure) figure.draw(spec, answer.columns, answer.rows);
    else redraw(body, spec.type === "number" ? number(spec, answer) : table(spec, answer));
    const cut = answer.truncated ? [`Only the first ${count(answer.rows.length)} rows are shown. Aggregate or filter in the query.`] : [];
    redraw(notices, ...[...(answer.warnings ?? []), ...cut].map((text) => element("p", { class: "notice", role: "status" }, text)));
    shownMillis = answer.atMillis;
  }

  follow({ sql: spec.sql, parameters, limit: LIMITS[spec.type], everyMillis: dashboard.refreshMillis }, async ({ answer, error, parameters: values }) => {
    if (values) link.href = sqlAddress(spec, values);
    const isFine = await failure.attempt(() => {
      try {
        if (error) throw error;
        show(answer);
      } catch (cause) {
        throw mistake(placed(cause, spec, dashboard.file).message, [cause.hint, shownMillis && `The values below are from ${clock(shownMillis)}.`].filter(Boolean).join(" "));
      }
    });
    body.hidden = !shownMillis;
    body.classList.toggle("outdated", !isFine);
    updated(isFine ? shownMillis : null);
  }, signal);
  return root;
}

/** The query in the SQL view, with the values that it uses. */
function sqlAddress({ sql }, parameters) {
  const used = Object.entries(parameters).filter(([name]) => sql.includes(`$${name}`));
  return address({ view: "sql", sql: sql.trim(), parameters: used.length ? JSON.stringify(Object.fromEntries(used)) : null });
}

function number(spec, { columns, rows }) {
  if (columns.length !== 1 || rows.length > 1) {
    throw mistake(`A number needs one value, but the query returns ${rows.length > 1 ? "several rows" : `${columns.length} columns`}.`, "Aggregate the rows, or use type: table.");
  }
  const value = rows[0]?.[0] ?? null;
  const [column] = columns;
  return element("p", { class: column.number ? "figure" : "figure words" }, element("strong", thresholdMark(spec, column, value), valueText(spec, column, value)), unitText(spec) && value !== null ? element("span", {}, unitText(spec)) : null);
}

function table(spec, { columns, rows }) {
  const displays = displaysOf(spec, columns);
  function cell(value, index) {
    const text = valueText(displays[index], columns[index], value) + (value === null ? "" : unitText(displays[index]));
    const mark = thresholdMark(displays[index], columns[index], value);
    return mark["data-color"] ? element("span", mark, text) : text;
  }
  if (!rows.length) return element("p", { class: "origin" }, "No rows.");
  return dataGrid(spec.title, columns.map((column, index) => ({ ...column, title: displays[index].title })), rows.map((row) => row.map(cell)));
}
