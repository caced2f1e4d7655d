// A query over the served tables, with its rows and a chart. The query is in the address, so it can be passed on.

import { dataGrid } from "./cells.js";
import { csvOf, keyText } from "./api.js";
import { addView } from "./store.js";
import { address, amend, remember } from "./router.js";
import { typeText } from "./columns.js";
import { chart } from "./chart.js";
import { quoted, sqlEditor } from "./editor.js";
import { follow } from "./queries.js";
import { askToSave } from "./save.js";
import { clock, duration, element, setText } from "./format.js";
import { button, card, empty, form, head, input, pairs, plural, redraw, trouble } from "./widgets.js";

const LIMIT = 1000;
const REFRESH_MILLIS = 2000;
// One editor outlives the view, so that the draft, the cursor and the undo history survive a run.
let editor = null;

const allOf = (table) => `SELECT * FROM ${quoted(table.name)} LIMIT 100`;
const submit = () => amend({ sql: editor.getValue().trim() || editor.getOption("placeholder") });

export function openSql({ sql, live, parameters: given }, signal) {
  const parameters = parametersOf(given);
  editor ??= sqlEditor(submit);
  const hadFocus = document.activeElement === editor.getInputField();
  if (sql && sql !== editor.getValue().trim()) {
    editor.setValue(sql);
    editor.execCommand("goDocEnd");
  }
  signal.addEventListener("abort", () => editor.closeHint());
  queueMicrotask(() => {
    editor.refresh();
    if (hadFocus) editor.focus();
  });
  const note = element("span", { class: "count", role: "status" }, sql ? "Running…" : "Ctrl+Enter runs the query, Ctrl+Space completes");
  const box = form("query", submit, editor.getWrapperElement(), pairs(Object.entries(parameters).map(([name, entry]) => [`$${name}`, String(entry?.value ?? "NULL")])), element("div", { class: "actions" }, note, element("button", { class: "button primary", "data-focus": "run" }, "Run")));
  const failure = trouble();
  const main = element("div", { class: "stack" }, card(head("SQL over live tables"), box, failure.root));
  if (sql) {
    const shown = result(sql, parameters, live !== "false", failure, signal);
    let isFirst = true;
    follow({ sql, parameters: async () => parameters, limit: LIMIT, everyMillis: REFRESH_MILLIS, isWanted: () => shown.root.isConnected && shown.isLive() }, ({ answer, error, tookMillis }) => {
      if (isFirst) setText(note, duration(tookMillis).join(" "));
      isFirst = false;
      failure.attempt(() => {
        if (error) throw error;
        if (!shown.root.isConnected) main.append(shown.root);
        shown.show(answer);
      });
    }, signal);
  }
  return [element("div", { class: "beside" }, tableList(signal), main)];
}

/** The link from a dashboard's panel has the values of its variables. Without them, the query reports what is missing. */
function parametersOf(json) {
  try {
    return { ...JSON.parse(json ?? "{}") };
  } catch {
    return {};
  }
}

function tableList(signal) {
  const list = element("div", { class: "catalog" });
  const narrow = () => [...list.children].forEach((entry) => (entry.hidden = !entry.firstChild.textContent.toLowerCase().includes(search.value.toLowerCase())));
  const search = input("narrow", "", { type: "search", placeholder: "Find by name", "aria-label": "Find a table", oninput: narrow });
  let shape = null;
  addView(({ status }) => {
    const now = JSON.stringify(status?.tables.map((table) => [table.name, table.columns]));
    if (!status || now === shape) return;
    shape = now;
    editor.setOption("placeholder", status.tables.length ? allOf(status.tables[0]) : "SELECT 1 + 1");
    list.replaceChildren(...status.tables.map((table) => element("details", { open: editor.getValue().includes(table.name) },
      element("summary", {}, table.name),
      pairs(table.columns.map((column) => [column.name, typeText(column.type)])),
      element("a", { class: "more", href: address({ view: "sql", sql: allOf(table) }) }, "Show rows"))));
    narrow();
  }, signal);
  return card(head("Tables"), element("div", { class: "chooser" }, search), list);
}

function result(sql, parameters, isLive, failure, signal) {
  const [size, notices, rows] = [element("span", { class: "count" }), element("div"), element("div")];
  const live = element("input", { type: "checkbox", role: "switch", checked: isLive, onchange: () => remember({ live: live.checked ? null : "false" }) });
  const figure = chart(signal);
  const downloadFailure = trouble(); // the next refresh would clear the query's own
  let [columns, texts] = [[], []];
  const root = element("section", { class: "card result" },
    head("Result", size, element("label", { class: "switch" }, live, "Live"),
      button("Save to a dashboard…", () => failure.attempt(() => askToSave(sql, figure.spec(), columns.length === 1 && texts.length === 1)), { class: "more" }),
      button("Download CSV", ({ target }) => download(target, sql, parameters, downloadFailure), { class: "more", title: "All rows of the query" })),
    downloadFailure.root, notices, figure.root, rows);

  function show(answer) {
    columns = answer.columns;
    texts = answer.rows.map((row) => row.map((value, index) => (value === null ? null : keyText(row, index))));
    setText(size, `${answer.truncated ? `The first ${plural(texts.length, "row")}; there are more` : plural(texts.length, "row")} · as of ${clock(answer.atMillis)}`);
    redraw(notices, ...(answer.warnings ?? []).map((warning) => element("p", { class: "notice", role: "status" }, warning)));
    redraw(rows, texts.length ? dataGrid("Result", columns, texts.map((row) => row.map((text) => text ?? element("span", { class: "origin" }, "NULL")))) : empty("No rows."));
    figure.show(columns, answer.rows);
  }

  return { root, show, isLive: () => live.checked };
}

async function download(control, sql, parameters, failure) {
  if (control.ariaBusy) return;
  control.ariaBusy = "true";
  await failure.attempt(async () => {
    const href = URL.createObjectURL(await csvOf(sql, parameters));
    element("a", { href, download: "result.csv" }).click();
    URL.revokeObjectURL(href);
  });
  control.ariaBusy = null;
}
