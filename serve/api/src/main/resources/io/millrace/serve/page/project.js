// The project's sources, views, tables and sinks: their graph, how each is doing, and its SQL.

import { addView, changed, state } from "./store.js";
import { address, amend, amended, remember } from "./router.js";
import { changesCard } from "./changes.js";
import { quoted } from "./editor.js";
import { bytes, count, element, setText } from "./format.js";
import { coresOf, reportsOf } from "./health.js";
import { coresText, isBroken, loadsOf } from "./load.js";
import { finder, followProject, folderTitle } from "./outline.js";
import { build, refresh } from "./projectgraph.js";
import { scopeOf } from "./scope.js";
import { card, empty, field, grid, head, pairs, pill, plural, redraw, select, trouble } from "./widgets.js";

const MOST_LISTED = 50;
const MOST_NAMED = 12;
const TONES = ["bad", "warn", "good", ""];
const COLUMNS = ["Name", "Kind", "Folder", "State", "CPU", "Size"].map((name) => ({ name, number: name === "CPU" }));
const GROUPINGS = [["lineage", "Lineage"], ["schema", "Schema"], ["folder", "Folder"]];
const WHOLE = { lineage: null, schema: null, family: null };

export function openProject({ node: chosen, search, folder, lineage, schema, family, by }, signal) {
  const choice = { search, folder, lineage, schema, family, by };
  const failure = trouble();
  const [graph, list, note] = [element("div", { class: "graph", id: "project-graph" }), element("div", { id: "project-list" }), element("p", { class: "note" })];
  const details = element("section", { class: "card", id: "details", hidden: true });
  const title = head("Project", note, element("a", { class: "more", href: address({ view: "project" }), "data-focus": "whole" }, "Whole project"));
  const grouping = field("Group by", select("by", GROUPINGS, by, { onchange: ({ target }) => amend({ by: target.value }) }));
  grouping.hidden = true;
  let drawn = null;

  function choose(node) {
    if (node.members) return amend({ ...node.part, by: null });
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
      const shape = JSON.stringify([scope.graph?.nodes.map(({ id, kind, name }) => [id, kind, name]), scope.graph?.edges]);
      const picture = drawn?.shape === shape ? drawn.picture : scope.graph?.nodes.length ? build(scope.graph, choose, title.clientWidth) : null;
      if (picture !== drawn?.picture) graph.replaceChildren(...(picture ? [picture.root] : []));
      drawn = { project, choice: JSON.stringify(choice), scope, shape, picture, width: innerWidth, height: innerHeight };
      grouping.hidden = !scope.by;
      grouping.lastChild.value = scope.by;
      center(picture?.boxes.get(choice.lineage)?.root);
    }
    const { scope, picture } = drawn;
    const reports = reportsOf(project, status, loadsOf(status, project));
    for (const node of scope.graph?.nodes ?? []) {
      const members = (node.members ?? [node]).map(({ id }) => reports.get(id));
      refresh(picture.boxes.get(node.id), node.members ? groupReport(node, members) : members[0], coresOf(members), node.id === chosen);
    }
    redraw(list, ...(scope.list?.length ? listOf(scope.list, reports) : picture ? [] : [nothing(project)]));
    const troubled = [...reports.values()].filter((its) => its.tone === "bad").length;
    setText(title.firstChild, scope.title || "Project");
    title.lastChild.hidden = !scope.title && !choice.folder;
    setText(note, [troubled && `${troubled} with a problem`, scope.note ?? (picture && "Select a box for its SQL")].filter(Boolean).join(" · "));
    details.hidden = !reports.has(chosen);
    if (!details.hidden) redraw(details, ...describe(reports.get(chosen), project));
  }, signal);
  const toolbar = element("div", { class: "toolbar" }, ...finder(choice, "A source, view, table or sink", signal, WHOLE), grouping);
  return [changesCard(() => state.project?.operator, signal), card(title, toolbar, failure.root, graph, list), details];
}

const nothing = (project) => (project.nodes.length ? empty("Nothing matches.") : empty("There is no project to show.", "millrace up shows the sources, views, tables and sinks of the SQL files in its folder here."));

/** Scrolls a tall graph, but not the page, to a box. */
function center(box) {
  const frame = box?.closest(".zoom-frame");
  if (frame) frame.scrollTop += box.getBoundingClientRect().top - frame.getBoundingClientRect().top - frame.clientHeight / 2;
}

const lineageOf = ({ id }) => amended({ ...WHOLE, node: id, lineage: id, search: null, folder: null });

function groupReport(node, members) {
  const having = (tone) => members.filter((its) => its.tone === tone).length;
  const behind = members.filter((its) => its.isBehind).length;
  const broken = members.filter((its) => its.tone === "bad" && !its.isOnlyLate).length;
  const tone = TONES.find(having);
  const kinds = ["source", "view", "table", "sink"].map((kind) => [kind, node.members.filter((member) => member.kind === kind).length]);
  const health = { bad: broken ? `${broken} with a problem` : `${behind} behind`, warn: behind ? `${behind} behind` : `${having("warn")} with a warning`, good: "Healthy", "": "Nothing runs here" }[tone];
  return { node, tone, health, freshness: health, size: kinds.filter(([, number]) => number).map(([kind, number]) => plural(number, kind)).join(", ") };
}

function listOf(nodes, reports) {
  const age = ({ tone, isWaiting, writers }) => (tone === "good" || isWaiting ? -1 : Math.max(0, ...writers.map((load) => load.ageSeconds)));
  const sorted = nodes.map((node) => reports.get(node.id)).sort((one, other) => TONES.indexOf(one.tone) - TONES.indexOf(other.tone) || age(other) - age(one) || one.node.name.localeCompare(other.node.name));
  const rows = sorted.slice(0, MOST_LISTED).map(({ node, tone, health, freshness, size }, index) =>
    [element("a", { class: "row-link", href: lineageOf(node), "data-focus": node.id }, node.name), node.kind, folderTitle(node.folder), pill(tone === "good" ? freshness : health, tone), coresText(coresOf([sorted[index]])), size]);
  return [grid("Sources, views, tables and sinks", COLUMNS, rows), nodes.length > MOST_LISTED ? element("p", { class: "card-foot count" }, `The first ${MOST_LISTED} of ${nodes.length}. Search to find the others.`) : null];
}

function describe(report, project) {
  const { node, pipelines, writers, table, stateBytes, freshness, tone, health } = report;
  const names = (ids) => ids.slice(0, MOST_NAMED).map((id) => project.byId.get(id).name).join(", ") + (ids.length > MOST_NAMED ? ` and ${ids.length - MOST_NAMED} more` : "");
  const cores = coresOf([report]);
  const facts = [
    ["Freshness", tone === "good" && freshness],
    ["Rows", table && `${count(table.rows)} (${bytes(table.bytes)})`],
    ["Operator state", stateBytes && bytes(stateBytes)],
    ["CPU", cores !== null && coresText(cores)],
    ["Connector", node.connector],
    ["Reads", names(node.inputs)],
    ["Read by", names(node.readers)],
  ];
  const link = (text, href) => element("a", { class: "more", href, "data-focus": text }, text);
  return [
    head(node.name, pill(node.kind), node.kind === "view" ? null : pill(health, tone), link("Lineage", lineageOf(node)), table ? link("Query", address({ view: "sql", sql: `SELECT * FROM ${quoted(node.name)} LIMIT 100` })) : null,
      ...pipelines.slice(0, 3).map(({ name }) => link(`Pipeline ${name}`, address({ pipeline: name, table: table?.name })))),
    ...writers.filter((load) => load.why && !load.isBroken).map((load) => element("p", { class: "notice" }, load.why.text)),
    ...pipelines.map((pipeline) => pipeline.problem?.message ?? (isBroken(pipeline) ? pipeline.note : null)).filter(Boolean).slice(0, 3).map((message) => element("div", { class: "trouble" }, element("pre", {}, message))),
    element("div", { class: "whole" }, pairs(facts.filter(([, fact]) => fact)),
      ...node.statements.flatMap(({ file, line, sql }) => [element("p", { class: "origin" }, `${file}:${line}`), element("pre", { class: "code" }, element("code", {}, sql))]),
      project.operator ? null : element("p", { class: "origin" }, "The SQL is shown to users with the role operate, and without logins on the server's own machine.")),
  ];
}
