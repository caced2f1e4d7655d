// Tables of data: one line for each row, and long values that open on a click.

import { command, element } from "./format.js";
import { dialog, grid, indented } from "./widgets.js";

const LONGEST_PLAIN = 32;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

export const clippedClass = (text) => `clipped ${UUID.test(text) ? "uuid" : /^[{[]/.test(text) ? "json" : ""}`;

/** The content of a cell. */
export function cellValue(column, text) {
  if (column.number || column.time || (text.length <= LONGEST_PLAIN && !text.includes("\n"))) return text;
  return element("button", { type: "button", class: clippedClass(text), title: "Show the whole value", "data-column": column.name, onclick: open }, text);
}

/** Reads the button, since a redraw changes its text and keeps its listener. */
const open = ({ currentTarget: { dataset, textContent } }) => dialog(dataset.column, [command(indented(textContent), "Copy value")]);

export const dataGrid = (label, columns, rows) => grid(label, columns, rows.map((row) => row.map((cell, index) => (typeof cell === "string" ? cellValue(columns[index], cell) : cell))), "grid data");
