// How each source, view, table and sink of the project is doing.

import { bytes, duration, rate, short } from "./format.js";
import { delaysOf, isBroken, stateWord, sum } from "./load.js";
import { plural } from "./widgets.js";

/** A report for each node, by id. */
export function reportsOf(project, status, loads) {
  const tables = new Map(status.tables.map((table) => [table.name, table]));
  const reports = new Map(project.nodes.map((node) => [node.id, node.kind === "view" ? viewReport(node)
    : report(node, node.pipelines.map((name) => loads.get(name)).filter(Boolean), node.kind === "table" ? tables.get(node.name) : null)]));
  markDownstream(reports);
  return reports;
}

const viewReport = (node) => ({ node, pipelines: [], writers: [], tone: "", health: "View, not stored", size: node.pipelines.length ? `Part of ${plural(node.pipelines.length, "pipeline")}` : "No pipeline uses it" });

/** What the status says about a node: a source is judged by the pipelines that read it, anything else by those that write it. */
function report(node, loads, table) {
  const pipelines = loads.map((load) => load.pipeline);
  const writers = node.kind === "source" ? [] : loads;
  const ends = (pipeline) => pipeline.nodes.filter((one) => one.kind === (node.kind === "source" ? "source" : "sink") && one.name === node.name);
  const steps = pipelines.map((pipeline) => ({ pipeline, nodes: upstream(pipeline, ends(pipeline)) }));
  const splits = steps.map(({ pipeline, nodes }) => pipeline.sources.filter((split) => !nodes.length || nodes.some((one) => one.id === split.node)));
  const lag = Math.max(0, ...splits.map((its) => sum(its.map((split) => split.lag ?? 0))));
  const latencies = pipelines.map((pipeline) => pipeline.latencyP99Millis).filter((millis) => millis !== null);
  const stateBytes = sum(steps.flatMap(({ nodes }) => nodes.map((one) => one.stateBytes)));
  const speed = Math.max(0, ...pipelines.map((pipeline) => sum(ends(pipeline).map((one) => one.rowsPerSecond))));
  const isComplete = pipelines.length > 0 && pipelines.every((pipeline, index) => pipeline.state === "finished" || (splits[index].length && splits[index].every((split) => split.activity === "ended")));
  const isKnown = !pipelines.length || splits.flat().some((split) => split.lag !== null);
  const progress = isComplete ? "Complete" : lag ? `${short(lag)} rows behind` : pipelines.some((pipeline) => pipeline.catchingUp) ? "Catching up" : isKnown ? "Up to date" : "Running";
  const freshness = progress + (node.kind !== "source" && !isComplete && latencies.length ? ` · p99 ${duration(Math.max(...latencies)).join(" ")}` : "");
  const size = [table ? plural(table.rows, "row") : node.connector, !table && steps.some(({ nodes }) => nodes.length) && `${rate(speed)}/s`, stateBytes && `${bytes(stateBytes)} of state`].filter(Boolean).join(" · ");
  return { node, pipelines, writers, table, stateBytes, freshness, size, ...health(node, pipelines, writers, table) };
}

/** A healthy pipeline is only as fresh as the tables that it reads, also through views. */
function markDownstream(reports) {
  const behind = new Map([...reports.values()].filter((its) => its.node.kind === "table" && its.isBehind).map((its) => [its.node.id, its.node.name]));
  for (const [id, cause] of behind) {
    for (const reader of reports.get(id).node.readers.map((other) => reports.get(other))) {
      if (reader.tone === "good") Object.assign(reader, { tone: "warn", isBehind: true, isWaiting: true, health: `Waits for ${cause}` });
      else if (reader.node.kind !== "view") continue;
      behind.set(reader.node.id, cause);
    }
  }
}

const capitalized = (text) => text[0].toUpperCase() + text.slice(1);

function delayText(load) {
  const [delay] = delaysOf(load);
  return delay ? `${load.isLoading ? "Loading · " : ""}${delay} behind` : capitalized(load.isBehind ? "behind" : stateWord(load.pipeline));
}

function health(node, pipelines, writers, table) {
  const worst = pipelines.find(isBroken);
  if (worst && node.kind === "source") return { tone: "warn", health: `Problem in ${worst.name}` };
  const late = writers.find((load) => load.pipeline.state === "running" && (load.isBehind || load.isLoading || load.pipeline.stale));
  if (worst) return { tone: "bad", isBehind: true, isOnlyLate: stateWord(worst) === "behind", health: worst.stalledSinceMillis ? "Stalled" : worst.stale ? (late ? delayText(late) : "Behind") : worst.state === "running" || worst.state === "finished" ? "Cannot use its input" : "Failed" };
  const idle = pipelines.find((pipeline) => pipeline.state !== "running" && pipeline.state !== "finished");
  if (idle) return { tone: "warn", isBehind: true, health: capitalized(idle.state) };
  if (late) return { tone: "warn", isBehind: true, health: delayText(late) };
  if (node.kind !== "source" && pipelines.some((pipeline) => pipeline.problem)) return { tone: "warn", health: "Runs an older version" };
  if (table && table.state !== "current") return { tone: "warn", isBehind: true, health: { paused: "Paused", pending: "Pending" }[table.state] ?? "Catching up" };
  return pipelines.length || table ? { tone: "good", health: "Healthy" } : { tone: "", health: "Not running" };
}

/** The CPU of the pipelines that write these nodes, each counted once; null if it is not measured. */
export function coresOf(reports) {
  const measured = [...new Set(reports.flatMap((its) => its.writers))].filter((load) => load.cores !== null);
  return measured.length ? sum(measured.map((load) => load.cores)) : null;
}

/** These nodes of a pipeline, and all that lead to them. */
function upstream(pipeline, ends) {
  const ids = new Set(ends.map((node) => node.id));
  for (const id of ids) pipeline.edges.filter((edge) => edge.to === id).forEach((edge) => ids.add(edge.from));
  return pipeline.nodes.filter((node) => ids.has(node.id));
}
