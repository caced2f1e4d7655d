// The subjects of the schema registry, each version with what it has changed.

import { get } from "./api.js";
import { address, remember } from "./router.js";
import { element } from "./format.js";
import { card, chooser, code, empty, head, indented, pairs, pill, trouble } from "./widgets.js";

const MOST_COMPARED = 4e6;

export function openSchemas(asked, signal) {
  const failure = trouble();
  const side = card(head("Subjects"));
  const main = card(failure.root);
  failure.attempt(async () => {
    const { registry, subjects } = await get("/api/schemas", {}, signal);
    const subject = asked.subject ?? subjects[0];
    side.append(chooser("Subjects", subjects.map((name) => ({ name, href: address({ view: "schemas", subject: name }), isCurrent: name === subject }))));
    if (!subject) return main.append(registry ? empty("There are no schemas yet.", "They appear here when a client or a table registers one: Avro, Protobuf or JSON Schema.") : empty("This process has no schema registry."));
    remember({ subject });
    const read = (version) => get(`/api/schemas/${encodeURIComponent(subject)}`, { version }, signal);
    const now = await read(asked.version);
    const earlier = now.versions[now.versions.indexOf(now.version) - 1];
    main.append(...version(now, earlier ? await read(earlier) : now));
  });
  return [element("div", { class: "beside" }, side, main)];
}

function version(now, before) {
  const link = (subject, number, text) => element("a", { href: address({ view: "schemas", subject, version: number }), "aria-current": subject === now.subject && number === now.version ? "true" : null }, text);
  const lines = compare(indented(before.schema).split("\n"), indented(now.schema).split("\n"));
  return [
    head(now.subject, pill(now.type, "good"), element("p", { class: "note" }, before === now ? "" : `Changes since version ${before.version} are marked`)),
    element("nav", { class: "tabs", "aria-label": "Versions" }, ...[...now.versions].reverse().map((number) => link(now.subject, number, `Version ${number}`))),
    element("div", { class: "whole" },
      pairs([["id", now.id], ["compatibility", now.compatibility], ...now.references.map((other) => ["uses", link(other.subject, other.version, other.name)])]),
      element("pre", { class: "code difference" }, ...lines.map(([tag, line]) => element(tag, {}, code(line))))),
  ];
}

/** The lines of both, each as span, del or ins, by their longest common subsequence. */
function compare(old, now) {
  if (old.length * now.length > MOST_COMPARED) return now.map((line) => ["span", line]);
  const [left, right] = [old, now].map((lines) => lines.map((line) => line.replace(/,$/, "")));
  const common = Array.from({ length: left.length + 1 }, () => new Uint16Array(right.length + 1));
  for (let i = left.length - 1; i >= 0; i--) {
    for (let j = right.length - 1; j >= 0; j--) common[i][j] = left[i] === right[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
  }
  const lines = [];
  for (let i = 0, j = 0; i < left.length || j < right.length; ) {
    const tag = left[i] === right[j] ? "span" : i < left.length && (j === right.length || common[i + 1][j] >= common[i][j + 1]) ? "del" : "ins";
    lines.push([tag, tag === "del" ? old[i] : now[j]]);
    if (tag !== "ins") i++;
    if (tag !== "del") j++;
  }
  return lines;
}
