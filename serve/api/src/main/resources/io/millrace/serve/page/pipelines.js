// All pipelines in one list, to search and to sort, with the reason why one is slow.

import { addView, changed } from "./store.js";
import { address, remember } from "./router.js";
import { bytes, duration, element, rate, setText, short, uptime } from "./format.js";
import { coresText, loadsOf, stateWord } from "./load.js";
import { diskCard } from "./disk.js";
import { memoryCard } from "./memory.js";
import { budgetBar, budgetText } from "./objectives.js";
import { finder, followProject, folderTitle, matches, TOP } from "./outline.js";
import { button, empty, grid, head, pill, redraw, trouble } from "./widgets.js";

const FIRST_ROWS = 30;
const TONES = { bad: 3, warn: 2, "": 1 };
// Each sorts by its figure, the largest first.
const COLUMNS = [
  { name: "Pipeline", key: "name" },
  { name: "State" },
  { name: "Behind", key: "age", figure: (load) => load.ageSeconds, type: "Age of the oldest input that its results lack" },
  { name: "Lag", key: "lag", figure: (load) => load.lag, type: "Input rows that are not processed yet" },
  { name: "CPU", key: "cpu", figure: (load) => load.cores, type: "Share of one core in the last seconds" },
  { name: "Memory", key: "memory", figure: (load) => load.memoryBytes, type: "State of its operators, and its served tables" },
  { name: "Errors", key: "errors", figure: (load) => load.pipeline.deadLetters, type: "Rows that became dead letters" },
  { name: "Late", key: "late", figure: (load) => load.pipeline.lateRows, type: "Rows that came behind the watermark" },
  { name: "Rows/s", key: "rows", figure: (load) => load.pipeline.rowsInPerSecond },
  { name: "p99", key: "latency", figure: (load) => load.pipeline.latencyP99Millis },
  { name: "Diagnosis" },
];

export function openPipelines({ search, folder, sort }, signal) {
  const choice = { search, folder, sort };
  const failure = trouble();
  const [note, list] = [element("p", { class: "note" }), element("div")];
  const more = button("", () => {
    isComplete = true;
    changed();
  }, { class: "more" });
  const foot = element("div", { class: "card-foot", hidden: true }, more);
  let isComplete = false;
  let owners = null;

  function sortBy(key) {
    choice.sort = choice.sort === key ? null : key;
    remember({ sort: choice.sort });
    changed();
  }

  followProject(failure, signal);
  addView(({ status, project }) => {
    if (!status) return;
    const found = [...loadsOf(status, project).values()].filter((load) => matches(choice, load.folder, [load.pipeline.name, ...load.outputs.map((node) => node.name)])).sort(order(choice.sort));
    const shown = isComplete ? found : found.slice(0, FIRST_ROWS);
    owners = found.length < status.pipelines.length ? new Set(found.flatMap((load) => [load.pipeline.name, ...load.outputs.map((node) => node.name)])) : null;
    setText(note, `${owners ? `${found.length} found · ` : ""}${status.pipelines.filter((pipeline) => pipeline.healthy).length} of ${status.pipelines.length} healthy`);
    setText(more, `Show all ${found.length}`);
    foot.hidden = shown.length === found.length;
    const columns = COLUMNS.map((column) => ({ ...column, number: Boolean(column.figure), ...(column.key ? heading(column, choice.sort, sortBy) : {}) }));
    redraw(list, shown.length ? grid("Pipelines", columns, shown.map((load) => row(load, status.objectives)))
      : owners ? empty("No pipeline matches.") : empty("No pipeline is running.", "Pipelines come from the SQL files in the folder of millrace up."));
  }, signal);
  const toolbar = element("div", { class: "toolbar" }, ...finder(choice, "A pipeline, or a table that it writes", signal));
  return [element("section", { class: "card", id: "pipeline-list" }, head("Pipelines", note), toolbar, failure.root, list, foot), memoryCard((name) => !owners || owners.has(name), signal), diskCard(signal)];
}

const heading = ({ name, key, figure }, sort, sortBy) => ({
  title: element("button", { type: "button", "data-focus": `sort ${key}`, onclick: () => sortBy(key) }, name, element("span", { class: "arrow", "aria-hidden": "true" })),
  sorted: key === sort ? (figure ? "descending" : "ascending") : null,
});

/** Without a choice, those that need attention come first, and among them the causes before those that wait for them. */
function order(sort) {
  const column = COLUMNS.find(({ key }) => key && key === sort);
  const figure = column ? (column.figure ?? (() => 0)) : (load) => (TONES[load.why?.tone] ?? 0) + (load.isBehind ? 0.5 : 0);
  return (one, other) => (figure(other) ?? -1) - (figure(one) ?? -1) || one.pipeline.name.localeCompare(other.pipeline.name);
}

function row({ pipeline, folder, outputs, ageSeconds, lag, cores, memoryBytes, isBroken, isLoading, why }, objectives) {
  const { name } = pipeline;
  const [worst] = objectives.filter((one) => one.pipeline === name).sort((one, other) => one.budgetLeft - other.budgetLeft);
  const link = (values, text, className = "row-link") => element("a", { class: className, href: address(values), "data-focus": `${values.view} ${name}` }, text);
  const word = stateWord(pipeline);
  const tone = isLoading ? "warn" : isBroken ? "bad" : pipeline.state === "running" ? "good" : "";
  const about = [folder !== TOP && folderTitle(folder), pipeline.state === "running" && `up ${uptime(pipeline.uptimeMillis).split(" ", 2).join(" ")}`].filter(Boolean).map((text) => `${text} · `).join("");
  return [
    element("div", {}, link({ view: "", pipeline: name }, element("strong", {}, name)), outputs.length ? element("p", { class: "origin" }, about, link({ view: "project", node: outputs[0].id, lineage: outputs[0].id }, "lineage")) : null),
    pill(pipeline.engine === "flink" ? `${word} · Flink` : word, tone),
    ageSeconds ? uptime(1000 * ageSeconds) : "–",
    lag === null ? "–" : short(lag),
    element("span", { title: pipeline.cpu ? `${pipeline.cpu.seconds.toFixed(0)} s in total` : null }, coresText(cores)),
    bytes(memoryBytes),
    pipeline.deadLetters ? link({ view: "letters", pipeline: name }, short(pipeline.deadLetters)) : "0",
    pipeline.engine === "flink" ? "–" : short(pipeline.lateRows),
    rate(pipeline.rowsInPerSecond),
    duration(pipeline.latencyP99Millis).join(" "),
    element("div", {}, why ? element("p", { class: `why ${why.tone}` }, why.text) : null, worst ? element("div", { class: "budget origin", title: worst.objective }, budgetBar(worst), `${budgetText(worst)} of the error budget left`) : null),
  ];
}
