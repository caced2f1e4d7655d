// Alerts by their group, who has been told, and who takes care.

import { get, given, post, remove, repeat } from "./api.js";
import { amend, amended } from "./router.js";
import { clock, command, count, element, short, uptime } from "./format.js";
import { askSilence, signature, silenceList } from "./silences.js";
import { button, card, dialog, empty, form, head, input, pill, plural, redraw, trouble } from "./widgets.js";

const STATES = ["open", "firing", "acknowledged", "silenced", "resolved"];

export function openAlerts({ state = "open", source, search }, signal) {
  const [failure, refusal] = [trouble(), trouble()];
  const [list, silences, receivers] = [element("div", { id: "alert-list" }), element("div", { id: "silences" }), element("div", { id: "receivers" })];
  const tabs = STATES.map((name) => element("a", { href: amended({ state: name }), "aria-current": name === state ? "true" : null, "data-focus": name }, name[0].toUpperCase() + name.slice(1), element("span", { class: "tab-count" })));
  let asks = 0;
  /** What the buttons need. */
  const desk = { user: null, filter: { state, search }, refresh, undo: (path) => refusal.attempt(() => remove(path).then(refresh)) };

  function refresh() {
    const number = ++asks;
    return failure.attempt(async () => {
      const [found, quiet] = await Promise.all([get("/api/alerts", { state, source, search, limit: 200 }, signal), get("/api/silences", {}, signal)]);
      if (number !== asks) return; // a newer answer is on its way
      desk.user = found.user;
      tabs.forEach((tab, index) => (tab.lastChild.textContent = short(found.counts[STATES[index]])));
      const rest = found.matched - found.alerts.length;
      redraw(list, ...(found.matched ? groups(found.alerts, desk) : [nothing(state === "open" && !search && !source)]), rest ? element("p", { class: "card-foot count" }, `${count(rest)} more. Search to find them.`) : null);
      redraw(silences, silenceList(quiet.silences, desk));
      redraw(receivers, receiverList(found.receivers));
    });
  }

  repeat(refresh, signal);
  const narrowed = source ? element("a", { class: "pill", href: amended({ source: null }), title: "Show all sources" }, `${source} ×`) : null;
  return [element("div", { class: "columns" },
    card(head("Alerts", narrowed, form("head-search", amend, input("search", search, { type: "search", placeholder: "Search", "aria-label": "Search alerts" }))), element("nav", { class: "tabs", "aria-label": "States" }, ...tabs), failure.root, refusal.root, list),
    element("div", { class: "side" }, card(head("Silences", button("New silence…", () => askSilence(null, desk), { class: "more" })), silences), card(head("Receivers"), receivers)))];
}

const nothing = (isAll) => (isAll ? empty("All quiet.", "Each row of a table with this option is an alert until it goes away:", command("WITH ('connector' = 'served', 'alert' = 'true')")) : empty("No alert matches."));

/** An alert without a title of its own has the name of its table, which is made into a sentence here. */
export function headline({ title, source, labels }) {
  if (title !== source) return title;
  const subject = Object.entries(labels).slice(0, 3).map(([name, value]) => `${name.replaceAll("_", " ")} ${value}`);
  return `${source} raised an alert${subject.length ? ` for ${new Intl.ListFormat("en").format(subject)}` : ""}`;
}

function groupedBy(alerts, nameOf) {
  const byName = new Map();
  for (const alert of alerts) byName.set(nameOf(alert), [...(byName.get(nameOf(alert)) ?? []), alert]);
  return [...byName];
}

function groups(alerts, desk) {
  return groupedBy(alerts, ({ pipeline, source }) => (pipeline === source ? source : `${pipeline} · ${source}`)).flatMap(([view, its]) => [
    element("div", { class: "group of-view" }, element("span", {}, view), ...(its.length > 1 && !its[0].resolvedMillis ? commonActions(view, its, desk) : [])),
    ...groupedBy(its, ({ group }) => Object.entries(group).map((label) => label.join(" ")).join(" · ")).flatMap(([name, members]) =>
      [name ? element("p", { class: "group" }, name) : null, element("ol", { class: "feed entries" }, ...members.map((alert) => entry(alert, desk)))]),
  ]);
}

/** They also reach the alerts for which the list has no room. */
function commonActions(view, alerts, desk) {
  const [{ pipeline, source }] = alerts;
  const { state, search } = desk.filter;
  const path = `/api/alerts/acknowledgements?${new URLSearchParams(given({ pipeline, source, state, search }))}`;
  const action = (text, onclick) => button(text, onclick, { class: "more", "data-focus": `${text} ${view}` });
  return [
    alerts.every((alert) => alert.acknowledged) ? null : action("Acknowledge all", () => askAcknowledgement(`All ${state} alerts of ${source}${search ? ` that match “${search}”` : ""}`, path, desk)),
    alerts.some((alert) => alert.acknowledged) ? action("Unacknowledge all", () => desk.undo(path)) : null,
    action("Silence all…", () => askSilence(null, desk, source)),
  ];
}

function askAcknowledgement(subject, path, desk) {
  dialog("Acknowledge", [element("p", {}, subject), ...signature(desk.user)], "Acknowledge", async (values) => {
    await post(path, values);
    desk.refresh();
  });
}

function entry(alert, desk) {
  const tone = /^(critical|error|high|page)$/i.test(alert.severity) ? "bad" : "warn";
  const told = Object.keys(alert.told).filter((name) => !Object.hasOwn(alert.refused, name));
  const facts = [
    alert.resolvedMillis ? `Resolved ${clock(alert.resolvedMillis)}, after ${uptime(alert.resolvedMillis - alert.startedMillis)}` : `Since ${clock(alert.startedMillis)}`,
    alert.count > 1 && plural(alert.count, "row"),
    told.length && `sent to ${told.join(", ")}`,
  ];
  const remark = (what, { by, comment }, when) => element("p", { class: "remark" }, `${what} by ${by} ${when}${comment ? `: ${comment}` : ""}`);
  return element("li", { class: { firing: tone, resolved: "good" }[alert.state] },
    element("div", {},
      element("h3", {}, headline(alert), " ", pill(alert.severity, alert.state === "firing" ? tone : "")),
      element("p", { class: "text" }, alert.text),
      element("p", { class: "origin" }, facts.filter(Boolean).join(" · ")),
      alert.acknowledged && remark("Acknowledged", alert.acknowledged, `at ${clock(alert.acknowledged.atMillis)}`),
      alert.silence && remark("Silenced", alert.silence.made, `until ${clock(alert.silence.untilMillis)}`),
      ...Object.entries(alert.refused).map(([name, reason]) => element("p", { class: "remark failed" }, `Refused by ${name}: ${reason}`))),
    alert.resolvedMillis ? null : actions(alert, desk));
}

function actions(alert, desk) {
  const path = `/api/alerts/${alert.id}/acknowledgement`;
  const acknowledge = () => askAcknowledgement(alert.title, path, desk);
  return element("div", { class: "actions" },
    alert.acknowledged ? button("Unacknowledge", () => desk.undo(path), { "data-focus": path, title: "Remove the acknowledgement" }) : button("Acknowledge", acknowledge, { "data-focus": path }),
    alert.silence ? null : button("Silence…", () => askSilence(alert, desk), { "data-focus": `silence ${alert.id}` }));
}

function receiverList(receivers) {
  if (!receivers.length) return element("div", { class: "empty small" }, element("p", {}, "No receivers are configured. Add them in millrace.yaml:"), command("notify:\n  ops: slack:${env:SLACK_WEBHOOK}"));
  return element("ol", { class: "feed" }, ...receivers.map(({ name, kind, sent, problem }) => element("li", {},
    element("div", { class: "feed-head" }, element("strong", {}, name, " ", pill(kind, problem ? "bad" : "")), element("span", { class: "count" }, plural(sent, "message"))),
    problem ? element("p", { class: "remark failed" }, problem) : null)));
}
