// Above the overview of one pipeline: which of all pipelines are behind, and which use the most CPU time and memory.

import { addView } from "./store.js";
import { address } from "./router.js";
import { bytes, element } from "./format.js";
import { coresText, delaysOf, loadsOf, stateWord, sum } from "./load.js";
import { bar, redraw } from "./widgets.js";

const MOST_LISTED = 3;

export function mountGlance() {
  const host = document.getElementById("glance");
  addView(({ status, view }) => {
    host.hidden = Boolean(view) || !status || status.pipelines.length < 2;
    if (host.hidden) return;
    const loads = [...loadsOf(status, null).values()];
    redraw(host, behind(loads), costliest("CPU", "cpu", loads, (load) => load.cores ?? 0, coresText), costliest("Memory", "memory", loads, (load) => load.memoryBytes, bytes));
  });
}

/** Failures come first, and what only waits for another pipeline last. */
function behind(loads) {
  const urgency = (load) => (load.isWaiting ? 0 : load.isBroken ? 2 : 1);
  const late = loads.filter((load) => load.isBroken || load.isLoading || load.isBehind)
    .sort((one, other) => urgency(other) - urgency(one) || other.ageSeconds - one.ageSeconds || other.lag - one.lag);
  const rows = late.slice(0, MOST_LISTED).map((load) => [link(load), element("span", { class: `why ${load.why.tone}` }, delaysOf(load).join(" · ") || stateWord(load.pipeline)), element("span", { class: "origin", title: load.why.text }, load.why.text)]);
  return column("Behind", null, `${late.length} of ${loads.length} pipelines`, rows, "No pipeline is behind.");
}

function costliest(title, sort, loads, figure, text) {
  const total = sum(loads.map(figure));
  const top = loads.filter(figure).sort((one, other) => figure(other) - figure(one)).slice(0, MOST_LISTED);
  const rows = top.map((load) => [link(load), bar(figure(load) / total, "good", "Share of all pipelines"), element("span", { class: "amount" }, text(figure(load)))]);
  return column(title, sort, `${text(total)} in total`, rows, "No pipeline uses any.");
}

const link = ({ pipeline: { name } }) => element("a", { class: "row-link", href: address({ pipeline: name }), title: name }, name);

function column(title, sort, summary, rows, nothing) {
  return element("div", { class: "meter", id: `glance-${title.toLowerCase()}` },
    element("h3", {}, title, element("a", { class: "row-link", href: address({ view: "pipelines", sort }), "data-focus": title }, summary)),
    rows.length ? element("ol", {}, ...rows.map((cells) => element("li", {}, ...cells))) : element("p", { class: "origin" }, nothing));
}
