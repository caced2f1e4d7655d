// Silences: those that hold, and making one.

import { post } from "./api.js";
import { state } from "./store.js";
import { clock, element } from "./format.js";
import { button, dialog, field, input, pairs, select } from "./widgets.js";

const LENGTHS = ["15 minutes", "1 hour", "4 hours", "12 hours", "1 day", "3 days", "7 days", "30 days"];

/** The fields for who and why. Without a login the browser remembers a name. */
export function signature(user) {
  const name = input("by", localStorage.getItem("millrace.name"), { required: true, maxlength: 100, oninput: () => localStorage.setItem("millrace.name", name.value) });
  return [user ? null : field("Your name", name), field("Comment (optional)", input("comment", "", { maxlength: 1000 }))];
}

/** @param alert what it is about; null for all of a source, or to choose one */
export function askSilence(alert, desk, only = alert?.source) {
  const sources = only ? [only] : [...(state.status?.tables ?? []).filter((table) => table.alert).map((table) => table.name), "millrace.objective"];
  const scopes = [
    alert && [`This alert: ${alert.title}`, { source: alert.source, labels: alert.labels }],
    alert && Object.keys(alert.group).length && [`Its group: ${Object.values(alert.group).join(", ")}`, { source: alert.source, labels: alert.group }],
    ...sources.map((source) => [`All of ${source}`, { source }]),
    ["All alerts", {}],
  ].filter(Boolean);
  dialog("Silence", [
    field("Alerts to silence", select("scope", scopes.map(([text], index) => [index, text]), 0)),
    field("For", select("for", LENGTHS.map((length) => [length, length]), "1 hour")),
    ...signature(desk.user),
  ], "Silence", async ({ scope, ...values }) => {
    await post("/api/silences", { ...scopes[scope][1], ...values });
    desk.refresh();
  });
}

export function silenceList(silences, desk) {
  if (!silences.length) return element("div", { class: "empty small" }, element("p", {}, "None. A silence holds messages back for a time; its alerts are still shown here."));
  return element("ol", { class: "feed" }, ...silences.map(({ id, source, labels, untilMillis, made }) => element("li", {},
    element("div", { class: "feed-head" }, element("strong", {}, source ?? "All alerts"), button("End now", () => desk.undo(`/api/silences/${id}`), { class: "more", "data-focus": id })),
    pairs(Object.entries(labels)),
    element("p", { class: "origin" }, `Until ${clock(untilMillis)} · ${made.by}${made.comment ? `: ${made.comment}` : ""}`))));
}
