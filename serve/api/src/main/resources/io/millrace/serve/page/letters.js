// Every dead letter that the log has, with its reason and what became of it.

import { address, amend } from "./router.js";
import { bytes, clock, element } from "./format.js";
import { eventList, paging, shownText } from "./paging.js";
import { resendAll, resendOne } from "./resend.js";
import { button, card, code, empty, field, form, head, input, keepFocus, pill } from "./widgets.js";

export function openLetters({ search, topic, pipeline }, signal) {
  const query = { search, topic, pipeline };
  const list = element("ol", { class: "feed entries" });
  const nothing = () => (search || topic || pipeline ? empty("No dead letter matches.") : empty("None.", "An event that cannot be decoded or delivered is kept here with the reason, and the pipeline continues. You can correct it and send it again."));
  const pages = paging({ path: "/api/dead-letters/events", query, signal, draw: eventList(list, entry, nothing), isFollowing: () => true });
  const filters = form("toolbar", amend,
    field("Search", input("search", search, { type: "search", placeholder: "In events and reasons" })),
    field("Topic", input("topic", topic, { placeholder: "All" })),
    field("Pipeline", input("pipeline", pipeline, { placeholder: "All" })),
    element("button", { class: "button primary", "data-focus": "find" }, "Find"),
    button("Send all again…", () => resendAll(query, pages.reload)));
  return [card(head("Dead letters"), filters, pages.failure, list, pages.foot)];
}

function entry(letter) {
  const { reason, topic, partition, offset, pipeline } = letter.headers;
  const actions = element("div", { class: "actions" });
  const place = partition ? [element("a", { href: address({ view: "topics", topic, partition }) }, topic), ` / ${partition} @ ${offset}`] : [offset ? `${topic}, line ${offset}` : (topic ?? "")];
  const root = element("li", { class: "bad" },
    element("div", {},
      element("h3", {}, reason || "No reason was given"),
      element("pre", { class: "preview" }, code((letter.value && shownText(letter.value).slice(0, 1000)) || "(empty)")),
      element("p", { class: "origin" }, ...place, ` · ${[bytes(letter.value?.bytes ?? 0), pipeline, clock(letter.timestampMillis)].filter(Boolean).join(" · ")}`)),
    actions);
  function done(resent) {
    root.className = "good";
    keepFocus(actions, () => actions.replaceChildren(pill("sent again", "good"), element("span", { class: "origin" }, `by ${resent.by}, ${clock(resent.atMillis)}`)));
  }
  if (letter.resent) done(letter.resent);
  else actions.append(button("Edit and send…", () => resendOne(letter, done)));
  return root;
}
