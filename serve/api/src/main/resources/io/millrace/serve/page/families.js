// Divides a project by lineage, into families of relations that mostly read each other.

import { sum } from "./load.js";

const MOST_FAMILIES = 8;
/** What the largest families leave. */
export const OTHER = "(other)";

/** By the id of each of these nodes, that of its family's center: the member that is read most, and mostly within the family. */
export function familiesOf(nodes) {
  const families = new Map(nodes.map((node) => [node.id, OTHER]));
  const largest = communitiesOf(nodes).filter((members) => members.length > 1).sort((one, other) => other.length - one.length).slice(0, MOST_FAMILIES);
  for (const members of largest) {
    const ids = new Set(members.map((node) => node.id));
    const share = ({ readers }) => readers.filter((id) => ids.has(id)).length ** 2 / (readers.length || 1);
    const center = members.reduce((best, node) => (share(node) > share(best) ? node : best));
    ids.forEach((id) => families.set(id, center.id));
  }
  return families;
}

/**
 * Greedy modularity maximization (Clauset, Newman and Moore): merges the two communities whose edges most exceed what chance would give them, while
 * any do. So a table that is joined everywhere, such as the users, does not pull everything together.
 */
function communitiesOf(nodes) {
  const byId = new Map(nodes.map((node) => [node.id, { members: [node], links: new Map(), degree: 0 }]));
  const link = (one, other, edges) => [[one, other], [other, one]].forEach(([from, to]) => from.links.set(to, (from.links.get(to) ?? 0) + edges));
  nodes.forEach((node) => node.inputs.filter((id) => id !== node.id && byId.has(id)).forEach((id) => link(byId.get(id), byId.get(node.id), 1)));
  const communities = new Set(byId.values());
  communities.forEach((one) => (one.degree = sum([...one.links.values()])));
  const allDegrees = sum([...communities].map((one) => one.degree));
  for (;;) {
    let best = { gain: 0 };
    for (const one of communities) {
      for (const [other, edges] of one.links) {
        const gain = edges - (one.degree * other.degree) / allDegrees;
        if (gain > best.gain) best = { one, other, gain };
      }
    }
    if (!best.gain) return [...communities].map((one) => one.members);
    const { one, other } = best;
    for (const [next, edges] of other.links) {
      next.links.delete(other);
      if (next !== one) link(one, next, edges);
    }
    one.members.push(...other.members);
    one.degree += other.degree;
    communities.delete(other);
  }
}

/** By the id of each node, the length of the longest path that leads to it, up to a limit. */
export function layersOf(project, last) {
  const layers = new Map(project.nodes.map((node) => [node.id, 0]));
  for (let layer = 1; layer <= last; layer++) {
    project.edges.filter(({ from }) => layers.get(from) === layer - 1).forEach(({ to }) => layers.set(to, layer));
  }
  return layers;
}
