// All pipelines side by side, those that need somebody first.

import { addView } from "./store.js";
import { address } from "./router.js";
import { duration, element, rate, short, uptime } from "./format.js";
import { memoryCard } from "./memory.js";
import { budgetBar, budgetText } from "./objectives.js";
import { sparkline } from "./sparkline.js";
import { empty, grid, head, pill, redraw } from "./widgets.js";

const COLUMNS = [{ name: "Pipeline" }, { name: "State" }, { name: "Last two minutes" }, ...["Rows/s", "p99", "Lag", "Late", "Dead letters", "Up"].map((name) => ({ name, number: true })), { name: "Error budget left" }];

export function openPipelines(asked, signal) {
  const host = element("section", { class: "card roomy" });
  addView(({ status, history }) => {
    if (!status) return;
    const pipelines = [...status.pipelines].sort((one, other) => one.healthy - other.healthy);
    const rows = pipelines.map((pipeline) => row(pipeline, history.get(pipeline.name) ?? [], status.objectives.filter((one) => one.pipeline === pipeline.name)));
    const note = element("p", { class: "note" }, `${pipelines.filter((pipeline) => pipeline.healthy).length} of ${pipelines.length} healthy`);
    redraw(host, head("Pipelines", note), rows.length ? grid("Pipelines", COLUMNS, rows) : empty("No pipeline is running.", "Pipelines come from the SQL files in the folder of millrace up."));
  }, signal);
  return [host, memoryCard(signal)];
}

function row(pipeline, points, objectives) {
  const { name } = pipeline;
  const flow = sparkline(["flow"]);
  flow.update([points.map((point) => point.rowsInPerSecond)]);
  const lags = pipeline.sources.map((split) => split.lag).filter((lag) => lag !== null);
  const [worst] = objectives.sort((one, other) => one.budgetLeft - other.budgetLeft);
  const link = (view, text) => element("a", { class: "row-link", href: address({ view, pipeline: name }), "data-focus": `${view} ${name}` }, text);
  const word = pipeline.stalledSinceMillis ? "stalled" : pipeline.state === "running" && !pipeline.healthy ? "cannot use its input" : pipeline.state;
  const tone = pipeline.state === "starting" ? "warn" : !pipeline.healthy ? "bad" : pipeline.state === "running" ? "good" : "";
  return [
    link("", element("strong", {}, name)),
    pill(pipeline.engine === "flink" ? `${word} · Flink` : word, tone),
    flow.root,
    rate(pipeline.rowsInPerSecond),
    duration(pipeline.latencyP99Millis).join(" "),
    lags.length ? short(lags.reduce((sum, lag) => sum + lag)) : "–",
    pipeline.engine === "flink" ? "–" : short(pipeline.lateRows),
    pipeline.deadLetters ? link("letters", short(pipeline.deadLetters)) : "0",
    pipeline.state === "running" ? uptime(pipeline.uptimeMillis) : "–",
    worst ? element("div", { class: "budget", title: worst.objective }, budgetBar(worst), budgetText(worst)) : "–",
  ];
}
