// Numbers, times and small DOM pieces, all in one voice.

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 });

export const count = (value) => whole.format(value);
export const short = (value) => (value < 10000 ? whole.format(value) : compact.format(value));

/** Rows a second: 0.4, 38, 1,204, 53.1K. */
export function rate(value) {
  if (value > 0 && value < 10) return value.toFixed(1);
  return value < 10000 ? whole.format(value) : compact.format(value);
}

/** Milliseconds as a number and its unit. */
export function duration(millis) {
  if (millis === null || millis === undefined) return ["–", ""];
  if (millis < 10) return [millis.toFixed(1), "ms"];
  if (millis < 1000) return [Math.round(millis).toString(), "ms"];
  if (millis < 60000) return [(millis / 1000).toFixed(1), "s"];
  return [(millis / 60000).toFixed(1), "min"];
}

export function uptime(millis) {
  const seconds = Math.floor(millis / 1000);
  const [d, h, m, s] = [Math.floor(seconds / 86400), Math.floor(seconds / 3600) % 24, Math.floor(seconds / 60) % 60, seconds % 60];
  if (d) return `${d} d ${h} h`;
  if (h) return `${h} h ${m} min`;
  return m ? `${m} min ${s} s` : `${s} s`;
}

export function bytes(value) {
  if (value < 1024) return `${value} B`;
  if (value < 1048576) return `${(value / 1024).toFixed(0)} KB`;
  return value < 1073741824 ? `${(value / 1048576).toFixed(1)} MB` : `${(value / 1073741824).toFixed(1)} GB`;
}

/** An operator's class name in words: "GlobalWindowAggregate #2" is "window aggregate #2". */
export const operatorWords = (name) => name.replace(/^(Global|Incremental)(?=[A-Z])/, "").replace(/([a-z])([A-Z])/g, "$1 $2").toLowerCase();

/** Event time in UTC, as it stands in the rows. */
export const eventTime = (millis) => new Date(millis).toISOString().replace("T", " ").slice(0, 19);

/** Wall-clock time of day; the date too when it is not today. */
export function clock(millis) {
  const at = new Date(millis);
  const time = at.toLocaleTimeString("en-GB");
  return at.toDateString() === new Date().toDateString() ? time : `${at.toLocaleDateString("en-CA")} ${time}`;
}

/** An element with attributes, listeners such as onclick, and children; a text child is always text. */
export function element(name, attributes = {}, ...children) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === "function") node.addEventListener(key.slice("on".length), value);
    else if (value !== null && value !== undefined && value !== false) node.setAttribute(key, value === true ? "" : value);
  }
  node.append(...children.filter((child) => child !== null));
  return node;
}

export function svg(name, attributes = {}, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children);
  return node;
}

/** Sets text only when it differs: the browser then has nothing to lay out. */
export function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/** A word for a POSIX shell, whatever is in it. */
export const shellWord = (text) => (/^[\w./:=@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** A command to copy. */
export function command(text, label = "Copy command") {
  const button = element("button", { type: "button", class: "copy", "aria-label": label }, "Copy");
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(text);
    button.textContent = "Copied";
    setTimeout(() => (button.textContent = "Copy"), 1500);
  });
  return element("div", { class: "command" }, element("pre", {}, element("code", {}, text)), button);
}

// The API and the metrics have some operators under the planner's names, which programs rely on.
const OPERATOR_WORDS = new Map(Object.entries({
  asynccalc: "async function", asynccorrelate: "async table function", correlate: "table function", deltajoin: "delta join",
  groupwindowaggregate: "window", incrementalgroupaggregate: "aggregate", intervaljoin: "interval join", lookupjoin: "lookup join",
  match: "match pattern", modelpredict: "predict", multijoin: "multi-way join", overaggregate: "OVER window",
  processtablefunction: "table function", rowordinals: "number equal rows", temporalfilter: "time filter", clockcolumns: "clock", temporaljoin: "as-of join",
  temporalsort: "sort by time", vectorsearch: "vector search", windowjoin: "window join", windowtablefunction: "windows",
}));

/** The name of an operator in SQL's terms. */
export const operatorName = (name) => name.replace(/^\w+/, (word) => OPERATOR_WORDS.get(word) ?? word);
