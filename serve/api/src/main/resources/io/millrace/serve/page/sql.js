// A query over the served tables, with its rows and a chart. The query is in the address, so it can be passed on.

import { keyText, post } from "./api.js";
import { addView } from "./store.js";
import { address, amend } from "./router.js";
import { chart } from "./chart.js";
import { describe } from "./columns.js";
import { duration, element, setText } from "./format.js";
import { button, card, empty, form, grid, head, pairs, plural, trouble } from "./widgets.js";

const LIMIT = 1000;
let draft = "";

const allOf = (table) => `SELECT * FROM "${table.name.replaceAll('"', '""')}" LIMIT 100`;

export function openSql({ sql }, signal) {
  draft = sql ?? draft;
  const editor = element("textarea", { name: "sql", rows: 6, spellcheck: "false", autocapitalize: "off", "aria-label": "Query", "data-focus": "sql", oninput: () => (draft = editor.value) }, draft);
  const note = element("span", { class: "count", role: "status" }, "Ctrl+Enter runs it");
  const box = form("query", () => amend({ sql: editor.value.trim() || editor.placeholder }), editor, element("div", { class: "actions" }, note, element("button", { class: "button primary", "data-focus": "run" }, "Run")));
  editor.addEventListener("keydown", (event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && box.requestSubmit());
  const failure = trouble();
  const main = element("div", { class: "stack" }, card(head("SQL over live tables"), box, failure.root));
  if (sql) {
    setText(note, "Running…");
    const start = performance.now();
    failure.attempt(async () => main.append(result(await post("/api/sql", { sql, limit: LIMIT }, signal), signal))).then(() => setText(note, duration(performance.now() - start).join(" ")));
  }
  return [element("div", { class: "beside" }, tableList(editor, signal), main)];
}

function tableList(editor, signal) {
  const list = element("div", { class: "catalog" });
  let shape = null;
  addView(({ status }) => {
    const now = JSON.stringify(status?.tables.map((table) => [table.name, table.columns]));
    if (!status || now === shape) return;
    shape = now;
    editor.placeholder = status.tables.length ? allOf(status.tables[0]) : "SELECT 1 + 1";
    list.replaceChildren(...status.tables.map((table) => element("details", { open: draft.includes(table.name) },
      element("summary", {}, table.name),
      pairs(table.columns.map((column) => [column.name, column.type.replace(" NOT NULL", "").replace("VARCHAR(2147483647)", "STRING")])),
      element("a", { class: "more", href: address({ view: "sql", sql: allOf(table) }) }, "Show rows"))));
  }, signal);
  return card(head("Tables"), list);
}

function result(answer, signal) {
  const columns = answer.columns.map((column, index) => {
    const described = describe(column, { primaryKey: [] });
    return { ...described, number: described.number || answer.rows.some((row) => typeof row[index] === "number"), time: /^(TIMESTAMP|DATE)/i.test(column.type) };
  });
  const texts = answer.rows.map((row) => row.map((value, index) => (value === null ? null : keyText(row, index))));
  const figure = chart(signal);
  figure.show(columns, answer.rows);
  const size = answer.truncated ? `The first ${plural(texts.length, "row")}; there are more` : plural(texts.length, "row");
  return element("section", { class: "card result" },
    head("Result", element("span", { class: "count" }, size), button("Download CSV", () => download([columns.map((column) => column.name), ...texts]), { class: "more" })),
    ...(answer.warnings ?? []).map((warning) => element("p", { class: "notice", role: "status" }, warning)),
    figure.root,
    texts.length ? grid("Result", columns, texts.map((row) => row.map((text) => text ?? element("span", { class: "origin" }, "NULL")))) : empty("No rows."));
}

function download(rows) {
  // A spreadsheet would run text that begins like a formula.
  const cell = (text) => (text === null ? "" : `"${/^[=+\-@\t\r]/.test(text) && Number.isNaN(Number(text)) ? "'" : ""}${text.replaceAll('"', '""')}"`);
  const href = URL.createObjectURL(new Blob(rows.map((row) => `${row.map(cell).join(",")}\r\n`), { type: "text/csv" }));
  element("a", { href, download: "result.csv" }).click();
  URL.revokeObjectURL(href);
}
