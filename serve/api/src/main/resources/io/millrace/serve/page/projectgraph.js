// Draws a part of the project as boxes and edges.

import { cut, ICONS } from "./graph.js";
import { layout } from "./layout.js";
import { coresText } from "./load.js";
import { setText, svg } from "./format.js";
import { frameHeight, zoomable } from "./zoom.js";

// A graph that would have to shrink gets boxes with fewer details instead, so that its names stay readable.
const BOXES = [
  { width: 236, height: 74, gap: 60, space: 16, name: 22, details: [43, 61] },
  { width: 204, height: 44, gap: 56, space: 8, name: 18, details: [35] },
  { width: 190, height: 26, gap: 40, space: 5, name: 17, details: [] },
];
const SMALLEST_SCALE = 0.88;
const MARGIN = 8;
const LEAST_SHOWN_CORES = 0.05;

function fitting(nodes, edges, room) {
  for (const box of BOXES) {
    const plan = layout(nodes, edges, box, "sources");
    if (box === BOXES.at(-1) || Math.min(room / plan.width, frameHeight() / plan.height) >= SMALLEST_SCALE) return { box, plan };
  }
}

/** Names often differ only at their end. */
const shortened = (name, most) => (name.length > most ? cut(name, most - 10) + name.slice(-10) : name);

/**
 * @param choose gets the node that the viewer selects
 * @param room the available width
 */
export function build({ nodes, edges }, choose, room) {
  const boxes = new Map();
  const { box, plan } = fitting(nodes, edges, room);
  const [width, height] = [plan.width + 2 * MARGIN, plan.height + 2 * MARGIN];
  const lines = plan.edges.map(({ edge, path }) => ({ ...edge, root: svg("path", { class: "edge link", d: path }) }));
  // An edge between groups is wider if it stands for more edges.
  lines.forEach(({ root, weight }) => weight && root.style.setProperty("--width", `${Math.min(6, 0.8 + Math.log2(weight))}px`));
  const highlight = (id) => lines.forEach(({ from, to, root }) => root.classList.toggle("near", from === id || to === id));
  for (const node of nodes) {
    const at = plan.nodes.get(node.id);
    const [title, details] = [svg("title"), box.details.map((y) => svg("text", { class: "node-detail", x: 12, y }))];
    const light = svg("circle", { cx: box.width - 13, cy: box.name - 4, r: 4.5 });
    const cost = svg("g", { class: "cost", transform: `translate(${box.width - 88} -5)` }, svg("rect", { width: 66, height: 14, rx: 7 }), svg("text", { x: 33, y: 10.5, "text-anchor": "middle" }));
    const root = svg("g", { class: `node ${node.kind}${node.members?.every(({ kind }) => kind === "source") ? " source" : ""}`, role: "button", tabindex: "0", transform: `translate(${at.x} ${at.y})` },
      title, svg("rect", { class: "box", width: box.width, height: box.height, rx: 8 }), svg("path", { class: "icon", d: ICONS[node.kind], transform: `translate(17 ${box.name - 4})` }),
      svg("text", { class: "node-name", x: 30, y: box.name }, shortened(node.name, Math.floor((box.width - 48) / 7))), light, ...details, cost);
    root.addEventListener("click", () => choose(node));
    root.addEventListener("keydown", (event) => (event.key === "Enter" || event.key === " ") && (event.preventDefault(), choose(node)));
    for (const type of ["pointerenter", "focus"]) root.addEventListener(type, () => highlight(node.id));
    for (const type of ["pointerleave", "blur"]) root.addEventListener(type, () => highlight(null));
    boxes.set(node.id, { root, title, light, details, cost, letters: Math.floor(box.width / 6.5) });
  }
  const world = svg("g", { transform: `translate(${MARGIN} ${MARGIN})` }, ...[...lines, ...boxes.values()].map((part) => part.root));
  return { boxes, root: zoomable(svg("svg", { viewBox: `0 0 ${width} ${height}`, width, height, role: "group", "aria-label": "Graph of the project" }, world)) };
}

export function refresh(box, { node, tone, health, freshness, size }, cores, isChosen) {
  const facts = [tone === "good" ? freshness : health, size];
  box.details.forEach((detail, index) => setText(detail, cut(facts[index], box.letters)));
  setText(box.title, `${node.name}: ${node.kind}. ${[...facts, ...(cores === null ? [] : [`${coresText(cores)} CPU`])].join(". ")}`);
  setText(box.cost.lastChild, cores >= LEAST_SHOWN_CORES ? `${Math.round(100 * cores)} % CPU` : "");
  box.cost.style.display = cores >= LEAST_SHOWN_CORES ? "" : "none";
  box.light.setAttribute("class", `light ${tone}`);
  box.root.dataset.tone = tone;
  box.root.setAttribute("aria-pressed", isChosen);
}
