// The served tables: one tab each, rows keyed and reconciled, changed cells lit for a moment.

import { addOverview, changed, shownPipeline, shownTable, state } from "./store.js";
import { connect } from "./live.js";
import { address, asked, remember } from "./router.js";
import { keyText } from "./api.js";
import { cellValue, clippedClass } from "./cells.js";
import { columnText, describe, typeText } from "./columns.js";
import { command, count, element, eventTime, rate, setText, shellWord, short } from "./format.js";

// A project with more tables shows only those of the chosen pipeline.
const MOST_TABS = 12;

const isOwn = (table) => shownPipeline()?.nodes.some((node) => node.kind === "sink" && node.name === table.name);

export function mountTables() {
  const tabs = document.getElementById("tabs");
  const panel = document.getElementById("table-panel");
  const note = document.getElementById("table-note");
  const notice = document.getElementById("table-notice");
  let tabNames = "";
  let grid = null;
  let emptyFor = null;

  readHash();
  addEventListener("hashchange", () => {
    const before = `${state.table} ${state.order}`;
    readHash();
    if (before !== `${state.table} ${state.order}`) connect();
  });

  addOverview(() => {
    if (!state.status) return;
    if (!shownTable() && state.status.tables.length) return choose(firstOf(state.status.tables).name);
    const tables = state.status.tables.filter((table, index, all) => all.length <= MOST_TABS || table.name === state.table || isOwn(table));
    const names = tables.map((table) => table.name).join("\n");
    if (names !== tabNames) {
      tabNames = names;
      tabs.replaceChildren(...tables.map(tab));
      tabs.hidden = tables.length === 0;
    }
    tables.forEach((table, index) => refreshTab(tabs.children[index], table));
    const table = shownTable();
    if (!table) {
      notice.hidden = true;
      if (emptyFor !== "none") panel.replaceChildren(noTables());
      emptyFor = "none";
      return;
    }
    panel.setAttribute("aria-labelledby", `tab-${table.name}`);
    const message = table.message ?? (state.rows?.table === table.name ? state.rows.warnings?.join(" ") : null);
    setText(notice, message ?? "");
    notice.hidden = !message;
    if (table.rows === 0) {
      grid = null;
      const asked = `${table.name} ${table.state} ${sourceTopic()}`;
      if (emptyFor !== asked) panel.replaceChildren(...(table.state === "current" ? [noRows()] : []));
      emptyFor = asked;
      setText(note, table.state === "current" ? `Waiting for the first row${coverage(table)}` : "");
      return;
    }
    emptyFor = null;
    if (state.rows?.table !== table.name) return;
    if (grid?.table !== table.name) {
      grid = buildGrid(table);
      panel.replaceChildren(grid.root);
    }
    refreshGrid(grid, table, state.rows);
    const shown = state.rows.rows.length;
    setText(note, `${shown < state.rows.matched ? `${shown} of ${count(state.rows.matched)}` : count(shown)} rows · ${rate(table.changesPerSecond)} changes/s${coverage(table)}${table.primaryKey.length ? " · open a row for its history" : ""}`);
  });
}

/** Nothing for a table that includes events from the beginning. */
const coverage = ({ includesEventsSinceMillis: since }) => (since == null ? "" : ` · includes events since ${eventTime(since)} UTC`);

/** One that the shown pipeline writes, if there is one. */
function firstOf(tables) {
  const own = tables.filter(isOwn);
  return own.find((table) => !table.alert) ?? own[0] ?? tables.find((table) => !table.alert) ?? tables[0];
}

function readHash() {
  const { view, table = null, order = null } = asked();
  state.table = view ? null : table;
  state.order = view ? null : order;
}

function choose(table, order = null) {
  remember({ table, order });
  readHash();
  connect();
  changed();
}

function tab(table) {
  const dot = table.alert ? element("span", { class: "alert-dot", title: "Rows are alerts" }) : null;
  const root = element("button", { type: "button", role: "tab", id: `tab-${table.name}`, "aria-controls": "table-panel" }, ...(dot ? [dot] : []), element("span", {}, table.name), element("span", { class: "tab-count" }));
  root.addEventListener("click", () => choose(table.name));
  root.addEventListener("keydown", (event) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const all = [...root.parentNode.children];
    const next = all[(all.indexOf(root) + step + all.length) % all.length];
    next.focus();
    next.click();
  });
  return root;
}

function refreshTab(root, table) {
  const selected = table.name === state.table;
  if (selected && root.getAttribute("aria-selected") !== "true") root.parentNode.scrollTo({ left: root.offsetLeft - 40 });
  root.setAttribute("aria-selected", selected);
  root.tabIndex = selected ? 0 : -1;
  setText(root.lastChild, short(table.rows));
}

function buildGrid(table) {
  const columns = table.columns.map((column) => describe(column, table));
  const heads = columns.map((column) => {
    const button = element("button", { type: "button" }, column.name, element("span", { class: "arrow", "aria-hidden": "true" }));
    button.addEventListener("click", () => choose(table.name, nextOrder(column)));
    return element("th", { scope: "col", class: column.number ? "number" : null, title: typeText(column.type) }, button);
  });
  const body = element("tbody");
  const scroll = element("div", { class: "grid-scroll", tabindex: "0", role: "region", "aria-label": `Rows of ${table.name}` },
    element("table", { class: "grid data" }, element("thead", {}, element("tr", {}, ...heads)), body));
  const call = command(`curl ${shellWord(`${location.origin}/api/tables/${encodeURIComponent(table.name)}?limit=10`)}`);
  const download = element("a", { class: "more", href: `/api/tables/${encodeURIComponent(table.name)}?$format=spreadsheet&limit=all`, download: `${table.name}.csv`, title: "All rows of the table" }, "Download CSV");
  const root = element("div", {}, scroll, element("div", { class: "call" }, call, download));
  return { table: table.name, root, columns, heads, body, rows: new Map(), drawn: null };
}

function nextOrder(column) {
  const current = state.rows?.order[0];
  if (current === `-${column.name}`) return column.name;
  if (current === column.name) return `-${column.name}`;
  return column.number ? `-${column.name}` : column.name;
}

/** Rows keep their element by primary key, so that a row that moves is moved and a cell that changes is lit. */
function refreshGrid(grid, table, answer) {
  if (grid.drawn === answer) return;
  const light = grid.drawn !== null && grid.drawn.order.join() === answer.order.join();
  grid.drawn = answer;
  grid.heads.forEach((head, index) => {
    const column = grid.columns[index].name;
    const sorted = answer.order[0] === column ? "ascending" : answer.order[0] === `-${column}` ? "descending" : "none";
    head.setAttribute("aria-sort", sorted);
  });
  const keep = new Map();
  const twins = new Map();
  const leading = answer.order.length > 1 ? grid.columns.findIndex((column) => column.name === answer.order[0].replace(/^-/, "")) : -1;
  let above = null;
  let after = null;
  for (const [index, row] of answer.rows.entries()) {
    let key = answer.keys?.[index] ?? JSON.stringify(table.primaryKey.length ? table.primaryKey.map((name) => row[name]) : row);
    const twin = twins.get(key) ?? 0;
    twins.set(key, twin + 1);
    if (twin) key += `#${twin}`;
    const known = grid.rows.get(key);
    const entry = known ?? newRow(grid, light, historyLink(table, row));
    fill(grid, entry, row, light && known);
    // Under an order by a column that repeats, the repeated value steps back and the groups stand out.
    if (leading >= 0) entry.cells[leading].classList.toggle("same", above?.cells[leading].textContent === entry.cells[leading].textContent);
    above = entry;
    const place = after ? after.nextSibling : grid.body.firstChild;
    if (place !== entry.root) grid.body.insertBefore(entry.root, place);
    after = entry.root;
    keep.set(key, entry);
  }
  for (const [key, entry] of grid.rows) if (!keep.has(key)) entry.root.remove();
  grid.rows = keep;
}

function historyLink(table, row) {
  if (!table.primaryKey.length || table.primaryKey.some((name) => row[name] === null)) return null;
  const key = table.primaryKey.map((name) => encodeURIComponent(keyText(row, name))).join(",");
  return element("a", { class: "row-link", href: address({ view: "history", table: table.name, key }), title: "History of this row" });
}

function newRow(grid, light, link) {
  const cells = grid.columns.map((column) => element("td", { class: column.number ? "number" : null }));
  if (link) cells[0].append(link);
  return { root: element("tr", { class: light ? "new" : null }, ...cells), cells, link };
}

function fill(grid, entry, row, light) {
  grid.columns.forEach((column, index) => {
    const cell = entry.cells[index];
    const value = columnText(column, row[column.name]);
    if (cell.textContent === value) return;
    if (index === 0 && entry.link) Object.assign(entry.link, { textContent: value, className: `row-link ${column.number ? "" : clippedClass(value)}` });
    else cell.replaceChildren(cellValue(column, value));
    if (light) {
      // Two equal animations under two names: switching between them starts the light anew without a forced layout.
      cell.className = `${column.number ? "number " : ""}${cell.classList.contains("lit") ? "lit-again" : "lit"}`;
    }
  });
}

const sourceTopic = () => shownPipeline()?.sources[0]?.topic ?? "events";

function noTables() {
  return element("div", { class: "empty" },
    element("p", { class: "lead" }, "No table is served yet."),
    element("p", {}, "A materialized view appears here as soon as its pipeline starts:"),
    command("CREATE MATERIALIZED VIEW revenue AS\nSELECT country, SUM(amount) AS revenue FROM orders GROUP BY country;"));
}

function noRows() {
  const topic = sourceTopic();
  return element("div", { class: "empty" },
    element("p", { class: "lead" }, "No rows yet: the pipeline waits for events."),
    element("p", {}, "Send one over HTTP:"),
    command(`curl -d '{"id": 1}' ${shellWord(`${location.origin}/api/topics/${encodeURIComponent(topic)}`)}`),
    element("p", {}, "Or with any Kafka client:"),
    command(`echo '{"id": 1}' | kcat -P -b ${state.status.logAddress} -t ${shellWord(topic)}`));
}
