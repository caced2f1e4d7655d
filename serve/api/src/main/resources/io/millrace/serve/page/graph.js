// The pipeline's graph. The layout is made once per shape; each second only numbers and widths change.

import { addOverview, shownPipeline } from "./store.js";
import { bytes, command, count, duration, element, operatorName, rate, setText, short, svg, uptime } from "./format.js";
import { edgeKey, layout } from "./layout.js";
import { grid, redraw } from "./widgets.js";
import { zoomable } from "./zoom.js";

const MARGIN = 14;
const BOX = { width: 186, height: 52, gap: 72, space: 18 };
// For long pipelines, whose labels would otherwise shrink too much to fit the window: the name takes two lines.
const NARROW_BOX = { width: 138, height: 62, gap: 42, space: 18, isNarrow: true };
const WIDEST = 1500;

const nameOf = (node) => (node.kind === "source" || node.kind === "sink" ? node.name : operatorName(node.title));
export const ICONS = { source: "M-4 -4h8v8h-8z", view: "M-5 0q5 -6 10 0q-5 6 -10 0z", group: "M-5 -2h7v7h-7zM-2 -2v-3h7v7h-3", folder: "M-5 -4h4l1 2h5v6h-10z", operator: "M0 -5L5 0L0 5L-5 0z", sink: "M-5 0h10M1 -4l4 4l-4 4", table: "M-5 -4h10M-5 0h10M-5 4h10" };
const KIND_WORDS = { source: "source", operator: "operator", sink: "sink" };
const COLUMNS = [{ name: "Operator" }, { name: "Place in the SQL" }, ...["CPU time", "Rows in", "Rows out"].map((name) => ({ name, number: true }))];
const cpuOf = (node) => duration(1000 * node.cpuSeconds).join(" ");

export function mountGraph() {
  const host = document.getElementById("graph");
  const note = document.getElementById("graph-note");
  let drawn = null;
  addOverview((state) => {
    if (!state.status) return;
    const pipeline = shownPipeline();
    listOperators(pipeline?.nodes.filter((node) => typeof node.cpuSeconds === "number") ?? []);
    if (!pipeline) {
      if (drawn !== "empty") host.replaceChildren(empty());
      drawn = "empty";
      setText(note, "");
      return;
    }
    const shape = JSON.stringify([pipeline.name, pipeline.nodes.map((node) => [node.id, node.name, node.kind, node.native]), pipeline.edges.map(edgeKey)]);
    if (drawn?.shape !== shape) {
      drawn = build(pipeline, shape);
      host.replaceChildren(drawn.root);
    }
    refresh(drawn, pipeline);
    setText(note, pipeline.note ?? [`${pipeline.nodes.length} nodes`, `up ${uptime(pipeline.uptimeMillis)}`, ...lasting(pipeline, state.status.atMillis)].join(" · "));
  });
}

function listOperators(nodes) {
  const host = document.getElementById("operators");
  host.hidden = !nodes.length;
  const rows = [...nodes].sort((one, other) => other.cpuSeconds - one.cpuSeconds).map((node) => [nameOf(node), node.place ?? KIND_WORDS[node.kind], cpuOf(node), count(node.rowsIn), count(node.rowsOut)]);
  redraw(host.lastChild, grid("Operators", COLUMNS, rows));
}

/** What there is to go on from after a restart, and how often that was needed. */
function lasting(pipeline, nowMillis) {
  const parts = [];
  if (pipeline.snapshot) {
    const took = pipeline.snapshot.tookMillis === null ? "" : ` in ${duration(pipeline.snapshot.tookMillis).join(" ")}`;
    parts.push(`${bytes(pipeline.snapshot.bytes)} of state saved ${uptime(Math.max(0, nowMillis - pipeline.snapshot.atMillis))} ago${took}`);
  }
  if (pipeline.restarts) parts.push(`restarted ${pipeline.restarts === 1 ? "once" : `${pipeline.restarts} times`}`);
  return parts;
}

function empty() {
  return element("div", { class: "empty" },
    element("p", { class: "lead" }, "No pipeline is running."),
    element("p", {}, "Write SQL that reads a topic and fills a table, then run it:"),
    command("./millrace run pipeline.sql"));
}

function build(pipeline, shape) {
  const wide = layout(pipeline.nodes, pipeline.edges, BOX, "sinks");
  const plan = wide.width > WIDEST ? layout(pipeline.nodes, pipeline.edges, NARROW_BOX, "sinks") : wide;
  const width = plan.width + 2 * MARGIN;
  const height = plan.height + 2 * MARGIN;
  const root = svg("svg", { viewBox: `0 0 ${width} ${height}`, width, height, role: "list", "aria-label": `Graph of pipeline ${pipeline.name}` });
  const world = svg("g", { transform: `translate(${MARGIN} ${MARGIN})` });
  const edges = new Map();
  const labels = svg("g", { "aria-hidden": "true" });
  for (const { key, path, label } of plan.edges) {
    const line = svg("path", { class: "edge", d: path });
    const flow = svg("path", { class: "edge-flow", d: path });
    const text = svg("text", { class: "edge-label", x: label.x, y: label.y + 4, "text-anchor": "middle" });
    world.append(line, flow);
    labels.append(text);
    edges.set(key, { line, flow, text });
  }
  const nodes = new Map();
  for (const node of pipeline.nodes) {
    const box = nodeBox(node, plan.nodes.get(node.id));
    world.append(box.root);
    nodes.set(node.id, box);
  }
  world.append(labels);
  root.append(world);
  return { shape, root: zoomable(root), nodes, edges };
}

function nodeBox(node, at) {
  const icon = svg("path", { class: "icon", d: ICONS[node.kind], transform: at.isNarrow ? "translate(13 18)" : "translate(17 18)" });
  const name = at.isNarrow
    ? svg("text", { class: "node-name" }, ...twoLines(nameOf(node)).map((line, index) => svg("tspan", { x: index ? 8 : 23, y: 22 + 16 * index }, line)))
    : svg("text", { class: "node-name", x: 30, y: 22 }, cut(nameOf(node), 23));
  const detail = svg("text", { class: "node-detail", x: at.isNarrow ? 8 : 12, y: at.height - (at.isNarrow ? 8 : 10) });
  const lateText = svg("text", { x: 0, y: 3.5, "text-anchor": "middle" });
  const late = svg("g", { class: "late", transform: `translate(${at.width - 8} -1)` }, svg("rect", { height: 16, y: -8.5, rx: 8 }), lateText);
  const title = svg("title");
  const root = svg("g", { class: `node ${node.kind}`, role: "listitem", tabindex: "0", transform: `translate(${at.x} ${at.y})` },
    title, svg("rect", { class: "box", width: at.width, height: at.height, rx: 9 }), icon, name, detail, late);
  return { root, detail, late, lateText, title };
}

function refresh(drawn, pipeline) {
  for (const node of pipeline.nodes) {
    const box = drawn.nodes.get(node.id);
    const held = node.stateRows ? ` · ${short(node.stateRows)} held` : "";
    setText(box.detail, `${rate(node.rowsPerSecond)}/s${held}`);
    box.late.style.display = node.lateRows ? "" : "none";
    if (node.lateRows) {
      const text = `${short(node.lateRows)} late`;
      setText(box.lateText, text);
      const width = Math.round(text.length * 5.5) + 13;
      box.lateText.setAttribute("x", -width / 2);
      box.late.firstChild.setAttribute("width", width);
      box.late.firstChild.setAttribute("x", -width);
    }
    const words = `${nameOf(node)}: ${KIND_WORDS[node.kind]}, ${count(node.rowsIn)} rows in, ${count(node.rowsOut)} out, ${count(node.lateRows)} late, ${count(node.stateRows)} rows of state (${bytes(node.stateBytes)})${typeof node.cpuSeconds === "number" ? `, ${cpuOf(node)} of CPU time` : ""}${node.place ? `, at ${node.place}` : ""}`;
    setText(box.title, words);
    box.root.setAttribute("aria-label", words);
  }
  for (const edge of pipeline.edges) {
    const parts = drawn.edges.get(edgeKey(edge));
    if (!parts) continue;
    const width = 1.25 + Math.min(3.5, Math.log10(1 + edge.rowsPerSecond) * 0.8);
    parts.line.style.strokeWidth = width;
    parts.flow.style.strokeWidth = width;
    parts.flow.style.display = edge.rowsPerSecond > 0 ? "" : "none";
    setText(parts.text, `${rate(edge.rowsPerSecond)}/s`);
    parts.text.classList.toggle("idle", edge.rowsPerSecond === 0);
  }
}

/** Breaks after a space or an underscore if it can. */
function twoLines(text) {
  const first = text.length <= 15 ? text : (/^.{1,15} |^.{1,14}_/.exec(text)?.[0] ?? text.slice(0, 15));
  return [first, cut(text.slice(first.length), 17)];
}

export const cut = (text, most) => (text.length > most ? `${text.slice(0, most - 1)}…` : text);
