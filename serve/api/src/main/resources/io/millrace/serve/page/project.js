// The project's sources, views, tables and sinks: their graph, how each is doing, and its SQL.

import { addView, changed, state } from "./store.js";
import { address, amend, amended, remember } from "./router.js";
import { changesCard } from "./changes.js";
import { quoted } from "./editor.js";
import { bytes, count, element, setText } from "./format.js";
import { reportsOf } from "./health.js";
import { coresText, loadsOf, sum } from "./load.js";
import { finder, followProject, folderTitle } from "./outline.js";
import { build, refresh } from "./projectgraph.js";
import { scopeOf } from "./scope.js";
import { card, empty, grid, head, pairs, pill, plural, redraw, trouble } from "./widgets.js";

const MOST_LISTED = 50;
const MOST_NAMED = 12;
const TONES = ["bad", "warn", "good", ""];
const COLUMNS = ["Name", "Kind", "Folder", "State", "Size"].map((name) => ({ name }));

export function openProject({ node: chosen, search, folder, lineage }, signal) {
  const choice = { search, folder, lineage };
  const failure = trouble();
  const [graph, list, note] = [element("div", { class: "graph", id: "project-graph" }), element("div", { id: "project-list" }), element("p", { class: "note" })];
  const details = element("section", { class: "card", id: "details", hidden: true });
  const title = head("Project", note, element("a", { class: "more", href: address({ view: "project" }), "data-focus": "whole" }, "Whole project"));
  let drawn = null;

  function choose(node) {
    if (node.kind === "folder") return amend({ folder: node.id });
    chosen = node.id;
    remember({ node: chosen });
    changed();
    requestAnimationFrame(() => details.scrollIntoView({ block: "nearest" }));
  }

  // Phones change their height while they scroll.
  addEventListener("resize", () => drawn && Math.abs(innerWidth - drawn.width) + Math.abs(innerHeight - drawn.height) > 150 && ((drawn = null), changed()), { signal });
  followProject(failure, signal);
  addView(({ status, project }) => {
    if (!status || !project) return;
    if (drawn?.project !== project || drawn.choice !== JSON.stringify(choice)) {
      const scope = scopeOf(project, choice);
      const shape = JSON.stringify([scope.graph?.nodes.map(({ id, kind }) => [id, kind]), scope.graph?.edges]);
      const picture = drawn?.shape === shape ? drawn.picture : scope.graph?.nodes.length ? build(scope.graph, choose, title.clientWidth) : null;
      if (picture !== drawn?.picture) graph.replaceChildren(...(picture ? [picture.root] : []));
      drawn = { project, choice: JSON.stringify(choice), scope, shape, picture, width: innerWidth, height: innerHeight };
      center(picture?.boxes.get(choice.lineage)?.root);
    }
    const { scope, picture } = drawn;
    const reports = reportsOf(project, status);
    scope.graph?.nodes.forEach((node) => refresh(picture.boxes.get(node.id), node.members ? folderReport(node, reports) : reports.get(node.id), node.id === chosen));
    redraw(list, ...(scope.list?.length ? listOf(scope.list, reports) : picture ? [] : [nothing(project)]));
    const troubled = [...reports.values()].filter((its) => its.tone === "bad").length;
    const origin = project.byId.get(choice.lineage);
    setText(title.firstChild, origin ? `Lineage of ${origin.name}` : "Project");
    title.lastChild.hidden = !origin && !choice.folder;
    setText(note, [troubled && `${troubled} with a problem`, scope.note ?? (picture && "Select a box for its SQL")].filter(Boolean).join(" · "));
    details.hidden = !reports.has(chosen);
    if (!details.hidden) redraw(details, ...describe(reports.get(chosen), project, loadsOf(status, project)));
  }, signal);
  const toolbar = element("div", { class: "toolbar" }, ...finder(choice, "A source, view, table or sink", signal, { lineage: null }));
  return [changesCard(() => state.project?.operator, signal), card(title, toolbar, failure.root, graph, list), details];
}

const nothing = (project) => (project.nodes.length ? empty("Nothing matches.") : empty("There is no project to show.", "millrace up shows the sources, views, tables and sinks of the SQL files in its folder here."));

/** Scrolls a tall graph, but not the page, to a box. */
function center(box) {
  const frame = box?.closest(".zoom-frame");
  if (frame) frame.scrollTop += box.getBoundingClientRect().top - frame.getBoundingClientRect().top - frame.clientHeight / 2;
}

const lineageOf = ({ id }) => amended({ node: id, lineage: id, search: null, folder: null });

function folderReport(node, reports) {
  const having = (tone) => node.members.filter((member) => reports.get(member.id).tone === tone).length;
  const tone = TONES.find(having);
  const kinds = ["source", "view", "table", "sink"].map((kind) => [kind, node.members.filter((member) => member.kind === kind).length]);
  const health = { bad: `${having("bad")} with a problem`, warn: `${having("warn")} with a warning`, good: "Healthy", "": "Nothing runs here" }[tone];
  return { node, tone, health, freshness: health, size: kinds.filter(([, number]) => number).map(([kind, number]) => plural(number, kind)).join(", ") };
}

function listOf(nodes, reports) {
  const sorted = nodes.map((node) => reports.get(node.id)).sort((one, other) => TONES.indexOf(one.tone) - TONES.indexOf(other.tone) || one.node.name.localeCompare(other.node.name));
  const rows = sorted.slice(0, MOST_LISTED).map(({ node, tone, health, freshness, size }) =>
    [element("a", { class: "row-link", href: lineageOf(node), "data-focus": node.id }, node.name), node.kind, folderTitle(node.folder), pill(tone === "good" ? freshness : health, tone), size]);
  return [grid("Sources, views, tables and sinks", COLUMNS, rows), nodes.length > MOST_LISTED ? element("p", { class: "card-foot count" }, `The first ${MOST_LISTED} of ${nodes.length}. Search to find the others.`) : null];
}

function describe({ node, pipelines, table, stateBytes, freshness, tone, health }, project, loads) {
  const names = (ids) => ids.slice(0, MOST_NAMED).map((id) => project.byId.get(id).name).join(", ") + (ids.length > MOST_NAMED ? ` and ${ids.length - MOST_NAMED} more` : "");
  const writers = node.kind === "source" ? [] : pipelines.map(({ name }) => loads.get(name));
  const facts = [
    ["Freshness", tone === "good" && freshness],
    ["Rows", table && `${count(table.rows)} (${bytes(table.bytes)})`],
    ["Operator state", stateBytes && bytes(stateBytes)],
    ["CPU", writers.some((load) => load.cores !== null) && coresText(sum(writers.map((load) => load.cores ?? 0)))],
    ["Connector", node.connector],
    ["Reads", names(node.inputs)],
    ["Read by", names(node.readers)],
  ];
  const link = (text, href) => element("a", { class: "more", href, "data-focus": text }, text);
  return [
    head(node.name, pill(node.kind), node.kind === "view" ? null : pill(health, tone), link("Lineage", lineageOf(node)), table ? link("Query", address({ view: "sql", sql: `SELECT * FROM ${quoted(node.name)} LIMIT 100` })) : null,
      ...pipelines.slice(0, 3).map(({ name }) => link(`Pipeline ${name}`, address({ pipeline: name, table: table?.name })))),
    ...writers.filter((load) => load.why && !load.isBroken).map((load) => element("p", { class: "notice" }, load.why.text)),
    ...pipelines.map((pipeline) => pipeline.problem?.message ?? (pipeline.healthy ? null : pipeline.note)).filter(Boolean).slice(0, 3).map((message) => element("div", { class: "trouble" }, element("pre", {}, message))),
    element("div", { class: "whole" }, pairs(facts.filter(([, fact]) => fact)),
      ...node.statements.flatMap(({ file, line, sql }) => [element("p", { class: "origin" }, `${file}:${line}`), element("pre", { class: "code" }, element("code", {}, sql))]),
      project.operator ? null : element("p", { class: "origin" }, "The SQL is shown to users with the role operate, and without logins on the server's own machine.")),
  ];
}
