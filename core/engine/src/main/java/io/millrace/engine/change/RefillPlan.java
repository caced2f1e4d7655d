package io.millrace.engine.change;

import io.millrace.data.Limits;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.recovery.Transition;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * How each part of a new version gets its history when the old state is forked: it keeps its state, is filled from the results that kept
 * operators hold, or reads its sources again. A source is read again as a whole, so all state behind it is computed again.
 */
public final class RefillPlan {
    private final StateMapping mapping;
    private final GraphVersion to;
    private final Graph graph;
    private final Tables tables;

    /** Whether no source may be read again, so that state counts as it is, even if other filters have led to it. */
    private final boolean isRewind;

    private final Set<Integer> reread = new TreeSet<>();

    /** Operators whose state is valid, but does not hold their result; they are filled again so that they emit it. */
    private final Set<Integer> recomputed = new TreeSet<>();

    private final Set<Integer> emitting = new TreeSet<>();
    private final Set<Integer> receiving = new TreeSet<>();

    /** What a table of the new version has to be given. */
    public enum Need {
        /** Only what comes from now on. */
        NOTHING,
        /** The current row of each key. */
        ROWS,
        /** Every row in the order in which it is computed. */
        HISTORY
    }

    /** What the planner of a change knows about the tables of the new version. */
    public interface Tables {
        /** All are logs that have their earlier rows. */
        Tables CONTINUED = new Tables() {
            @Override
            public Need need(String table) {
                return Need.NOTHING;
            }

            @Override
            public boolean hasJournal(String table) {
                return false;
            }
        };

        Need need(String table);

        /** Whether the old state has a complete journal of it. */
        boolean hasJournal(String table);
    }

    /** Where the content of an operator or a table comes from. */
    public enum Origin {
        KEPT,
        FILLED_FROM_STATE,
        READ_AGAIN,
        STARTS_EMPTY
    }

    private RefillPlan(StateMapping mapping, Tables tables, boolean isRewind) {
        this.mapping = mapping;
        this.to = mapping.to();
        this.graph = to.graph();
        this.tables = tables;
        this.isRewind = isRewind;
        graph.sources().stream()
                .map(GraphNode::index)
                .filter(source -> isRewind ? !mapping.isMatched(source) : !mapping.isExact(source))
                .forEach(reread::add);
        int known;
        do {
            known = reread.size() + recomputed.size();
            emitting.clear();
            receiving.clear();
            for (GraphNode node : graph.nodes()) {
                if (lacksInput(node) && (!isRewind || canFill(node.index()))) {
                    demand(node, false);
                }
            }
        } while (reread.size() + recomputed.size() > known);
    }

    /** Gives every table the result of the new SQL over all input. */
    public static RefillPlan exact(StateMapping mapping, Tables tables) {
        return new RefillPlan(mapping, tables, false);
    }

    /** Applies the new SQL to the input after the state. */
    public static RefillPlan forRewind(StateMapping mapping, Tables tables) {
        return new RefillPlan(mapping, tables, true);
    }

    private boolean isKept(int node) {
        return to.upstream(node).stream()
                .allMatch(each -> to.isSource(each) ? !reread.contains(each) : !to.isStateful(each) || fits(each));
    }

    private boolean fits(int node) {
        return (mapping.isExact(node) && !recomputed.contains(node))
                || (isRewind
                        && mapping.isMatched(node)
                        && !to.fingerprints().get(node).takesUpdates());
    }

    private boolean lacksInput(GraphNode node) {
        if (node instanceof GraphNode.SinkNode sink) {
            return tables.need(sink.table()) != Need.NOTHING && !takesJournal(sink.table());
        }
        return to.isStateful(node.index()) && !isKept(node.index());
    }

    /** Whether a table's rows so far are those in the old journal. */
    boolean takesJournal(String table) {
        List<GraphNode.SinkNode> sinks = graph.sinksOf(table);
        String former = mapping.formerName(table);
        if (former != null) {
            return tables.need(table) == Need.ROWS
                    && mapping.from().layout(former).equals(to.layout(table))
                    && tables.hasJournal(former)
                    && sinks.stream().allMatch(sink -> isKept(sink.index()));
        }
        if (tables.need(table) != Need.ROWS || !mapping.hasSameKey(table) || !tables.hasJournal(table)) {
            return false;
        }
        return (mapping.isUnchanged(table) && sinks.stream().allMatch(sink -> isKept(sink.index())))
                || (isRewind && !sinks.stream().allMatch(sink -> canFill(sink.index())));
    }

    private boolean acceptsResults(GraphNode node) {
        return ResultsInState.acceptsResults(node)
                && !(node instanceof GraphNode.SinkNode sink && tables.need(sink.table()) == Need.HISTORY);
    }

    /** Whether a node can get all its input without reading a known source again. */
    private boolean canFill(int index) {
        GraphNode node = graph.nodes().get(index);
        if (reread.containsAll(to.sources(index))) {
            return true;
        }
        return acceptsResults(node)
                && node.inputs().stream()
                        .map(GraphEdge::from)
                        .allMatch(from -> (to.isStateful(from) && isKept(from))
                                ? ResultsInState.emitsResult(graph.nodes().get(from))
                                : canFill(from));
    }

    /** @param needsHistory whether a node behind this one cannot do with current results */
    private void demand(GraphNode node, boolean needsHistory) {
        receiving.add(node.index());
        boolean isHistory = needsHistory || !acceptsResults(node);
        for (GraphEdge edge : node.inputs()) {
            GraphNode from = graph.nodes().get(edge.from());
            if (from instanceof GraphNode.SourceNode) {
                reread.add(from.index());
            } else if (!to.isStateful(from.index())) {
                demand(from, isHistory);
            } else if (isKept(from.index()) && !isHistory && ResultsInState.emitsResult(from)) {
                emitting.add(from.index());
            } else if (isKept(from.index()) && !isHistory && !isRewind && acceptsResults(from)) {
                recomputed.add(from.index());
            } else if (isKept(from.index()) || isHistory) {
                reread.addAll(to.sources(from.index()));
            }
        }
    }

    public StateMapping mapping() {
        return mapping;
    }

    /** The matches whose state is copied. */
    public StateMapping kept() {
        return mapping.only(
                node -> to.isStateful(node) ? isKept(node) : Collections.disjoint(reread, to.sources(node)));
    }

    /** Whether it takes the state or the journal of one of these nodes of the old version, given by their keys. */
    boolean takesAnyOf(Set<String> keys) {
        Graph old = mapping.from().graph();
        StateMapping kept = kept();
        Set<String> journals = graph.sinks().stream()
                .map(GraphNode.SinkNode::table)
                .filter(this::takesJournal)
                .map(this::journalOf)
                .collect(Collectors.toSet());
        return old.nodes().stream()
                .filter(node -> keys.contains(old.keys().get(node.index())))
                .anyMatch(node -> node instanceof GraphNode.SinkNode sink
                        ? journals.contains(sink.table())
                        : kept.successorOf(node.index()) != null);
    }

    /** The name under which the old state has the journal of a table. */
    String journalOf(String table) {
        return Objects.requireNonNullElse(mapping.formerName(table), table);
    }

    /** If not, the new version starts without state. */
    public boolean keepsAnything() {
        return reread.size() < graph.sources().size();
    }

    /** The tables of the sources that start again where their options say. */
    public Set<String> rereadSources() {
        return sourceTables(reread);
    }

    /** Those of them whose earlier events matter to state or to a table that holds a result. */
    public Set<String> historySources(Predicate<String> isLog) {
        Set<Integer> sources = new TreeSet<>();
        for (GraphNode node : graph.nodes()) {
            if (node instanceof GraphNode.SinkNode sink ? !isLog.test(sink.table()) : to.isStateful(node.index())) {
                sources.addAll(to.sources(node.index()));
            }
        }
        sources.retainAll(reread);
        return sourceTables(sources);
    }

    private Set<String> sourceTables(Collection<Integer> sources) {
        return sources.stream()
                .map(source -> ((GraphNode.SourceNode) graph.nodes().get(source)).table())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Of a source, a sink or an operator with state. */
    public Origin origin(GraphNode node) {
        if (node instanceof GraphNode.SourceNode) {
            return reread.contains(node.index()) ? Origin.READ_AGAIN : Origin.KEPT;
        } else if (!lacksInput(node)) {
            return Origin.KEPT;
        } else if (!receiving.contains(node.index())) {
            return Origin.STARTS_EMPTY;
        }
        return Collections.disjoint(reread, to.sources(node.index())) ? Origin.FILLED_FROM_STATE : Origin.READ_AGAIN;
    }

    /** Why a rewind would give wrong results; empty if it would not. */
    public Optional<String> obstacle() {
        for (GraphNode node : graph.nodes()) {
            if (origin(node) != Origin.STARTS_EMPTY) {
                continue;
            }
            if (node instanceof GraphNode.SinkNode sink) {
                if (!mapping.from().graph().sinksOf(sink.table()).isEmpty()) {
                    return Optional.of("the rows that " + sink.table() + " had then are not known");
                }
            } else if (to.fingerprints().get(node.index()).takesUpdates()) {
                return Optional.of(
                        mapping.describe(node.index()) + " would get retractions of rows that it has not seen");
            }
        }
        return Optional.empty();
    }

    /** The operators and aggregate calls that a rewind gives no state. */
    public List<String> startingEmpty() {
        return kept().startingEmpty(node -> !receiving.contains(node));
    }

    Transition.Fill fill(long forkedAt, FillSize size) {
        Set<String> emitters = emittingKeys();
        int chunks = size.chunksPerShard(emitters);
        int epochs = emitting.isEmpty() ? 0 : Limits.SHARDS * chunks;
        return new Transition.Fill(
                LongStream.rangeClosed(forkedAt + 1, forkedAt + epochs).boxed().toList(),
                chunks,
                keys(node -> lacksInput(node) && receiving.contains(node.index())),
                emitters,
                idleKeys(),
                Set.of());
    }

    /** The nodes that emit their results in the fill. */
    public Set<String> emittingKeys() {
        return keys(node -> emitting.contains(node.index()));
    }

    /** The nodes that ignore those results. */
    public Set<String> idleKeys() {
        return keys(node -> !receiving.contains(node.index()));
    }

    private Set<String> keys(Predicate<GraphNode> isWanted) {
        return graph.nodes().stream()
                .filter(isWanted)
                .map(node -> graph.keys().get(node.index()))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
