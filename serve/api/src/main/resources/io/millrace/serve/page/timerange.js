// The time range of a dashboard: its control, and the parameters $from and $to. Times are in UTC.

import { amend } from "./router.js";
import { serverNow } from "./store.js";
import { element, eventTime, setText } from "./format.js";
import { millis } from "./plot.js";
import { placed, run } from "./queries.js";
import { field, form, input, mistake, plural, select } from "./widgets.js";

const CUSTOM = "custom";
const ALL_TIME = ["0001-01-01T00:00:00", "9999-12-31T23:59:59.999999"];
// The queries of one refresh share one run of the query for the end.
const END_REUSE_MILLIS = 500;
const UNITS = [[86400000, "day"], [3600000, "hour"], [60000, "minute"], [1000, "second"]];

const timestamp = (at) => new Date(at).toISOString().replace(/(\.000)?Z$/, "");

/** Shows a fixed range, given in milliseconds since 1970. */
export const zoomTo = (from, to) => amend({ range: null, from: timestamp(Math.floor(from / 1000) * 1000), to: timestamp(Math.ceil(to / 1000) * 1000) });

function rangeTitle({ name, millis: length }) {
  if (length === null) return "All time";
  const [size, word] = UNITS.find(([its]) => length % its === 0 && (length > its || its < UNITS[0][0])) ?? [];
  return `Last ${!size ? name : length === size ? word : plural(length / size, word)}`;
}

/** bounds() resolves to the texts of $from and $to at this moment, and rejects if the address or the file is wrong. */
export function timeRange({ time, file }, asked, signal) {
  const isFixed = Boolean(asked.from || asked.to);
  const name = asked.range ?? time.default;
  const range = time.ranges.find((one) => one.name === name);
  const note = element("span", { class: "count" });
  const bound = (key, label) => field(label, input(key, Number.isNaN(millis(asked[key])) ? null : timestamp(millis(asked[key])).slice(0, 19), { type: "datetime-local", step: 1 }));
  const custom = form("custom-range", ({ from, to }) => amend({ range: null, from, to }), bound("from", "From (UTC)"), bound("to", "To (UTC)"), element("button", { class: "button", "data-focus": "apply" }, "Apply"));
  custom.hidden = !isFixed;
  let latest = null;
  let end = null;

  function onchange({ target }) {
    if (target.value !== CUSTOM) return amend({ range: target.value === time.default ? null : target.value, from: null, to: null });
    if (latest) [custom.elements.from.value, custom.elements.to.value] = latest.map((text) => text.slice(0, 19));
    custom.hidden = false;
  }

  async function queryEnd() {
    const { answer, error } = await run({ sql: time.end.sql, limit: 2 }, signal);
    const isOneTime = answer?.columns.length === 1 && answer.columns[0].time && answer.rows.length < 2;
    if (!isOneTime) throw placed(error ?? mistake("The query for 'end' must return one timestamp or date.", "For example: SELECT max(sold_at) FROM sales"), time.end, file);
    const value = answer.rows[0]?.[0] ?? null;
    // JavaScript has no microseconds, and the newest row must not fall out of the range.
    return value === null ? [serverNow(), 0] : [millis(value), /\.\d{4}/.test(value) ? 1 : 0];
  }

  function sharedEnd() {
    end ??= queryEnd().finally(() => setTimeout(() => (end = null), END_REUSE_MILLIS));
    return end;
  }

  function fixedBounds() {
    const [from, to] = ["from", "to"].map((key, index) => {
      if (!asked[key]) return ALL_TIME[index];
      if (!/^\d{4}-\d\d-\d\d/.test(asked[key]) || Number.isNaN(millis(asked[key]))) throw mistake(`The address has ${key}=${asked[key]}, which is not a valid time.`, "Write it like 2026-01-31T08:00, or choose a time range.");
      return timestamp(millis(asked[key]));
    });
    if (from > to) throw mistake("The time range ends before it starts.", "Change From or To.");
    return [from, to];
  }

  async function bounds() {
    if (isFixed) return fixedBounds();
    if (!range) throw mistake(`The address has range=${name}, but this dashboard has no such time range.`, `Choose one of ${time.ranges.map((one) => one.name).join(", ")}.`);
    if (range.millis === null) return ALL_TIME;
    const [at, roundUp] = time.end ? await sharedEnd() : [serverNow(), 0];
    if (time.end) setText(note, `until ${eventTime(at)}`);
    latest = [timestamp(at - range.millis), timestamp(at + roundUp)];
    return latest;
  }

  const choices = [...(range || isFixed ? [] : [[name, name]]), ...time.ranges.map((one) => [one.name, rangeTitle(one)]), [CUSTOM, "Custom"]];
  return { controls: [field("Time range", select("range", choices, isFixed ? CUSTOM : name, { onchange })), custom, note], bounds };
}
