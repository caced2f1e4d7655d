package io.millrace.engine.run;

import io.millrace.dataflow.Source;
import io.millrace.dataflow.TransactionLog;
import io.millrace.engine.align.DatabaseInput;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** The sources of a pipeline that have a {@link TransactionLog}. */
public final class DatabaseSources implements AutoCloseable {
    private final Map<Integer, Source> sources = new TreeMap<>();
    private final List<TransactionLog.Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /** To be made before the sources' readers are. */
    DatabaseSources(Graph graph) {
        this(graph.sources().stream().collect(Collectors.toMap(GraphNode::index, GraphNode.SourceNode::source)));
    }

    /** @param candidates by index */
    public DatabaseSources(Map<Integer, Source> candidates) {
        sources.putAll(candidates);
        sources.values().removeIf(source -> !source.trackTransactions());
    }

    public boolean has(int source) {
        return sources.containsKey(source);
    }

    public boolean isEmpty() {
        return sources.isEmpty();
    }

    /** Groups the sources by their database; called once their readers exist. */
    public List<DatabaseInput> subscribe(Runnable onBoundary) {
        Map<String, Set<Integer>> byLog = sources.keySet().stream()
                .collect(Collectors.groupingBy(index -> logOf(index).name(), TreeMap::new, Collectors.toSet()));
        List<DatabaseInput> inputs = new ArrayList<>();
        for (Set<Integer> all : byLog.values()) {
            TransactionLog log = logOf(all.iterator().next());
            Set<Integer> timed =
                    all.stream().filter(index -> source(index).holdsVersions()).collect(Collectors.toSet());
            subscriptions.add(log.subscribe(onBoundary, !timed.isEmpty()));
            inputs.add(new DatabaseInput(
                    log,
                    all,
                    timed,
                    () -> all.stream()
                            .flatMap(index -> source(index).caveats().stream())
                            .toList()));
        }
        return inputs;
    }

    /** How far a split may be read at present without passing the newest boundary; Long.MAX_VALUE if its source has none. */
    static long lastBoundary(GraphNode.SourceNode node, String split) {
        TransactionLog log = node.source().transactionLog();
        if (log == null) {
            return Long.MAX_VALUE;
        }
        return log.boundaries().descendingMap().values().stream()
                .map(boundary -> boundary.positions().apply(split))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(0L);
    }

    /** Where the newest boundary ends a split; 0 if it does not. */
    long newestEnd(SplitName split) {
        Map.Entry<Long, TransactionLog.Boundary> newest =
                has(split.source()) ? logOf(split.source()).boundaries().lastEntry() : null;
        Long end = newest == null ? null : newest.getValue().positions().apply(split.split());
        return end == null ? 0 : end;
    }

    private Source source(int index) {
        return Objects.requireNonNull(sources.get(index));
    }

    private TransactionLog logOf(int source) {
        return Objects.requireNonNull(source(source).transactionLog());
    }

    @Override
    public void close() {
        subscriptions.forEach(TransactionLog.Subscription::close);
    }
}
