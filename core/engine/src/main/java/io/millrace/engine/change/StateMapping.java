package io.millrace.engine.change;

import io.millrace.engine.graph.Fingerprint;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.run.StateParts;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.spec.AggregateCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which node of a new version takes the state of which node of the old one. An <em>exact</em> match has the state that the new SQL would
 * have computed. A loose match has state that fits the node, but was computed with other filters or fewer aggregate calls.
 */
public final class StateMapping {
    private final GraphVersion from;
    private final GraphVersion to;

    /** By node of the new version. No old node occurs twice. */
    private final SortedMap<Integer, Match> matches = new TreeMap<>();

    /** @param calls for each aggregate call, the old one whose accumulators it takes; -1 if it starts empty */
    record Match(int node, boolean isExact, List<Integer> calls) {}

    public StateMapping(GraphVersion from, GraphVersion to) {
        this.from = from;
        this.to = to;
        // Operators with instances for splits follow their sources, and an exact match must not lose its partner to a
        // loose one.
        for (boolean areSources : new boolean[] {true, false}) {
            for (boolean isExact : new boolean[] {true, false}) {
                newNodes()
                        .filter(node -> to.isSource(node) == areSources && !matches.containsKey(node))
                        .forEach(node -> find(node, isExact).ifPresent(match -> matches.put(node, match)));
            }
        }
    }

    private StateMapping(StateMapping whole, IntPredicate isKept) {
        this.from = whole.from;
        this.to = whole.to;
        matches.putAll(whole.matches);
        matches.keySet().removeIf(node -> !isKept.test(node));
    }

    /** The same if the rows that these tables have are given their new column names. Each must {@linkplain #hasSameRows keep its rows}. */
    public StateMapping withRewritten(Set<String> tables) {
        StateMapping copy = new StateMapping(this, node -> true);
        for (String table : tables) {
            int sink = to.graph().sinksOf(table).get(0).index();
            copy.matches.put(sink, new Match(from.graph().sinksOf(table).get(0).index(), true, List.of()));
        }
        return copy;
    }

    /** The same for the state in a folder. If that has {@linkplain TableCopies copies} of tables that the old version shares, none of it is taken. */
    public StateMapping forStateIn(Path folder) {
        return TableCopies.areIn(folder, from.graph())
                ? only(node -> !to.isSource(node) && !to.isStateful(node))
                : this;
    }

    /** Whether both versions write the same tables, and compute the same rows for them. */
    public boolean computesTheSame() {
        return Stream.concat(from.graph().sinks().stream(), to.graph().sinks().stream())
                .map(GraphNode.SinkNode::table)
                .allMatch(table -> rows(from, table).equals(rows(to, table)));
    }

    /** Whether one query gives a table the same rows with the same key in both versions, whatever the names of its columns. */
    public boolean hasSameRows(String table) {
        return to.graph().sinksOf(table).size() == 1 && rows(from, table).equals(rows(to, table));
    }

    /** For a table with the same rows: the new names of its columns, by the old ones. Empty if none has changed, or its rows have. */
    Map<String, String> renamedColumns(String table) {
        Map<String, String> names = new TreeMap<>();
        if (hasSameRows(table)) {
            List<String> before =
                    from.graph().sinksOf(table).get(0).rows().type().getFieldNames();
            List<String> after = to.graph().sinksOf(table).get(0).rows().type().getFieldNames();
            IntStream.range(0, before.size())
                    .filter(column -> !before.get(column).equals(after.get(column)))
                    .forEach(column -> names.put(before.get(column), after.get(column)));
        }
        return names;
    }

    /** The same for some nodes of the new version. */
    StateMapping only(IntPredicate isKept) {
        return new StateMapping(this, isKept);
    }

    public List<NodeMatch> nodeMatches() {
        List<NodeMatch> all = new ArrayList<>();
        matches.forEach((node, match) -> all.add(new NodeMatch(
                match.node(), node, match.isExact(), match.calls(), hasSameCalls(node), hasSameTypes(node))));
        return all;
    }

    boolean isMatched(int node) {
        return matches.containsKey(node);
    }

    /** Whether the state fits the new version as it is. */
    public boolean isIdentity() {
        return from.graph().keys().equals(to.graph().keys())
                && newNodes()
                        .allMatch(node -> isExact(node)
                                && Objects.requireNonNull(matches.get(node)).node() == node
                                && hasSameCalls(node)
                                && edges(from, node).equals(edges(to, node)));
    }

    private static List<String> edges(GraphVersion version, int node) {
        return version.graph().nodes().get(node).inputs().stream()
                .map(edge -> StateParts.key(version.graph(), edge) + " " + edge.isForward())
                .toList();
    }

    /** For a node that has a match. */
    boolean hasSameCalls(int node) {
        Match match = Objects.requireNonNull(matches.get(node));
        int oldCalls = from.fingerprints().get(match.node()).exact().calls().size();
        return match.calls().equals(IntStream.range(0, oldCalls).boxed().toList()) && hasSameTypes(node);
    }

    /** False if a sum of a node takes the state of one with another type. */
    boolean hasSameTypes(int node) {
        Match match = Objects.requireNonNull(matches.get(node));
        List<AggregateCall> old = calls(from, match.node());
        List<AggregateCall> calls = calls(to, node);
        return IntStream.range(0, match.calls().size())
                .allMatch(call -> match.calls().get(call) < 0
                        || calls.get(call).type().getTypeRoot()
                                == old.get(match.calls().get(call)).type().getTypeRoot());
    }

    /** Whether a table gets the same rows from both versions. */
    public boolean isUnchanged(String table) {
        List<GraphNode.SinkNode> sinks = to.graph().sinksOf(table);
        return sinks.size() == from.graph().sinksOf(table).size()
                && sinks.stream().allMatch(sink -> isExact(sink.index()));
    }

    /** The name that a table had in the old version, if it gets the same rows under a new name; else null. */
    public @Nullable String formerName(String table) {
        if (!from.graph().sinksOf(table).isEmpty()) {
            return null;
        }
        return from.graph().sinks().stream()
                .map(GraphNode.SinkNode::table)
                .filter(old ->
                        to.graph().sinksOf(old).isEmpty() && rows(from, old).equals(rows(to, table)))
                .findFirst()
                .orElse(null);
    }

    private static List<String> rows(GraphVersion version, String table) {
        return version.graph().sinksOf(table).stream()
                .map(sink -> version.fingerprints().get(sink.index()).rows())
                .sorted()
                .toList();
    }

    /** Whether both versions have a table, and identify its rows by the same columns of the same types. */
    public boolean hasSameKey(String table) {
        return !from.graph().sinksOf(table).isEmpty() && from.layout(table).hasSameKey(to.layout(table));
    }

    private IntStream newNodes() {
        return IntStream.range(0, to.graph().nodes().size());
    }

    private IntStream oldNodes() {
        return IntStream.range(0, from.graph().nodes().size());
    }

    private Optional<Match> find(int node, boolean isExact) {
        Fingerprint.Hashes wanted = hashes(to, node, isExact);
        String key = to.graph().keys().get(node);
        return oldNodes()
                .filter(old -> hashes(from, old, isExact).node().equals(wanted.node()))
                .filter(old -> successorOf(old) == null
                        && hasSameSplits(old, node)
                        && (!isExact || hasSamePositions(old, node)))
                .mapToObj(old -> new Match(
                        old,
                        isExact,
                        wanted.calls().stream()
                                .map(hashes(from, old, isExact).calls()::indexOf)
                                .toList()))
                .filter(match -> !isExact || !match.calls().contains(-1))
                .min(Comparator.comparingLong((Match match) ->
                                match.calls().stream().filter(call -> call < 0).count())
                        .thenComparing(
                                match -> !from.graph().keys().get(match.node()).equals(key)));
    }

    private static Fingerprint.Hashes hashes(GraphVersion version, int node, boolean isExact) {
        Fingerprint fingerprint = version.fingerprints().get(node);
        return isExact ? fingerprint.exact() : fingerprint.loose();
    }

    /** Two scans of one table have positions of their own, so state fits only behind the same ones. */
    private boolean hasSamePositions(int old, int node) {
        return !to.isStateful(node)
                || to.sources(node).stream()
                        .map(source -> matches.containsKey(source)
                                ? matches.get(source).node()
                                : -1)
                        .sorted()
                        .toList()
                        .equals(from.sources(old));
    }

    private boolean hasSameSplits(int old, int node) {
        return to.isSource(node)
                || to.graph().nodes().get(node) instanceof GraphNode.SinkNode
                || hasSameSources(old, node);
    }

    /** Whether the instances of two nodes belong to the same splits. */
    boolean hasSameSources(int old, int node) {
        return to.splitSources(node).stream()
                .map(source -> matches.containsKey(source) ? matches.get(source).node() : -1)
                .sorted()
                .toList()
                .equals(from.splitSources(old));
    }

    /** The new node that takes the state of an old one, with its match; null if the state is dropped. */
    Map.@Nullable Entry<Integer, Match> successorOf(int old) {
        return matches.entrySet().stream()
                .filter(entry -> entry.getValue().node() == old)
                .findFirst()
                .orElse(null);
    }

    public GraphVersion from() {
        return from;
    }

    public GraphVersion to() {
        return to;
    }

    boolean isExact(int node) {
        Match match = matches.get(node);
        return match != null && match.isExact();
    }

    /**
     * Whether the new version can continue where the old one stops, with every table right.
     *
     * @param isLog whether a sink, by name, takes events rather than holding the result of a query. Earlier rows in it stay as they were
     */
    public boolean isExact(Predicate<String> isLog) {
        return to.graph().sinks().stream()
                .allMatch(sink -> (isLog.test(sink.table()) ? matches.containsKey(sink.index()) : isExact(sink.index()))
                        && to.upstream(sink.index()).stream()
                                .filter(node -> to.isSource(node) || to.isStateful(node))
                                .allMatch(this::isExact));
    }

    /** Whether the old version has state that the new one does not take. */
    public boolean dropsState() {
        return oldNodes().anyMatch(this::isDropped);
    }

    /** The old version's source tables that would be needed to compute that state again, since no state that is taken could fill it. */
    public Set<String> sourcesOfDroppedState() {
        Set<String> sources = new TreeSet<>();
        oldNodes().filter(this::isDropped).forEach(old -> addNeededSources(old, sources));
        return sources;
    }

    /** Whether a node of the old version has state that the new one does not take, in whole or in part. */
    public boolean isDropped(int old) {
        Map.Entry<Integer, Match> successor = successorOf(old);
        List<String> calls = from.fingerprints().get(old).exact().calls();
        return from.isStateful(old)
                && (successor == null
                        || !calls.stream()
                                .map(calls::indexOf)
                                .allMatch(successor.getValue().calls()::contains));
    }

    private void addNeededSources(int old, Set<String> sources) {
        GraphNode node = from.graph().nodes().get(old);
        if (!ResultsInState.acceptsResults(node)) {
            sources.addAll(from.sourcesOf(old));
            return;
        }
        for (GraphEdge edge : node.inputs()) {
            if (isDropped(edge.from())
                    || !ResultsInState.emitsResult(from.graph().nodes().get(edge.from()))) {
                addNeededSources(edge.from(), sources);
            }
        }
    }

    /**
     * An operator that cannot apply new logic from now on; empty if there is none. It would get retractions of rows that it never counted.
     */
    public Optional<String> obstacle() {
        return newNodes()
                .filter(node -> to.isStateful(node)
                        && !isExact(node)
                        && to.fingerprints().get(node).takesUpdates())
                .mapToObj(this::describe)
                .findFirst();
    }

    /** The operators and aggregate calls of the new version that get no state. */
    public List<String> startingEmpty() {
        return startingEmpty(node -> true);
    }

    List<String> startingEmpty(IntPredicate among) {
        List<String> empty = new ArrayList<>();
        newNodes().filter(to::isStateful).filter(among).forEach(node -> {
            Match match = matches.get(node);
            if (match == null) {
                empty.add(describe(node));
            } else {
                List<AggregateCall> calls = calls(to, node);
                IntStream.range(0, match.calls().size())
                        .filter(call -> match.calls().get(call) < 0)
                        .mapToObj(call -> calls.get(call).function().displayName())
                        .forEach(function -> empty.add(function + " in " + describe(node)));
            }
        });
        return empty;
    }

    private static List<AggregateCall> calls(GraphVersion version, int index) {
        PlanNode node = version.plan().node(version.graph().nodes().get(index).planNodeId());
        if (node instanceof GroupAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof WindowAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof GlobalWindowAggregate aggregate) {
            return aggregate.aggregateCalls();
        }
        return node instanceof GroupWindowAggregate aggregate ? aggregate.aggregateCalls() : List.of();
    }

    String describe(int node) {
        return "the " + to.graph().nodes().get(node).name() + " for " + String.join(" and ", to.tablesOf(node));
    }
}
