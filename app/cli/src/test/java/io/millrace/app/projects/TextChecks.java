package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.projects.ProjectText.Kind;
import io.millrace.app.projects.ProjectText.Table;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares what clients see of a project with DuckDB's answers over all input ever.
 *
 * <ul>
 *   <li>Tables and keyed sinks have exactly those rows. Only a table that has begun to read a source after its events expired, or that the
 *       user had rebuilt since, is left out.
 *   <li>A total that exists before and after a change does not vanish in between.
 *   <li>A log gets the rows of each new event, and no event more often than a version of its query gives it.
 * </ul>
 */
final class TextChecks {
    private final TextSources sources;
    private final LifeOutputs outputs;

    /** The versions that may have run since the last step ended; the last is the one that is to run. */
    private final List<ProjectText> versions = new ArrayList<>();

    /** The tables that rightly lack expired events. */
    private final Set<String> partial = new HashSet<>();

    private Set<String> partialBeforeStep = Set.of();

    /** By table: the keys that it must have throughout this step. */
    private final Map<String, Set<String>> lastingKeys = new HashMap<>();

    /** By keyed sink: how many records it had when the last step ended. */
    private final Map<String, Integer> settledRecords = new HashMap<>();

    /** By log and event: how many rows it may have. */
    private final Map<String, Map<Long, Long>> allowed = new HashMap<>();

    private int settledEvent;

    TextChecks(ProjectText first, LifeOutputs outputs) {
        this.sources = first.sources();
        this.outputs = outputs;
        versions.add(first);
    }

    ProjectText text() {
        return versions.get(versions.size() - 1);
    }

    /** Another version is to run. Call this before any event of the step is sent. */
    void expect(ProjectText next) throws SQLException {
        ProjectText before = text();
        for (Table table : next.tables()) {
            Table old = before.find(table.id()).orElse(null);
            if (old == null || (old.kind() == Kind.VIEW && table.kind() != Kind.VIEW)) {
                partial.add(table.id()); // its readers are not new, and get no such excuse
            } else if (!before.expiredRoots(table.id()).containsAll(next.expiredRoots(table.id()))) {
                partial.addAll(next.downstream(List.of(table.id())));
            }
        }
        partial.removeIf(id -> next.expiredRoots(id).isEmpty());
        lastingKeys.clear();
        if (versions.size() == 1 && settledEvent == sources.lastEvent()) {
            findLastingKeys(before, next);
        }
        versions.add(next);
    }

    /** Keys only come in a total over appended rows, as long as no table below it is recomputed. */
    private void findLastingKeys(ProjectText before, ProjectText next) throws SQLException {
        for (Table table : next.tables()) {
            Table old = before.find(table.id()).orElse(null);
            if (old != null
                    && old.kind() == table.kind()
                    && old.query().shape().groups()
                    && table.query().shape().groups()
                    && before.readsAppends(old)
                    && next.readsAppends(table)
                    && !partialBeforeStep.contains(table.id())
                    && next.upstream(table.id()).stream()
                            .allMatch(id -> next.find(id)
                                    .map(Table::query)
                                    .equals(before.find(id).map(Table::query)))) {
                Set<String> keys = keys(sources.answer(before, table.id()));
                keys.retainAll(keys(sources.answer(next, table.id())));
                lastingKeys.put(table.id(), keys);
            }
        }
    }

    /** The step is undone. These tables have waited all the time, so they have no new excuse. */
    void undo(Set<String> waiting) throws SQLException {
        expect(versions.get(0));
        partial.removeAll(waiting);
        partial.addAll(partialBeforeStep);
    }

    /** The user has decided that these tables are rebuilt from what is left, and that these logs may get that again. */
    void acceptRebuild(Set<String> ids) throws SQLException {
        lastingKeys.clear();
        for (Table table : text().tables()) {
            if (ids.contains(table.id()) && table.kind() == Kind.LOG) {
                Map<Long, Long> limits = limits(table.id());
                byEvent(sources.answer(text(), table.id()))
                        .forEach((event, rows) -> limits.merge(event, rows, Long::sum));
            } else if (ids.contains(table.id())
                    && !text().expiredRoots(table.id()).isEmpty()) {
                partial.add(table.id());
            }
        }
    }

    /** All is right; the next step begins. */
    void endStep() {
        versions.subList(0, versions.size() - 1).clear();
        lastingKeys.clear();
        partialBeforeStep = Set.copyOf(partial);
        settledEvent = sources.lastEvent();
        sinks().forEach(sink -> settledRecords.put(sink, outputs.of(sink).size()));
    }

    /** Their topics. */
    List<String> sinks() {
        return text().tables().stream()
                .filter(table -> table.kind().isSink())
                .map(Table::id)
                .toList();
    }

    /**
     * What is not right yet; null if all is.
     *
     * @param waiting the tables that visibly wait, themselves or for another
     * @throws AssertionError for what no waiting can put right
     */
    @Nullable
    String compare(Server server, Set<String> waiting) throws Exception {
        outputs.poll(sinks());
        String first = null;
        for (Table table : text().tables()) {
            if (table.kind() == Kind.LOG) {
                requireNoRepeats(table.id());
            }
            if (table.kind() == Kind.VIEW || waiting.contains(table.id())) {
                continue;
            }
            String wrong = table.kind() == Kind.LOG ? compareLog(table) : compareRows(server, table);
            first = first == null ? wrong : first;
        }
        return first;
    }

    private @Nullable String compareRows(Server server, Table table) throws Exception {
        if (partial.contains(table.id())) {
            return null;
        }
        List<String> rows = table.kind() == Kind.KEYED_SINK ? keyedRows(table) : servedRows(server, table);
        List<String> expected = sources.answer(text(), table.id());
        return expected.equals(rows) ? null : table.name() + " has " + rows + ", not " + expected;
    }

    /** Null if it is not served, or not current. */
    private @Nullable List<String> servedRows(Server server, Table table) throws Exception {
        JsonNode answer = server.get("/api/tables/" + table.name() + "?limit=10000");
        if (!answer.path("state").asText().equals("current")) {
            return null;
        }
        List<String> rows = answer.path("rows")
                .valueStream()
                .map(row ->
                        row.path("g").asText() + "|" + row.path(table.column()).asText())
                .sorted()
                .toList();
        if (!answer.has("warnings")) {
            assertThat(keys(rows))
                    .as("the keys of %s, which is current, during the change", table.name())
                    .containsAll(lastingKeys.getOrDefault(table.id(), Set.of()));
        }
        return rows;
    }

    private List<String> keyedRows(Table sink) {
        Map<String, String> rows = new TreeMap<>();
        List<LifeOutputs.Written> records = List.copyOf(outputs.of(sink.id()));
        for (int i = 0; i < records.size(); i++) {
            LifeOutputs.Written record = records.get(i);
            if (record.value() != null) {
                rows.put(record.key(), record.key() + "|" + record.value());
            } else if (rows.remove(record.key()) != null && i >= settledRecords.getOrDefault(sink.id(), 0)) {
                assertThat(lastingKeys.getOrDefault(sink.id(), Set.of()))
                        .as("the keys that %s should have kept, against one that was deleted", sink.name())
                        .doesNotContain(record.key());
            }
        }
        return List.copyOf(rows.values());
    }

    private void requireNoRepeats(String log) throws SQLException {
        Map<Long, Long> limits = limits(log);
        for (ProjectText version : versions) {
            byEvent(sources.answer(version, log)).forEach((event, rows) -> limits.merge(event, rows, Math::max));
        }
        Map<Long, Long> excess = byEvent(logged(log));
        excess.entrySet().removeIf(event -> event.getValue() <= limits.getOrDefault(event.getKey(), 0L));
        assertThat(excess.keySet())
                .as("the events that the log %s got too often; it has %s", log, logged(log))
                .isEmpty();
    }

    /** An event near a change may be processed by any of the versions, so it is required only if all of them pass it. */
    private @Nullable String compareLog(Table log) throws SQLException {
        Map<Long, Long> required = byEvent(sources.answer(text(), log.id()));
        Set<String> possible = new HashSet<>();
        boolean isMixed = false;
        for (ProjectText version : versions) {
            Map<Long, Long> counts = byEvent(sources.answer(version, log.id()));
            required.replaceAll((event, rows) -> Math.min(rows, counts.getOrDefault(event, 0L)));
            possible.addAll(sources.answer(version, log.id()));
            isMixed |= !sources.answer(version, log.id()).equals(sources.answer(text(), log.id()));
        }
        List<String> logged = logged(log.id());
        Map<Long, Long> got = byEvent(
                isMixed ? logged : logged.stream().filter(possible::contains).toList());
        required.entrySet()
                .removeIf(event ->
                        event.getKey() <= settledEvent || got.getOrDefault(event.getKey(), 0L) >= event.getValue());
        return required.isEmpty() ? null : log.name() + " lacks the events " + required.keySet() + "; it has " + logged;
    }

    private Map<Long, Long> limits(String log) {
        return allowed.computeIfAbsent(log, added -> new HashMap<>());
    }

    private List<String> logged(String log) {
        return outputs.of(log).stream().map(LifeOutputs.Written::key).toList();
    }

    /** How many rows come from each event. */
    private static Map<Long, Long> byEvent(List<String> rows) {
        return rows.stream()
                .collect(Collectors.groupingBy(
                        row -> Long.parseLong(row.substring(row.indexOf('|') + 1)) / TextSources.SPACING,
                        TreeMap::new,
                        Collectors.counting()));
    }

    private static Set<String> keys(List<String> rows) {
        return rows.stream()
                .map(row -> row.substring(0, row.indexOf('|')))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
