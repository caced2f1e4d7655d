// The changes of one row of a served table, from its topic.

import { cellValue, dataGrid } from "./cells.js";
import { keyText } from "./api.js";
import { address } from "./router.js";
import { addView } from "./store.js";
import { chart } from "./chart.js";
import { columnText, describe } from "./columns.js";
import { clock, element } from "./format.js";
import { paging } from "./paging.js";
import { card, empty, head, pairs, pill, redraw } from "./widgets.js";

export function openHistory({ table: name = "", key = "" }, signal) {
  const host = card();
  let table = null;
  addView(({ status }) => {
    if (table || !status) return;
    table = status.tables.find((one) => one.name === name);
    host.replaceChildren(...(table ? changesOf(table, key.split(",").map(decoded), signal) : [empty(`There is no table “${name}”.`)]));
  }, signal);
  return [host];
}

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function changesOf(table, key, signal) {
  const columns = table.columns.filter((column) => !table.primaryKey.includes(column.name)).map((column) => describe(column, table));
  const body = element("div", { class: "result" });
  const figure = chart(signal);
  function draw(records) {
    const changes = records.filter((record, index) => !isHalfOfUpdate(record, records[index - 1]));
    const rows = changes.map((change, index) => cells(columns, change, changes[index + 1]));
    redraw(body, rows.length ? dataGrid("Changes", [{ name: "Written" }, { name: "Change" }, ...columns], rows) : empty("No change of this row has been found."));
    figure.show([{ name: "written", time: true, isLocal: true }, ...columns.filter((column) => column.number)], changes.map(({ timestampMillis, row }) => [new Date(timestampMillis).toISOString(), ...columns.filter((column) => column.number).map((column) => row?.[column.name] ?? null)]));
    return changes.length;
  }
  const pages = paging({ path: `/api/tables/${encodeURIComponent(table.name)}/${key.map(encodeURIComponent).join(",")}/history`, query: {}, signal, draw, isFollowing: () => true });
  return [
    head("History of a row", element("a", { class: "more", href: address({ table: table.name }) }, `Back to ${table.name}`)),
    element("div", { class: "verdict" }, pairs(table.primaryKey.map((name, index) => [name, key[index] ?? ""])), element("p", { class: "origin" }, "The history is limited to what the topic still has: compaction removes older versions of a row.")),
    pages.failure, figure.root, body, pages.foot,
  ];
}

/** Some queries write an update as a deletion with the new row right behind it. */
const isHalfOfUpdate = (record, next) => !record.row && next?.row && next.offset === record.offset + 1 && next.timestampMillis - record.timestampMillis < 1000;

function cells(columns, { timestampMillis, row }, before) {
  const change = !row ? pill("deleted", "bad") : !before ? pill("oldest found") : before.row ? pill("updated") : pill("inserted", "good");
  const isChanged = (name) => before?.row && keyText(before.row, name) !== keyText(row, name);
  return [`${clock(timestampMillis)}.${String(timestampMillis % 1000).padStart(3, "0")}`, change, ...columns.map((column) => (row ? element(isChanged(column.name) ? "mark" : "span", {}, cellValue(column, columnText(column, row[column.name]))) : ""))];
}
