package io.millrace.server.project;

import io.millrace.app.pipeline.Serving;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The tables that the page and the API show: those that any pipeline declares with the connector {@code served}. Where
 * several do, the one that writes the table says which columns it has.
 */
public final class ShownTables {
    private final ServedTables served;
    private final Map<String, List<Declared>> byPipeline = new TreeMap<>();

    private record Declared(TableDescriptor descriptor, boolean isWritten) {}

    public ShownTables(ServedTables served) {
        this.served = served;
    }

    /** Shows the tables of a pipeline, in place of those that it had. */
    public synchronized void show(String pipeline, List<PlannedTable> tables) {
        byPipeline.put(
                pipeline,
                tables.stream()
                        .filter(PlannedTable::isServed)
                        .map(table -> new Declared(Serving.descriptor(table), table.isSink()))
                        .toList());
        update();
    }

    public synchronized void hide(String pipeline) {
        byPipeline.remove(pipeline);
        update();
    }

    public synchronized boolean has(String pipeline) {
        return byPipeline.containsKey(pipeline);
    }

    /** Those that one of the pipelines writes. */
    public synchronized List<ServedTable> written() {
        return byPipeline.values().stream()
                .flatMap(List::stream)
                .filter(Declared::isWritten)
                .flatMap(table -> served.find(table.descriptor().name()).stream())
                .distinct()
                .toList();
    }

    private void update() {
        Map<String, TableDescriptor> wanted = wanted();
        for (ServedTable table : served.all()) {
            TableDescriptor shown = table.descriptor();
            TableDescriptor next = wanted.get(shown.name());
            if (next == null || !next.topic().equals(shown.topic())) {
                served.remove(shown.name());
                continue;
            }
            wanted.remove(shown.name());
            if (!next.equals(shown)) {
                served.replace(next);
            }
        }
        wanted.values().forEach(served::register);
    }

    /** One table of each name and topic, those that are written first. */
    private Map<String, TableDescriptor> wanted() {
        List<Declared> all = new ArrayList<>();
        byPipeline.values().forEach(all::addAll);
        all.sort(Comparator.comparing(table -> !table.isWritten()));
        Map<String, TableDescriptor> wanted = new LinkedHashMap<>();
        Set<String> topics = new HashSet<>();
        for (Declared table : all) {
            TableDescriptor descriptor = table.descriptor();
            if (!wanted.containsKey(descriptor.name()) && topics.add(descriptor.topic())) {
                wanted.put(descriptor.name(), descriptor);
            }
        }
        return wanted;
    }
}
