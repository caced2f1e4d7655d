// What each pipeline costs and how far it is behind, and the most likely reason why it is slow.

import { bytes, operatorName, rate, short, uptime } from "./format.js";
import { TOP } from "./outline.js";
import { plural } from "./widgets.js";

// A pipeline is behind if more rows wait than it reads in this time, and more than a small batch.
const BEHIND_SECONDS = 2;
const LEAST_LAG = 100;
const BUSY_CORES = 0.2;
const LEAST_FACTOR = 3;
// Pipelines cannot use all cores, since the broker and the served tables need some.
const SATURATED_SHARE = 0.6;
const STAGES = { reading: "reading and decoding its input", computing: "its operators", writing: "writing to its sinks", snapshots: "snapshots of its state" };

export const sum = (values) => values.reduce((total, value) => total + value, 0);
export const coresText = (cores) => (cores === null ? "–" : `${(100 * cores).toFixed(cores < 0.1 ? 1 : 0)} %`);
const largest = (items, size) => items.reduce((best, item) => (size(item) > size(best) ? item : best), items[0]);

/** The server calls a pipeline unhealthy until it has caught up for the first time, but nothing is wrong with it. */
export const isLoading = (pipeline) => pipeline.state === "starting"
  || (pipeline.state === "running" && pipeline.stale && pipeline.catchingUp && !pipeline.problem && (!pipeline.stalledSinceMillis || pipeline.waitsForPipeline));
export const isBroken = (pipeline) => !pipeline.healthy && !isLoading(pipeline);

/** A pipeline's state in a word or two. */
export function stateWord(pipeline) {
  if (pipeline.state !== "starting" && isLoading(pipeline)) return pipeline.waitsForPipeline ? "pending" : "loading";
  if (pipeline.stalledSinceMillis) return "stalled";
  return pipeline.stale ? "behind" : ["running", "finished"].includes(pipeline.state) && !pipeline.healthy ? "cannot use its input" : pipeline.state;
}

/** How far a pipeline is behind, such as ["1 min 3 s", "888K rows"]; empty unless it works through its input. */
export const delaysOf = ({ pipeline, ageSeconds, lag }) =>
  (["running", "loading", "behind"].includes(stateWord(pipeline)) ? [ageSeconds && uptime(1000 * ageSeconds), lag && `${short(lag)} rows`].filter(Boolean) : []);

/** By pipeline name: its figures, the tables that it writes, its folder, and why it needs attention, if it does. */
export function loadsOf(status, project) {
  const loads = new Map(status.pipelines.map((pipeline) => [pipeline.name, figures(pipeline)]));
  const writerOf = new Map([...loads.values()].flatMap((load) => load.pipeline.nodes.filter(({ kind }) => kind === "sink").map(({ name }) => [name, load])));
  for (const node of project?.nodes.filter(({ kind }) => kind === "table" || kind === "sink") ?? []) {
    for (const load of node.pipelines.map((name) => loads.get(name)).filter(Boolean)) {
      load.outputs.push(node);
      load.folder = load.outputs[0].folder;
      if (node.kind === "table") writerOf.set(node.name, load);
    }
  }
  for (const { kind, name, memoryBytes, diskBytes } of status.memory.owners) {
    const load = kind === "pipeline" ? loads.get(name) : writerOf.get(name);
    if (load) load.memoryBytes += memoryBytes;
    if (load && kind === "pipeline") load.spilledBytes += diskBytes;
  }
  const all = [...loads.values()];
  const busiest = sum(all.map((load) => load.cores ?? 0)) >= SATURATED_SHARE * status.processors ? largest(all, (load) => load.cores ?? 0) : null;
  for (const load of all) load.why = why(load, upstreamCause(load, loads, project), busiest);
  return loads;
}

function figures(pipeline) {
  const lags = pipeline.sources.map((split) => split.lag).filter((lag) => lag !== null);
  const lag = lags.length ? sum(lags) : null;
  return {
    pipeline,
    lag,
    isBehind: pipeline.state === "running" && lag > Math.max(LEAST_LAG, BEHIND_SECONDS * pipeline.rowsInPerSecond),
    ageSeconds: Math.floor(pipeline.inputAgeMillis / 1000),
    isBroken: isBroken(pipeline),
    isLoading: isLoading(pipeline),
    isWaiting: pipeline.waitsForPipeline,
    cores: pipeline.cpu ? sum(Object.keys(STAGES).map((stage) => pipeline.cpu[stage])) : null,
    memoryBytes: 0,
    spilledBytes: 0,
    outputs: [],
    folder: TOP,
  };
}

const holdsBack = (load) => load.isBroken || load.isBehind || load.pipeline.state === "stopped";

/** Of the pipelines whose tables it reads, directly or not, one that holds it back: a broken one, or else the farthest. */
function upstreamCause(load, loads, project) {
  const ids = new Set(load.outputs.flatMap((node) => node.inputs));
  const causes = [];
  for (const id of ids) {
    const node = project.byId.get(id);
    node.inputs.forEach((input) => ids.add(input));
    if (node.kind === "table") causes.push(...node.pipelines.map((name) => loads.get(name)).filter((other) => other && other !== load && holdsBack(other)));
  }
  return causes.findLast((other) => !other.isBehind) ?? causes.at(-1);
}

/** The first rule that applies, as {tone, text}; null if nothing stands out. */
function why(load, cause, busiest) {
  const { pipeline } = load;
  const warn = (text) => ({ tone: "warn", text });
  if (load.isBroken) return { tone: "bad", text: (pipeline.problem?.message ?? pipeline.note ?? "The reason is not known.").split("\n")[0] };
  if (load.isLoading) return warn(progress(pipeline) || (load.isBehind ? `Catching up on old events. ${bottleneck(load, busiest)}`.trim() : "It has no current result yet."));
  if (pipeline.state === "running") {
    if (cause && !(cause.isBehind && load.isBehind)) return warn(`Waits for ${cause.pipeline.name}, which ${cause.isBroken ? "has a problem" : cause.isBehind ? "is behind" : "is stopped"}.`);
    if (pipeline.note?.startsWith("Waiting for")) return warn(pipeline.note);
    if (load.isBehind) return warn(`${pipeline.catchingUp ? "Catching up on old events" : "Behind its input"}. ${bottleneck(load, busiest)}`.trim());
    if (load.cores >= BUSY_CORES) return { tone: "", text: `Keeps up. ${work(pipeline)}` };
  }
  return pipeline.deadLetters ? { tone: "", text: `${plural(pipeline.deadLetters, "row")} could not be processed.` } : null;
}

/** Without the age, which has a column of its own. */
const progress = ({ problem, note }) => (problem?.message ?? note ?? "").split("\n")[0].replace(/^Its results lack input [^.]*\. ?/, "");

function bottleneck(load, busiest) {
  if (load.cores === null) return "";
  if (load.spilledBytes) return `Its state does not fit in memory: ${bytes(load.spilledBytes)} is on disk.`;
  if (busiest && busiest !== load && load.cores < BUSY_CORES) return `Other pipelines use the CPU, above all ${busiest.pipeline.name}.`;
  return load.cores >= BUSY_CORES || busiest ? work(load.pipeline) : "It gets little CPU time, so it waits for a source, a sink or a busy machine.";
}

/** Operators are not timed one by one, so this names the one that handles the most rows, or the one that multiplies rows for it. */
function work({ cpu, nodes, edges }) {
  const stage = largest(Object.keys(STAGES), (name) => cpu[name]);
  const operators = stage === "computing" ? nodes.filter((node) => node.kind === "operator") : [];
  if (!operators.length) return `Most CPU time goes to ${STAGES[stage]}.`;
  const inflow = (node) => sum(edges.filter((edge) => edge.to === node.id).map((edge) => edge.rowsPerSecond));
  const factor = (node) => (inflow(node) ? node.rowsPerSecond / inflow(node) : 0);
  const top = largest(operators, (node) => inflow(node) + node.rowsPerSecond);
  const multiplier = largest(operators.filter((node) => factor(node) >= LEAST_FACTOR && node.rowsPerSecond >= inflow(top) / 2), factor);
  const finding = multiplier ? `emits ${short(factor(multiplier))} rows for each that it gets` : `gets ${rate(inflow(top))} rows/s`;
  return `Most CPU time goes to operators; “${operatorName((multiplier ?? top).title)}” ${finding}.`;
}
