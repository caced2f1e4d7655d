// What is wrong, on top of everything else: pipelines that do not run as they should, and tables that wait for the disk.

import { addOverview, shownPipeline, state } from "./store.js";
import { amend } from "./router.js";
import { diskProblems } from "./disk.js";
import { isBroken } from "./load.js";
import { clock, element, setText } from "./format.js";

const MOST_LISTED = 4;
const WORDS = { waiting: "has failed", failed: "has failed", starting: "has not started yet", running: "runs an older version", stopped: "is stopped", finished: "has finished" };

export function mountProblems() {
  const host = document.getElementById("problems");
  const list = element("ol", { class: "feed" });
  const more = element("p", { class: "card-foot" }, element("a", { class: "more", href: "#view=pipelines" }));
  host.append(list, more);
  let drawn = "";
  let entries = [];
  addOverview(() => {
    if (!state.status) return;
    const all = find(state.status);
    const isShown = (problem) => problem.pipeline === null || problem.pipeline === shownPipeline()?.name;
    const problems = all.length > MOST_LISTED ? all.sort((one, other) => isShown(other) - isShown(one) || one.isMild - other.isMild).slice(0, MOST_LISTED) : all;
    more.hidden = problems.length === all.length;
    setText(more.firstChild, `${all.length - problems.length} more in the list of pipelines`);
    const shape = JSON.stringify(problems.map(({ retryAt, ...rest }) => rest));
    if (shape !== drawn) {
      drawn = shape;
      entries = problems.map(entry);
      list.replaceChildren(...entries.map((one) => one.root));
      host.hidden = problems.length === 0;
    }
    problems.forEach((problem, index) => setText(entries[index].next, next(problem)));
  });
}

function find(status) {
  const pipelines = status.pipelines
    .filter((pipeline) => pipeline.problem || isBroken(pipeline))
    .map((pipeline) => ({
      pipeline: pipeline.name,
      title: `${pipeline.name} ${word(pipeline)}`,
      message: pipeline.problem?.message ?? pipeline.note ?? "The reason is not known.",
      hint: pipeline.problem?.hint ?? null,
      since: pipeline.problem?.sinceMillis ?? pipeline.stalledSinceMillis ?? null,
      retryAt: pipeline.state === "waiting" ? pipeline.problem?.retryAtMillis : null,
      isStale: pipeline.stale && !pipeline.problem,
      isMild: pipeline.healthy || pipeline.state === "starting",
    }));
  const tables = status.tables
    .filter((table) => table.state === "paused")
    .slice(0, 1)
    .map((table) => ({ pipeline: null, title: "Served tables are paused", message: table.message, hint: null, since: null, retryAt: null, isMild: false }));
  return pipelines.concat(status.pipelines.filter((pipeline) => pipeline.next).map(coming), tables, diskProblems(status.disk));
}

/** A version that takes over when it has caught up. */
function coming({ name, next }) {
  const share = next.rowsLeft === null || next.rowsIn + next.rowsLeft === 0 ? null : Math.floor((100 * next.rowsIn) / (next.rowsIn + next.rowsLeft));
  return {
    pipeline: name,
    title: next.problem ? `The new version of ${name} does not run` : `A new version of ${name} is catching up`,
    message: next.problem?.message ?? `It has read ${share === null ? `${next.rowsIn} rows` : `${share} % of its input`}, and takes over when it has caught up.`,
    hint: next.problem?.hint ?? null,
    since: next.sinceMillis,
    retryAt: next.problem?.retryAtMillis ?? null,
    isMild: true,
  };
}

function word(pipeline) {
  if (pipeline.stalledSinceMillis) return "is stalled";
  if (pipeline.stale) return "is behind its input";
  const isUp = pipeline.state === "running" || pipeline.state === "finished";
  return isUp && !pipeline.healthy ? "cannot use its input" : (WORDS[pipeline.state] ?? `is ${pipeline.state}`);
}

function entry(problem) {
  const next = element("span", { class: "next" });
  const choose = problem.pipeline === null ? null : element("button", { type: "button", class: "copy" }, "Show");
  choose?.addEventListener("click", () => amend({ pipeline: problem.pipeline, table: null, order: null }));
  const root = element("li", { class: problem.isMild ? "mild" : null },
    element("div", { class: "feed-head" }, element("strong", {}, problem.title), choose),
    element("pre", { class: "reason" }, problem.message),
    problem.hint ? element("p", { class: "hint" }, problem.hint) : null,
    element("p", { class: "origin" }, problem.since ? `Since ${clock(problem.since)}. ` : null, next));
  return { root, next };
}

/** The clocks of server and reader may differ, so the time left is counted from the server's. */
function next(problem) {
  if (!problem.retryAt) return problem.pipeline && !problem.isMild && !problem.isStale ? "It starts again when its file is saved, or with: millrace restart " + problem.pipeline : "";
  const seconds = Math.ceil((problem.retryAt - state.status.atMillis) / 1000);
  return seconds > 0 ? `Next attempt in ${seconds} s.` : "Retrying now.";
}
