// The time zone of charts: UTC or the browser's. The browser remembers the choice.

import { select } from "./widgets.js";

const changes = new EventTarget();

/** The names of a column's times, as they are and in the browser's zone. Only the viewer knows whether times without a zone are in UTC. */
function choicesFor({ type = "", isLocal }) {
  const local = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (isLocal) return { local };
  if (!/^timestamp/i.test(type)) return {};
  const hasZone = /with time zone|tz/i.test(type);
  return { key: `millrace.zone.${hasZone ? "timestamptz" : "timestamp"}`, stored: hasZone ? "UTC" : "Times as stored", local: local === "UTC" ? null : hasZone ? local : `From UTC to ${local}` };
}

/** Whether a chart over this column uses the browser's zone, and the control that says so; none for dates and numbers. */
export function zoneOf(column) {
  const { key, ...names } = choicesFor(column);
  const choices = Object.entries(names).filter(([, name]) => name);
  const isLocal = Boolean(names.local) && (!key || localStorage.getItem(key) === "local");
  function onchange({ target }) {
    localStorage.setItem(key, target.value);
    changes.dispatchEvent(new Event("change"));
  }
  const attributes = { class: "zone", "aria-label": "Time zone", disabled: choices.length < 2, onchange };
  return { isLocal, control: choices.length ? select("zone", choices, isLocal ? "local" : "stored", attributes) : null };
}

export const onZoneChange = (listener, signal) => changes.addEventListener("change", listener, { signal });

/** As in "2026-01-31 08:00:00.000". */
export const wallTime = (at, isLocal) => new Date(at - (isLocal ? new Date(at).getTimezoneOffset() * 60000 : 0)).toISOString().replace("T", " ").slice(0, -1);
