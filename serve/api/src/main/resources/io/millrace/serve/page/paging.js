// A search in a topic, newest first: it goes on to older events when asked, and can follow new ones.

import { get, repeat } from "./api.js";
import { count, element, setText } from "./format.js";
import { button, plural, trouble } from "./widgets.js";

const PAGE = 50;
const KEPT = 500;

/** @param draw is given all events that are to be shown, and whether the search has reached the beginning; it says how many it shows, if not all */
export function paging({ path, query, signal, draw, isFollowing = () => false }) {
  const failure = trouble();
  const note = element("span", { class: "count" }, "Searching…");
  const more = button("Older", () => inTurn(older), { hidden: true });
  let events = [];
  let searched = 0;
  let before = null;
  let after = null;
  let turn = Promise.resolve();
  const inTurn = (work) => (turn = turn.then(() => failure.attempt(work)));
  const ask = (range) => get(path, { ...query, ...range, limit: PAGE }, signal);

  function show() {
    const shown = draw(events, before === null) ?? events.length;
    more.hidden = before === null;
    setText(note, searched ? `${count(shown)} shown · ${plural(searched, "event")} searched${before === null ? ", none left" : ""}` : "");
  }

  async function first() {
    ({ events, searched, older: before, newer: after } = await ask({}));
    show();
  }

  async function older() {
    if (before === null) return;
    const found = await ask({ before });
    [events, searched, before] = [events.concat(found.events), searched + found.searched, found.older];
    show();
  }

  async function newer() {
    const found = await ask({ after });
    // When more has come than a page holds, the list begins anew: it never has a gap that nobody sees.
    if (found.older !== null) ({ events, searched, older: before } = found);
    else if (found.events.length && events.length >= KEPT) return first();
    else [events, searched] = [found.events.concat(events), searched + found.searched];
    after = found.newer;
    if (found.searched) show();
  }

  inTurn(first).then((isGood) => (isGood ? repeat(() => isFollowing() && inTurn(newer), signal) : setText(note, "")));
  return { failure: failure.root, foot: element("div", { class: "card-foot" }, note, more), reload: () => inTurn(first) };
}

/** Draws events into a list, each once: what has been opened or has the focus stays so. */
export function eventList(list, entry, nothing) {
  const known = new WeakMap();
  return (events, isAll) => {
    const items = events.length ? events.map((event) => known.get(event) ?? known.set(event, entry(event)).get(event)) : [element("li", { class: "nothing" }, nothing(isAll))];
    const kept = new Set(items);
    [...list.children].filter((item) => !kept.has(item)).forEach((item) => item.remove());
    items.forEach((item, index) => list.children[index] === item || list.insertBefore(item, list.children[index] ?? null));
  };
}

/** A key or a value; bytes that are no text stand in pairs of digits. */
export const shownText = (shown) => (shown.encoding === "hex" ? shown.text.replace(/(..)/g, "$1 ").trim() : shown.text);
