package io.millrace.server.project;

import io.millrace.app.foreign.KnownDrift;
import io.millrace.app.pipeline.LayeredFreshness;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.align.Member;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.run.Alignment;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which pipeline writes and reads which served table, and the timeline on which they agree. Thread-safe. */
public final class ProjectGraph {
    private final Timeline timeline = new Timeline(InstantSource.system());
    private final LayeredFreshness freshness = new LayeredFreshness(timeline::writersReadBy);
    private final KnownDrift drift = new KnownDrift();
    private final TableTraits traits;
    private final Supplier<Map<String, PlannedScript>> stored;

    /** By pipeline: the newest version that could be planned, and the one whose tables readers see. */
    private final Map<String, PlannedScript> newest = new ConcurrentHashMap<>();

    private final Map<String, PlannedScript> shown = new ConcurrentHashMap<>();

    /** By pipeline, the topics of the tables of these versions. */
    private final Map<String, Topics> declared = new ConcurrentHashMap<>();

    /** The tables that a version writes. */
    private record Schema(List<PlannedTable> tables) {}

    /** @param stored by pipeline of the project, the version that has run last, here or in an earlier process */
    public ProjectGraph(TableTraits traits, Supplier<Map<String, PlannedScript>> stored) {
        this.traits = traits;
        this.stored = stored;
    }

    public Timeline timeline() {
        return timeline;
    }

    public KnownDrift drift() {
        return drift;
    }

    public LayeredFreshness freshness() {
        return freshness;
    }

    public static String topic(PlannedTable table) {
        return ServedOptions.topic(table.name(), table.options());
    }

    public static boolean readsServedTables(PlannedScript script) {
        return script.sources().stream().anyMatch(PlannedTable::isServed);
    }

    public boolean knows(String pipeline) {
        return newest.containsKey(pipeline);
    }

    /** The newest versions of the pipelines whose tables a script reads, by name. */
    public Map<String, PlannedScript> writersFor(PlannedScript reader) {
        Set<String> sources = topics(Stream.of(reader), PlannedScript::sources);
        Map<String, PlannedScript> writers = new TreeMap<>();
        newest.forEach((pipeline, script) -> {
            for (PlannedTable table : script.tables()) {
                if (table.isSink() && table.isServed() && sources.contains(topic(table))) {
                    writers.put(pipeline, script);
                }
            }
        });
        return writers;
    }

    /** By name, the current versions of the pipelines that read a table, including those that do not run now. */
    public Map<String, PlannedScript> readersOf(String topic) {
        Map<String, PlannedScript> readers = new TreeMap<>(stored.get());
        readers.putAll(shown);
        readers.values()
                .removeIf(script -> on(topic, script.sources()).findAny().isEmpty());
        return readers;
    }

    /** Whether a pipeline that has been planned reads a table, even if it does not run now. */
    public boolean isRead(String topic) {
        return declared.values().stream().anyMatch(topics -> topics.read().contains(topic));
    }

    /** The served tables that a pipeline writes and reads. */
    public record Topics(Set<String> written, Set<String> read) {
        static Topics of(List<PlannedScript> versions) {
            return new Topics(
                    topics(versions.stream(), PlannedScript::sinks), topics(versions.stream(), PlannedScript::sources));
        }
    }

    /** By pipeline that has been planned. */
    public Map<String, Topics> topics() {
        return Map.copyOf(declared);
    }

    /** The same from the disk, for the pipelines that have run before. */
    public Map<String, Topics> storedTopics() {
        Map<String, Topics> all = new HashMap<>();
        stored.get().forEach((pipeline, script) -> all.put(pipeline, Topics.of(List.of(script))));
        return all;
    }

    public boolean isShown(String pipeline) {
        return shown.containsKey(pipeline);
    }

    public List<PlannedScript> newestVersions() {
        return List.copyOf(newest.values());
    }

    /** By pipeline, the version that runs or has finished. */
    public Map<String, PlannedScript> shownVersions() {
        return Map.copyOf(shown);
    }

    public synchronized void planned(String pipeline, PlannedScript script) {
        newest.put(pipeline, script);
        declare(pipeline);
    }

    public synchronized void shown(String pipeline, PlannedScript script) {
        shown.put(pipeline, script);
        declare(pipeline);
    }

    public synchronized void forget(String pipeline) {
        newest.remove(pipeline);
        shown.remove(pipeline);
        declare(pipeline);
    }

    /** Joins the timeline as the writer of the editable tables. */
    public Member joinAsWriter(String owner, List<PlannedTable> tables) {
        timeline.declare(owner, tables.stream().map(ProjectGraph::topic).collect(Collectors.toSet()), Set.of());
        return timeline.join(new Member.Setup(
                owner,
                Map.of(),
                Map.of(),
                new Schema(tables),
                (topic, schema) -> true,
                Integer.MAX_VALUE,
                () -> {},
                Map::of));
    }

    /** Whether readers see the tables of this version of a pipeline. */
    public boolean shows(String pipeline, PlannedScript script) {
        PlannedScript now = shown.get(pipeline);
        return now != null && now.compiled().equals(script.compiled());
    }

    private void declare(String pipeline) {
        List<PlannedScript> versions = Stream.concat(
                        Stream.ofNullable(newest.get(pipeline)), Stream.ofNullable(shown.get(pipeline)))
                .toList();
        Topics topics = Topics.of(versions);
        declared.compute(pipeline, (name, before) -> versions.isEmpty() ? null : topics);
        timeline.declare(pipeline, topics.written(), topics.read());
    }

    private static Set<String> topics(
            Stream<PlannedScript> scripts, Function<PlannedScript, List<PlannedTable>> tables) {
        Set<String> topics = new HashSet<>();
        scripts.flatMap(script -> tables.apply(script).stream())
                .filter(PlannedTable::isServed)
                .forEach(table -> topics.add(topic(table)));
        return topics;
    }

    /**
     * How a version takes part in the timeline; null if it has nothing to do with served tables.
     *
     * @param readByName the tables for which it has the catalog's declaration, not one of its own
     */
    public @Nullable Alignment alignment(String pipeline, PlannedScript script, Set<String> readByName) {
        Map<String, String> served = new HashMap<>();
        Map<String, String> bounded = new HashMap<>();
        for (PlannedTable table : script.tables()) {
            if (table.isServed() && (table.isSource() || table.isSink())) {
                served.put(table.name(), topic(table));
            } else if (table.isSource() && traits.isBounded(table)) {
                bounded.put(table.name(), "bounded " + new TreeMap<>(table.options()));
            }
        }
        if (served.isEmpty()) {
            return null;
        }
        // A scan with an end of its own would hold its pipeline back for points that it never reaches.
        script.sources().stream()
                .filter(table -> table.isServed() && !table.isSink() && traits.isBounded(table))
                .forEach(table -> served.remove(table.name()));
        return new Alignment(
                timeline,
                pipeline,
                served,
                bounded,
                new Schema(script.sinks()),
                (topic, schema) -> canRead(pipeline, script, readByName, topic, (Schema) schema));
    }

    private boolean canRead(String pipeline, PlannedScript reader, Set<String> byName, String topic, Schema written) {
        Optional<String> mismatch = mismatch(reader, byName, topic, written.tables());
        String writer = timeline.writerOf(topic);
        PlannedScript nextWriter = writer == null ? null : newest.get(writer);
        if (mismatch.isEmpty() || nextWriter == null) {
            return mismatch.isEmpty();
        }
        // While an edit is on its way through the layers, one side is ahead of the other.
        PlannedScript nextReader = newest.getOrDefault(pipeline, reader);
        if (mismatch(nextReader, byName, topic, nextWriter.sinks()).isEmpty()) {
            return false;
        }
        throw new MillraceException(
                ErrorCode.NOT_FOUND,
                mismatch.get(),
                "Change " + pipeline + " to match, or undo the change in " + writer + ". Until then, the tables of "
                        + pipeline + " keep their last rows.",
                null);
    }

    private static Optional<String> mismatch(
            PlannedScript reader, Set<String> byName, String topic, List<PlannedTable> written) {
        return on(topic, reader.sources())
                .flatMap(declared -> on(topic, written)
                        .flatMap(actual ->
                                TableMismatch.of(reader, declared, actual, byName.contains(declared.name())).stream()))
                .findFirst();
    }

    private static Stream<PlannedTable> on(String topic, List<PlannedTable> tables) {
        return tables.stream().filter(table -> table.isServed() && topic(table).equals(topic));
    }
}
