import { addView, shownPipeline, state } from "./store.js";
import { connect } from "./live.js";
import { element, setText, uptime } from "./format.js";
import { isBroken, isLoading, stateWord } from "./load.js";
import { mountProblems } from "./problems.js";
import { mountGlance } from "./glance.js";
import { mountMeters } from "./meters.js";
import { mountGraph } from "./graph.js";
import { mountTables } from "./table.js";
import { mountFeeds } from "./feeds.js";
import { mountSources } from "./sources.js";
import { amend, mountRouter } from "./router.js";
import { mountKeys } from "./keys.js";
import { mountObjectives } from "./objectives.js";
import { openPipelines } from "./pipelines.js";
import { openWatermarks } from "./watermarks.js";
import { openAlerts } from "./alerts.js";
import { openTopics } from "./topics.js";
import { openSchemas } from "./schemas.js";
import { openLetters } from "./letters.js";
import { openSql } from "./sql.js";
import { openHistory } from "./history.js";
import { chooseHome, openDashboards } from "./dashboards.js";
import { openProject } from "./project.js";
import { input } from "./widgets.js";

const MOST_BUTTONS = 12;

if (!location.hash) await chooseHome();
mountRouter([
  { name: "", title: "Overview", key: "o", ofPipeline: true },
  { name: "dashboards", title: "Dashboards", key: "b", open: openDashboards },
  { name: "project", title: "Project", key: "j", open: openProject },
  { name: "pipelines", title: "Pipelines", key: "p", open: openPipelines },
  { name: "watermarks", title: "Watermarks", key: "w", open: openWatermarks, ofPipeline: true },
  { name: "alerts", title: "Alerts", key: "a", open: openAlerts, badge: (status) => status.firingAlerts },
  { name: "topics", title: "Topics", key: "t", open: openTopics },
  { name: "schemas", title: "Schemas", key: "s", open: openSchemas },
  { name: "letters", title: "Dead letters", key: "d", open: openLetters },
  { name: "sql", title: "SQL", key: "q", open: openSql },
  { name: "history", title: "History of a row", open: openHistory },
]);
mountKeys();
mountObjectives();
mountProblems();
mountGlance();
mountMeters();
mountGraph();
mountTables();
mountFeeds();
mountSources();
mountPipelines();
mountConnection();
connect();

/** One button per pipeline; with a single one it is simply its name and state, and with many it has a search field beside it. */
function mountPipelines() {
  const host = document.getElementById("pipelines");
  let names = null;
  addView(() => {
    if (host.hidden) return;
    const all = state.status?.pipelines ?? [];
    const pipelines = all.length > MOST_BUTTONS ? [shownPipeline()] : all;
    const now = [...pipelines, ...all].map((pipeline) => pipeline.name).join("\n");
    if (now !== names) {
      names = now;
      host.replaceChildren(...pipelines.map(pipelineButton), ...(pipelines === all ? [] : pipelineSearch(all)));
      host.classList.toggle("many", pipelines.length > 4);
    }
    pipelines.forEach((pipeline, index) => {
      const button = host.children[index];
      if (pipeline === shownPipeline() && button.getAttribute("aria-pressed") !== "true") requestAnimationFrame(() => host.scrollTo({ left: button.offsetLeft - 40 }));
      button.setAttribute("aria-pressed", pipeline === shownPipeline());
      button.title = `Up ${uptime(pipeline.uptimeMillis)}`;
      const [, , label] = button.children;
      const look = isLoading(pipeline) ? "starting" : isBroken(pipeline) && pipeline.state === "running" ? "failed" : pipeline.state;
      setText(label, pipeline.engine === "flink" ? `${stateWord(pipeline)} · Flink` : stateWord(pipeline));
      label.className = `state ${look}`;
      button.children[0].className = `dot ${look}`;
    });
  });
}

function pipelineSearch(pipelines) {
  const names = pipelines.map((pipeline) => pipeline.name);
  const onchange = ({ target }) => names.includes(target.value) && amend({ pipeline: target.value, table: null, order: null });
  return [
    input("pipeline", "", { type: "search", list: "pipeline-names", placeholder: `Find one of ${names.length} pipelines`, "aria-label": "Find a pipeline", onchange }),
    element("datalist", { id: "pipeline-names" }, ...names.map((value) => element("option", { value }))),
  ];
}

function pipelineButton(pipeline) {
  const button = element("button", { type: "button" }, element("span", { class: "dot", "aria-hidden": "true" }), element("span", { class: "pipeline-name" }, pipeline.name), element("span", { class: "state" }));
  button.addEventListener("click", () => amend({ pipeline: pipeline.name, table: null, order: null }));
  return button;
}

/** Says whether what is shown is live; while it is not, the numbers fade and a banner says what happens. */
function mountConnection() {
  const chip = document.getElementById("connection");
  const text = document.getElementById("connection-text");
  const banner = document.getElementById("banner");
  let everConnected = false;
  addView(() => {
    everConnected ||= state.connected;
    const problem = state.connected ? state.status?.logProblem : null;
    const lost = !state.connected;
    chip.className = `connection ${lost ? "lost" : problem ? "troubled" : "live"}`;
    setText(text, lost ? (everConnected ? "Reconnecting…" : "Connecting…") : problem ? "Log unreachable" : "Live");
    banner.hidden = !(problem || (lost && everConnected));
    setText(banner, problem ? `The Kafka log cannot be read: ${problem}` : "The connection to Millrace is lost. What you see is the last known state; the page reconnects by itself.");
    document.body.classList.toggle("stale", lost && everConnected);
  });
}
