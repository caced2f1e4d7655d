// The pieces that views are made of. Whatever comes from the server goes in as text, never as markup.

import { count, element } from "./format.js";

export const head = (title, ...rest) => element("header", { class: "card-head" }, element("h2", {}, title), ...rest);
export const card = (...children) => element("section", { class: "card" }, ...children);
export const pill = (text, tone = "") => element("span", { class: `pill ${tone}` }, text);
export const button = (text, onclick, attributes = {}) => element("button", { type: "button", class: "button", onclick, ...attributes }, text);
export const field = (label, control) => element("label", { class: "field" }, element("span", {}, label), control);
export const input = (name, value, attributes = {}) => element("input", { name, value, "data-focus": name, autocomplete: "off", spellcheck: "false", ...attributes });
export const empty = (lead, ...rest) => element("div", { class: "empty" }, element("p", { class: "lead" }, lead), ...rest.map((part) => (typeof part === "string" ? element("p", {}, part) : part)));
export const plural = (number, word) => `${count(number)} ${word}${number === 1 ? "" : "s"}`;
export const pairs = (entries) => element("dl", { class: "fields" }, ...entries.map(([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, value))));

/** @param choices pairs of value and text */
export const select = (name, choices, value, attributes = {}) =>
  element("select", { name, "data-focus": name, ...attributes }, ...choices.map(([its, text]) => element("option", { value: its, selected: its === value }, text)));

/** A form that hands over its values by name. */
export function form(className, submit, ...children) {
  const root = element("form", { class: className }, ...children);
  root.addEventListener("submit", (event) => {
    event.preventDefault();
    submit(Object.fromEntries(new FormData(root)));
  });
  return root;
}

/** @param columns each with a name, and optionally: title, to show instead; number, to align it right; sorted, for aria-sort */
export function grid(label, columns, rows, className = "grid") {
  const align = (index) => (columns[index].number ? "number" : null);
  return element("div", { class: "grid-scroll", tabindex: "0", role: "region", "aria-label": label, "data-focus": label },
    element("table", { class: className },
      element("thead", {}, element("tr", {}, ...columns.map((column, index) => element("th", { scope: "col", class: align(index), title: column.type, "aria-sort": column.sorted }, column.title ?? column.name)))),
      element("tbody", {}, ...rows.map((cells) => element("tr", {}, ...cells.map((cell, index) => element("td", { class: align(index) }, cell)))))));
}

export function bar(share, tone, label) {
  const percent = Math.max(0, Math.min(100, share * 100));
  const fill = element("span", { class: tone });
  fill.style.width = `${percent}%`;
  return element("div", { class: "bar", role: "meter", "aria-label": label, "aria-valuenow": Math.round(percent) }, fill);
}

/** An error for trouble() to show. */
export const mistake = (message, hint) => Object.assign(new Error(message), { hint });

/** Where a failure is told; attempt(work) shows that of the work, or takes the last one away, and says whether it went well. */
export function trouble() {
  const root = element("div", { class: "trouble", role: "alert", hidden: true });
  async function attempt(work) {
    try {
      await work();
      root.hidden = true;
      return true;
    } catch (error) {
      if (error.name === "AbortError") return false;
      redraw(root, element("pre", {}, error.message), element("p", {}, error.hint ?? ""));
      root.hidden = false;
      return false;
    }
  }
  return { root, attempt };
}

const twinOf = (old, host) => [...host.querySelectorAll("[data-focus]")].find((node) => node.dataset.focus === old.dataset.focus);

/** After a change the focus is on the element with the same data-focus, or at least not at the top of the page. */
export function keepFocus(host, change) {
  const focused = host.contains(document.activeElement) ? document.activeElement : null;
  change();
  if (!focused || focused.isConnected) return;
  const twin = twinOf(focused, host);
  if (!twin) host.tabIndex = -1;
  (twin ?? host).focus({ preventScroll: true });
  if (twin?.selectionStart === 0) twin.setSelectionRange(focused.selectionStart, focused.selectionEnd);
}

/** Changes only what differs, so that what is live can be clicked, selected and scrolled. Listeners go with data-focus. */
export const redraw = (host, ...children) => keepFocus(host, () => patch(host, children.filter((child) => child !== null)));

function patch(host, wanted) {
  wanted.forEach((node, index) => {
    const old = host.childNodes[index];
    if (!old) host.append(node);
    else if (old.cloneNode(false).isEqualNode(node.cloneNode(false))) patch(old, [...node.childNodes]);
    else old.replaceWith(node);
  });
  while (host.childNodes.length > wanted.length) host.lastChild.remove();
}

/** Asks something. It stays open, with the reason, if submit fails, and if that answers "stay". */
export function dialog(title, children, action, submit) {
  const failure = trouble();
  const life = new AbortController();
  const opener = document.activeElement;
  const confirm = action ? element("button", { class: "button primary" }, action) : null;
  async function send(values) {
    if (confirm.ariaBusy) return;
    confirm.ariaBusy = "true";
    await failure.attempt(async () => (await submit(values, life.signal)) === "stay" || root.close());
    confirm.ariaBusy = null;
  }
  const root = element("dialog", { class: "card", "aria-label": title },
    form("dialog-form", send, element("h2", {}, title), ...children, failure.root, element("div", { class: "actions" }, button("Close", () => root.close()), confirm)));
  root.addEventListener("close", () => {
    life.abort();
    root.remove();
    if (!opener.isConnected) twinOf(opener, document)?.focus(); // it was drawn anew meanwhile
  });
  document.body.append(root);
  root.showModal();
}

/** A list of names to choose from, with a field that narrows it. */
export function chooser(label, entries) {
  const links = entries.map(({ name, href, detail, isCurrent, isMinor }) =>
    element("a", { href, class: isMinor ? "minor" : null, title: name, "aria-current": isCurrent ? "true" : null }, element("span", {}, name), element("span", { class: "count" }, detail ?? "")));
  const narrow = (event) => links.forEach((link) => (link.hidden = !link.title.toLowerCase().includes(event.target.value.toLowerCase())));
  return element("div", { class: "chooser" }, input("narrow", "", { type: "search", placeholder: "Find by name", "aria-label": `Find in ${label}`, oninput: narrow }), element("nav", { "aria-label": label }, ...links));
}

const TOKEN = /("(?:[^"\\]|\\.)*"\s*:?|[{}[\],])/;
const LONGEST_STYLED = 50000;

/** JSON on several lines, token by token so that no number loses a digit; other text as it is. */
export function indented(text) {
  try {
    if (text.length > LONGEST_STYLED || typeof JSON.parse(text) !== "object") return text;
  } catch {
    return text;
  }
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.min(depth, 20))}`;
  return text.split(TOKEN).map((part) => part.trim()).filter(Boolean).map((token) => {
    depth += { "{": 1, "[": 1, "}": -1, "]": -1 }[token] ?? 0;
    if (/^[{[,]$/.test(token)) return token + line();
    return /^[}\]]$/.test(token) ? line() + token : token.replace(/:$/, ": ");
  }).join("");
}

/** Text with the names and strings of JSON set off. */
export function code(text) {
  const parts = text.length > LONGEST_STYLED ? [text] : text.split(TOKEN);
  return element("code", {}, ...parts.map((part, index) => (index % 2 ? element("span", { class: part.endsWith('"') ? "string" : "name" }, part) : part)));
}
