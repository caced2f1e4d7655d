// A layered layout, left to right. dagre chooses the columns and the order in each; the columns are then packed to fit a window.

import "./lib/dagre.js";

/** The height of an edge that passes through a column. */
const LANE = 5;
// An edge of this weight stays as short as it can be, whatever that costs the others.
const RIGID = 10000;

export const edgeKey = (edge) => `${edge.from}\u2192${edge.to}`;

/**
 * @param edges without cycles; those with a larger weight are crossed less
 * @param box the width and height of every node, the gap between two columns, and the space between two nodes of a column
 * @param aligned "sources" puts all nodes without an input into the first column, and "sinks" all sinks into the last
 * @returns {{width, height, nodes: Map<id, {x, y, width, height}>, edges: [{key, edge, path, label: {x, y}}]}}
 */
export function layout(nodes, edges, box, aligned) {
  if (!nodes.length) return { width: 0, height: 0, nodes: new Map(), edges: [] };
  const known = new Set(nodes.map((node) => node.id));
  const real = edges.filter(({ from, to }) => known.has(from) && known.has(to) && from !== to);
  const { cells, chains } = ranked(nodes, real, box, aligned);
  const all = [...new Set([...cells.values(), ...chains.flat()])];
  const columns = [...new Set(all.map((cell) => cell.x))].sort((a, b) => a - b).map((x) => all.filter((cell) => cell.x === x).sort((a, b) => a.y - b.y));
  columns.forEach((column, index) => column.forEach((cell) => (cell.x = index * (box.width + box.gap))));
  const height = pack(columns);
  const drawn = real.map((edge, index) => ({ key: edgeKey(edge), edge, ...curve(chains[index], box) }));
  separate(drawn);
  const placed = new Map([...cells].map(([id, { x, y }]) => [id, { ...box, x, y: y - box.height / 2 }]));
  return { width: columns.length * (box.width + box.gap) - box.gap, height, nodes: placed, edges: drawn };
}

/** The center and height of each node, and for each edge those of its ends and of its lanes in between. */
function ranked(nodes, edges, box, aligned) {
  // dagre uses ids as keys of plain objects, and a table may be called "constructor".
  const keys = new Map(nodes.map((node, index) => [node.id, `n${index}`]));
  const graph = new dagre.graphlib.Graph().setGraph({ rankdir: "LR", nodesep: 0, edgesep: LANE, ranksep: box.gap }).setNode("anchor", { width: 1, height: 1 });
  for (const { id, kind } of nodes) {
    graph.setNode(keys.get(id), { width: box.width, height: box.height + box.space });
    if (aligned === "sources" && !edges.some((edge) => edge.to === id)) graph.setEdge("anchor", keys.get(id), { weight: RIGID });
    if (aligned === "sinks" && kind === "sink") graph.setEdge(keys.get(id), "anchor", { weight: RIGID });
  }
  edges.forEach(({ from, to, weight = 1 }) => graph.setEdge(keys.get(from), keys.get(to), { weight }));
  dagre.layout(graph);
  const cells = new Map([...keys].map(([id, key]) => [id, graph.node(key)]));
  const chains = edges.map(({ from, to }) => {
    // Between its ends, an edge has a point in each gap and in each column.
    const lanes = graph.edge(keys.get(from), keys.get(to)).points.slice(1, -1).filter((point, index) => index % 2);
    return [cells.get(from), ...lanes.map((point) => ({ ...point, height: LANE })), cells.get(to)];
  });
  return { cells, chains };
}

/** dagre buys straight edges with empty space. This shrinks the graph to the height of its fullest column, and returns that. */
function pack(columns) {
  const height = Math.max(...columns.map((column) => column.reduce((sum, cell) => sum + cell.height, 0)));
  const top = Math.min(...columns.flat().map((cell) => cell.y - cell.height / 2));
  const bottom = Math.max(...columns.flat().map((cell) => cell.y + cell.height / 2));
  for (const column of columns) {
    let [above, below] = [0, height];
    for (const cell of column) {
      cell.y = Math.max(((cell.y - top) * height) / (bottom - top), above + cell.height / 2);
      above = cell.y + cell.height / 2;
    }
    for (const cell of [...column].reverse()) {
      cell.y = Math.min(cell.y, below - cell.height / 2);
      below = cell.y - cell.height / 2;
    }
  }
  return height;
}

function curve(chain, box) {
  const path = chain.slice(1).map((to, index) => {
    const [from, middle] = [chain[index], to.x - box.gap / 2];
    return `${index ? "L" : "M"}${from.x + box.width} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${to.x} ${to.y}`;
  }).join("");
  const [before, last] = chain.slice(-2);
  return { path, label: { x: last.x - box.gap / 2, y: before.y + (last.y - before.y) * 0.6 } };
}

/** Labels in one gap keep a line's distance from each other. */
function separate(drawn) {
  const columns = new Map();
  drawn.forEach(({ label }) => columns.set(label.x, [...(columns.get(label.x) ?? []), label]));
  for (const labels of columns.values()) {
    labels.sort((a, b) => a.y - b.y);
    for (let i = 1; i < labels.length; i++) labels[i].y = Math.max(labels[i].y, labels[i - 1].y + 17);
  }
}
