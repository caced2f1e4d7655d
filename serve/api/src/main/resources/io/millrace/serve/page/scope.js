// Which part of the project its view shows: everything, groups, one group, a search, or the lineage of one node.

import { familiesOf, layersOf, OTHER } from "./families.js";
import { folderTitle, matches } from "./outline.js";

// More boxes than these cannot be read on one screen.
const MOST_BOXES = 40;
// Folders and schemas say little if there are fewer, or if one has a larger share of the project.
const FEWEST_PARTS = 3;
const LARGEST_SHARE = 0.75;
const LAST_LAYER = 3;

/** Each gives the group of a node. Selecting a group puts its "part" into the address, and several groups can have the same. */
const GROUPINGS = { folder: byFolder, schema: bySchema, lineage: byLineage };

/**
 * Returns {graph, list, title, note, by}: the nodes and edges to draw, the nodes to list instead or besides, what the viewer should know, and
 * how the nodes are grouped, if they are.
 */
export function scopeOf(project, choice) {
  const origin = project.byId.get(choice.lineage);
  if (origin) return { ...lineage(project, origin), title: `Lineage of ${origin.name}` };
  const found = project.nodes.filter((node) => matches(choice, node.folder, [node.name]) && (!choice.schema || schemaOf(node) === choice.schema));
  if (choice.search?.trim()) return { list: found };
  if (choice.family) return family(project, found, choice.family);
  const title = choice.schema && `Schema ${choice.schema}`;
  return { title, ...(found.length <= MOST_BOXES ? { graph: graphOf(project, found) } : grouped(project, found, choice)) };
}

function grouped(project, nodes, choice) {
  const groupings = Object.entries(GROUPINGS).map(([by, grouping]) => ({ by, groupOf: grouping(project, nodes, choice) }));
  const { by, groupOf } = groupings.find((one) => one.by === choice.by) ?? groupings.find((one) => isTelling(nodes, one.groupOf)) ?? groupings.at(-1);
  const graph = groupGraph(project, nodes, groupOf);
  const fits = graph.nodes.length <= MOST_BOXES;
  return { by, graph: fits ? graph : null, list: nodes, note: fits ? `${nodes.length} relations. Select a group, or a name for its lineage.` : `${graph.nodes.length} groups are too many to draw.` };
}

function isTelling(nodes, groupOf) {
  const parts = [...collect(nodes, (node) => JSON.stringify(groupOf(node).part)).values()];
  return parts.length >= FEWEST_PARTS && 2 * parts.length <= MOST_BOXES && parts.every((part) => part.length <= LARGEST_SHARE * nodes.length);
}

function collect(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    (groups.get(key) ?? groups.set(key, []).get(key)).push(item);
  }
  return groups;
}

/** One group for each folder directly below the chosen one. */
function byFolder(project, nodes, choice) {
  const depth = choice.folder ? choice.folder.split("/").length + 1 : 1;
  return (node) => {
    const folder = node.folder.split("/").slice(0, depth).join("/");
    return { part: { folder }, kind: "folder", name: () => folderTitle(folder) };
  };
}

/** The name of a file has a dot too. */
const schemaOf = (node) => (node.name.includes(".") && !node.id.startsWith("file ") ? node.name.split(".")[0] : "public");

/** The sources of a schema are a group of their own, or schemas that read each other's tables would form cycles. */
function bySchema() {
  return (node) => ({ part: { schema: schemaOf(node) }, layer: Math.min(1, node.inputs.length), kind: "group", name: (members) => `${schemaOf(node)}${node.inputs.length ? "" : " sources"} (${members.length})` });
}

/** One group for each layer of each family. */
function byLineage(project, nodes) {
  const [families, layers] = [familiesOf(nodes), layersOf(project, LAST_LAYER)];
  return (node) => {
    const [family, layer] = [families.get(node.id), layers.get(node.id)];
    const lead = (members) => members.find(({ id }) => id === family) ?? members[0];
    const name = (members) => (layer ? `${familyTitle(project, family)} (${members.length})` : `${lead(members).name} + ${members.length - 1}`);
    return { part: { family }, layer, kind: "group", name };
  };
}

const familyTitle = (project, id) => (id === OTHER ? "Other" : `Around ${project.byId.get(id)?.name ?? id}`);

function groupGraph(project, nodes, groupOf) {
  const groups = collect(nodes, (node) => JSON.stringify([groupOf(node).part, groupOf(node).layer]));
  const boxOf = new Map();
  const boxes = [...groups.keys()].sort().map((id) => {
    const members = groups.get(id);
    const { part, kind, name } = groupOf(members[0]);
    const box = members.length === 1 && kind === "group" ? members[0] : { id, kind, name: name(members), members, part };
    members.forEach((member) => boxOf.set(member.id, box.id));
    return box;
  });
  const links = project.edges.map(({ from, to }) => ({ from: boxOf.get(from), to: boxOf.get(to) })).filter(({ from, to }) => from && to);
  const bundles = [...collect(links, JSON.stringify).values()].map((same) => ({ ...same[0], weight: same.length }));
  return { nodes: boxes, edges: withoutCycles(bundles.sort((one, other) => other.weight - one.weight)) };
}

/** The members of a family, and what they read if there is room. */
function family(project, nodes, id) {
  const families = familiesOf(nodes);
  const members = nodes.filter((node) => families.get(node.id) === id);
  const withInputs = [...new Set([...members, ...members.flatMap((node) => node.inputs.map((input) => project.byId.get(input)))])];
  const drawn = [withInputs, members].find((some) => some.length <= MOST_BOXES);
  const title = familyTitle(project, id);
  return drawn ? { title, graph: graphOf(project, drawn) } : { title, list: members, note: `${members.length} relations are too many to draw. Select a name for its lineage.` };
}

function graphOf(project, nodes) {
  const ids = new Set(nodes.map((node) => node.id));
  return { nodes, edges: withoutCycles(project.edges.filter(({ from, to }) => ids.has(from) && ids.has(to))) };
}

/** Everything that the node is computed from, and everything that is computed from it. The nearest are drawn. */
function lineage(project, origin) {
  const distances = new Map();
  for (const direction of ["inputs", "readers"]) {
    const reached = new Map([[origin.id, 0]]);
    for (const [id, distance] of reached) project.byId.get(id)[direction].forEach((next) => reached.has(next) || reached.set(next, distance + 1));
    reached.forEach((distance, id) => distances.set(id, distance));
  }
  const nodes = [...distances].sort((one, other) => one[1] - other[1]).map(([id]) => project.byId.get(id));
  const graph = graphOf(project, nodes.slice(0, MOST_BOXES));
  return nodes.length > MOST_BOXES ? { graph, list: nodes, note: `The nearest ${MOST_BOXES} of ${nodes.length} are drawn.` } : { graph };
}

/** The layout runs from left to right, but groups can read from each other. */
function withoutCycles(edges) {
  const readers = new Map();
  return edges.filter(({ from, to }) => {
    const reached = new Set([to]);
    for (const id of reached) readers.get(id)?.forEach((next) => reached.add(next));
    if (!reached.has(from)) readers.set(from, [...(readers.get(from) ?? []), to]);
    return !reached.has(from);
  });
}
