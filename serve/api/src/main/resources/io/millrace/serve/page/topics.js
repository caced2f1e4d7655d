// The topics of the log, and the events of one: searched, filtered, followed.

import { get } from "./api.js";
import { address, amend, remember } from "./router.js";
import { bytes, clock, element, short } from "./format.js";
import { eventList, paging, shownText } from "./paging.js";
import { card, chooser, code, empty, field, form, head, indented, input, pairs, pill, trouble } from "./widgets.js";

export function openTopics(asked, signal) {
  const failure = trouble();
  const side = card(head("Topics"), failure.root);
  const layout = element("div", { class: "beside" }, side, asked.topic ? events(asked, signal) : null);
  failure.attempt(async () => {
    const all = (await get("/api/topics", {}, signal)).topics.sort((one, other) => one.internal - other.internal);
    const topics = all.filter(({ name, internal }) => !internal || asked.internal === "true" || name === asked.topic);
    const topic = asked.topic ?? topics[0]?.name;
    side.append(chooser("Topics", topics.map(({ name, offsets, internal }) => ({ name, href: address({ view: "topics", topic: name, internal: asked.internal }), detail: short(offsets), isCurrent: name === topic, isMinor: internal }))));
    const toggle = element("input", { type: "checkbox", role: "switch", name: "internal", "data-focus": "internal", checked: asked.internal === "true", onchange: () => amend({ internal: toggle.checked ? "true" : null }) });
    side.append(element("label", { class: "switch" }, toggle, `Internal topics (${all.filter(({ internal }) => internal).length})`));
    if (asked.topic) return;
    remember({ topic });
    layout.append(topic ? events({ topic }, signal) : card(empty("There are no topics yet.", "A topic is created when a pipeline names it, or a client writes to it.")));
  });
  return [layout];
}

function events({ topic, search, where, key, partition, until, follow }, signal) {
  const list = element("ol", { class: "events" });
  const following = element("input", { type: "checkbox", role: "switch", checked: follow === "true", onchange: () => remember({ follow: following.checked ? "true" : null }) });
  const nothing = (isAll) => empty(!isAll ? "No match among the newest events." : search || where || key || until ? "No event matches." : "There are no events yet.");
  const pages = paging({ path: `/api/topics/${encodeURIComponent(topic)}/events`, query: { search, where, key, partition, until }, signal, draw: eventList(list, entry, nothing), isFollowing: () => following.checked });
  const filters = form("toolbar", (values) => amend({ ...values, until: values.until && new Date(values.until).toISOString() }),
    field("Search", input("search", search, { type: "search", placeholder: "Any text" })),
    field("Where", input("where", where, { placeholder: "amount > 100 and country = 'France'" })),
    field("Key", input("key", key)),
    field("Partition", input("partition", partition, { type: "number", min: 0, placeholder: "All" })),
    field("Until", input("until", until && new Date(until).toLocaleString("sv").replace(" ", "T"), { type: "datetime-local" })),
    element("button", { class: "button primary", "data-focus": "find" }, "Find"));
  return card(head(topic, element("label", { class: "switch" }, following, "Follow")), filters, pages.failure, list, pages.foot);
}

function entry(event) {
  const root = element("details", {}, element("summary", {},
    element("time", {}, clock(event.timestampMillis)),
    element("span", { class: "place", title: "Partition and offset" }, `${event.partition} @ ${event.offset}`),
    event.key ? pill(shownText(event.key).slice(0, 60)) : null,
    event.value ? code(shownText(event.value).slice(0, 300)) : pill("deleted", "warn")));
  root.addEventListener("toggle", () => root.append(whole(event)), { once: true });
  return element("li", {}, root);
}

function whole({ key, value, headers, timestampMillis }) {
  const facts = [["written", new Date(timestampMillis).toISOString()], ["key", key && shownText(key)], ["size", value && bytes(value.bytes)], ["encoding", value?.encoding], ["schema", value?.schemaId]];
  return element("div", { class: "whole" },
    value ? element("pre", { class: "code" }, code(indented(shownText(value)))) : null,
    pairs(facts.filter(([, fact]) => fact)),
    pairs(Object.entries(headers).map(([name, text]) => [`header ${name}`, text])));
}
