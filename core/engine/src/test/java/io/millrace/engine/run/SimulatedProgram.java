package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.run.SimulatedLog.Event;
import io.millrace.plan.OnError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** What a simulated pipeline computes, and what is right. Results are three numbers each, one after the other. */
enum SimulatedProgram {
    /** Rows numbered by key. */
    NUMBERS,
    /** Rows numbered by key, then by that number: two exchanges. */
    NUMBERS_OF_NUMBERS,
    /** Rows numbered by key after they have waited for a while by the clock. */
    DELAYS,
    /** Sums by key of what the outside has answered. */
    ANSWERS,
    /** Counts by key and window of time. */
    WINDOWS,
    /** Pairs of rows of two sources with the same key. */
    PAIRS;

    Graph graph(List<Source> sources, List<Sink> sinks, LongSupplier outside) {
        List<GraphNode> nodes = new ArrayList<>();
        for (Source source : sources) {
            int index = nodes.size();
            nodes.add(new GraphNode.SourceNode(index, index + 1, "Source", "log-" + index, source, null, false, null));
        }
        int first = 0;
        if (this == WINDOWS) {
            first = nodes.size();
            for (int source = 0; source < sources.size(); source++) {
                add(
                        nodes,
                        SimulatedOperators.Timing::new,
                        List.of(new GraphEdge(source, nodes.size(), 0, 0, new Routing.Forward())));
            }
        }
        List<GraphEdge> inputs = new ArrayList<>();
        for (int i = 0; i < sources.size(); i++) {
            inputs.add(
                    new GraphEdge(first + i, nodes.size(), this == PAIRS ? i : 0, i, new Routing.ByKey(new int[] {0})));
        }
        add(nodes, operator(outside), inputs);
        if (this == NUMBERS_OF_NUMBERS) {
            GraphEdge byNumber = new GraphEdge(nodes.size() - 1, nodes.size(), 0, 0, new Routing.ByKey(new int[] {1}));
            add(nodes, SimulatedOperators.Numbering.factory(true), List.of(byNumber));
        }
        int last = nodes.size() - 1;
        for (Sink sink : sinks) {
            int index = nodes.size();
            List<GraphEdge> input = List.of(new GraphEdge(last, index, 0, 0, new Routing.Forward()));
            nodes.add(new GraphNode.SinkNode(index, index + 1, "Sink", "topic-" + index, sink, input));
        }
        return new Graph(nodes, OnError.FAIL, Map.of());
    }

    private static void add(List<GraphNode> nodes, OperatorFactory operator, List<GraphEdge> inputs) {
        int index = nodes.size();
        int inputCount = inputs.get(inputs.size() - 1).input() + 1;
        nodes.add(new GraphNode.OperatorNode(index, index + 1, "Operator", operator, inputCount, inputs));
    }

    private OperatorFactory operator(LongSupplier outside) {
        return switch (this) {
            case NUMBERS, NUMBERS_OF_NUMBERS -> SimulatedOperators.Numbering.factory(false);
            case DELAYS -> SimulatedOperators.Delaying::new;
            case ANSWERS -> () -> new SimulatedOperators.Asking(outside);
            case WINDOWS -> SimulatedOperators.Windows::new;
            case PAIRS -> SimulatedOperators.Pairing::new;
        };
    }

    /**
     * Fails unless every result is there once, and right.
     *
     * @param events by source
     */
    void checkExactlyOnce(List<List<Event>> events, long[] results) {
        switch (this) {
            case NUMBERS, NUMBERS_OF_NUMBERS, DELAYS -> {
                checkChains(results, true);
                assertThat(column(results, 2)).as("ids, each once").isEqualTo(sorted(ids(events)));
            }
            case ANSWERS -> {
                checkChains(results, false);
                assertThat(column(results, 0)).as("keys of all rows").isEqualTo(sorted(keys(events)));
            }
            case WINDOWS -> {
                Map<List<Long>, Long> counts = windows(results);
                assertThat(counts).isEqualTo(windows(events));
                assertThat(results.length / 3).as("results, each once").isEqualTo(counts.size());
            }
            case PAIRS -> {
                Set<List<Long>> pairs = pairs(results);
                assertThat(pairs).isEqualTo(pairs(events));
                assertThat(results.length / 3).as("results, each once").isEqualTo(pairs.size());
            }
        }
    }

    /**
     * Fails if a result of what is left after a power failure is missing or, where a later one takes its place, the last is wrong.
     *
     * @param isInOrder whether the last one is that which was sent last
     */
    void checkWhatIsLeft(List<List<Event>> events, long[] results, boolean isInOrder) {
        switch (this) {
            case NUMBERS, DELAYS -> {
                assertThat(set(column(results, 2))).containsAll(ids(events));
                Map<List<Long>, Long> counts = new HashMap<>();
                keys(events).forEach(key -> counts.merge(List.of(key), 1L, Long::sum));
                checkLast(counts, results, 1, isInOrder);
            }
            case NUMBERS_OF_NUMBERS -> assertThat(set(column(results, 2))).containsAll(ids(events));
            case ANSWERS ->
                assertThat(results.length / 3)
                        .isGreaterThanOrEqualTo(ids(events).size());
            case WINDOWS -> checkLast(windows(events), results, 2, isInOrder);
            case PAIRS -> assertThat(pairs(results)).containsAll(pairs(events));
        }
    }

    /** The number behind some key columns is, in the last result of the key, or in any if they have no order, as it should be. */
    private static void checkLast(Map<List<Long>, Long> expected, long[] results, int keyColumns, boolean isInOrder) {
        Map<List<Long>, Long> last = new HashMap<>();
        for (int i = 0; i < results.length; i += 3) {
            List<Long> key = keyColumns == 1 ? List.of(results[i]) : List.of(results[i], results[i + 1]);
            long number = results[i + keyColumns];
            if (isInOrder || expected.getOrDefault(key, 0L) == number) {
                last.put(key, number);
            }
        }
        assertThat(last).as("last number by key").containsAllEntriesOf(expected);
    }

    /** By the first column, the second grows from 0 by what is added: 1, or the third. */
    private static void checkChains(long[] results, boolean byOne) {
        Map<Long, Long> sums = new HashMap<>();
        for (int i = 0; i < results.length; i += 3) {
            long sum = sums.merge(results[i], byOne ? 1 : results[i + 2], Long::sum);
            if (results[i + 1] != sum) {
                throw new AssertionError("key " + results[i] + " goes on with " + results[i + 1] + ", not " + sum
                        + " (result " + i / 3 + ")");
            }
        }
    }

    private static List<Long> ids(List<List<Event>> events) {
        return events.stream().flatMap(List::stream).map(Event::id).toList();
    }

    private static List<Long> keys(List<List<Event>> events) {
        return events.stream().flatMap(List::stream).map(Event::key).toList();
    }

    private static List<Long> sorted(List<Long> numbers) {
        return numbers.stream().sorted().toList();
    }

    private static Set<Long> set(List<Long> numbers) {
        return new HashSet<>(numbers);
    }

    /** Sorted. */
    private static List<Long> column(long[] results, int column) {
        List<Long> numbers = new ArrayList<>();
        for (int i = column; i < results.length; i += 3) {
            numbers.add(results[i]);
        }
        return sorted(numbers);
    }

    private static Map<List<Long>, Long> windows(long[] results) {
        Map<List<Long>, Long> windows = new HashMap<>();
        for (int i = 0; i < results.length; i += 3) {
            windows.put(List.of(results[i], results[i + 1]), results[i + 2]);
        }
        return windows;
    }

    private static Map<List<Long>, Long> windows(List<List<Event>> events) {
        Map<List<Long>, Long> windows = new HashMap<>();
        for (List<Event> ofSource : events) {
            for (Event event : ofSource) {
                long start = event.timeMillis() - event.timeMillis() % SimulatedOperators.WINDOW_MILLIS;
                windows.merge(List.of(event.key(), start + SimulatedOperators.WINDOW_MILLIS), 1L, Long::sum);
            }
        }
        return windows;
    }

    private static Set<List<Long>> pairs(long[] results) {
        Set<List<Long>> pairs = new HashSet<>();
        for (int i = 0; i < results.length; i += 3) {
            pairs.add(List.of(results[i], results[i + 1], results[i + 2]));
        }
        return pairs;
    }

    private static Set<List<Long>> pairs(List<List<Event>> events) {
        Set<List<Long>> pairs = new HashSet<>();
        for (Event left : events.get(0)) {
            for (Event right : events.get(1)) {
                if (left.key() == right.key()) {
                    pairs.add(List.of(left.key(), left.id(), right.id()));
                }
            }
        }
        return pairs;
    }
}
