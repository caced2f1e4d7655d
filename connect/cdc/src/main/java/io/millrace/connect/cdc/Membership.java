package io.millrace.connect.cdc;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.millrace.base.Json;
import io.millrace.connect.cdc.StreamTable.Phase;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.feed.FeedReader;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.kafka.FedOptions;
import io.millrace.connect.plugin.PluginOffsets;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Matches the tables of running pipelines with the topics of a stream. It asks only the broker, so that topics can be read while the
 * database is unavailable. Used by the stream's thread.
 */
final class Membership {
    /** Before streams, each feed kept these beside Debezium's offset, in the form of {@link PluginOffsets}. */
    private static final Map<String, String> OLD_SCHEMA = Map.of("millrace", "schema");

    private static final Map<String, String> OLD_COPY = Map.of("millrace", "copy");

    private final FeedOutput output;
    private final StreamState state;
    private final Function<TableDefinition, Map<String, String>> configs;

    // Run state.
    private Map<FeedReader, TableReader> readers = Map.of();

    /** @param configs turns a table's options into Debezium's settings */
    Membership(FeedOutput output, StreamState state, Function<TableDefinition, Map<String, String>> configs) {
        this.output = output;
        this.state = state;
        this.configs = configs;
    }

    boolean haveReadersChanged() {
        List<FeedReader> now = output.readers();
        return now.size() != readers.size() || !readers.keySet().containsAll(now);
    }

    /**
     * Adds the topics that have a new reader, and removes those that are gone.
     *
     * @return the tables that were removed
     * @throws InterruptedException if no reader is left
     */
    List<StreamTable> update() throws InterruptedException, JsonProcessingException {
        Map<FeedReader, TableReader> now = new LinkedHashMap<>();
        Map<String, List<TableReader>> byTopic = new LinkedHashMap<>();
        for (FeedReader reader : output.readers()) {
            TableReader known = Objects.requireNonNullElseGet(
                    readers.get(reader), () -> new TableReader(reader, configs.apply(reader.tableOfFeed())));
            now.put(reader, known);
            byTopic.computeIfAbsent(
                            reader.tableOfFeed().options().getOrDefault(FedOptions.TOPIC.key(), ""),
                            topic -> new ArrayList<>())
                    .add(known);
        }
        readers = now;
        if (now.isEmpty()) {
            throw new InterruptedException("no table reads the stream");
        }
        Set<String> topics = new HashSet<>(byTopic.keySet());
        state.tables().forEach(table -> topics.add(table.topic));
        Map<String, String> ids = state.log.open(topics);
        List<StreamTable> removed = state.tables().stream()
                .filter(table -> !table.id.equals(ids.get(table.topic)))
                .toList();
        removed.forEach(state::remove);
        for (Map.Entry<String, List<TableReader>> topic : byTopic.entrySet()) {
            String id = ids.get(topic.getKey());
            if (id != null && state.table(topic.getKey()) == null) {
                state.add(newTable(topic.getKey(), id, topic.getValue()));
            }
        }
        state.tables().forEach(table -> assign(table, byTopic.getOrDefault(table.topic, List.of())));
        return removed;
    }

    private void assign(StreamTable table, List<TableReader> ofTopic) {
        table.readers = ofTopic;
        if (!ofTopic.isEmpty()) {
            Selection declared = Selection.of(ofTopic, null);
            Selection kept = Selection.of(ofTopic, table.selection);
            table.selection = kept.equals(declared) || state.log.areAllReadersPresent() ? declared : kept;
        }
    }

    private StreamTable newTable(String topic, String id, List<TableReader> ofTopic)
            throws InterruptedException, JsonProcessingException {
        Selection selection = Selection.of(ofTopic, null);
        StreamTable table = new StreamTable(topic, StreamTable.Stored.ofNew(id, selection));
        FeedStream.Stored former = state.log.takeOverFormer(
                topic,
                stored -> stored.tables() == null
                        ? stored.position() != null
                        : StreamState.tablesOf(stored).tables().containsKey(topic));
        if (former != null && former.tables() == null) {
            importFeed(
                    table, PluginOffsets.of(former.position()), ofTopic.get(0).config());
        } else if (former != null) {
            importStream(table, former);
        }
        table.readers = ofTopic;
        if (table.phase() == Phase.WAITING && !table.needsAllColumns()) {
            table.keep(Set.copyOf(selection.key()));
        }
        if (table.phase() == Phase.WAITING && !selection.copies() && !state.log.isEmpty(topic)) {
            table.gap = "no stream has followed it for a time";
        }
        return table;
    }

    /** A feed of a release without streams. */
    private static void importFeed(StreamTable table, PluginOffsets offsets, Map<String, String> config) {
        Map<String, Object> offset = offsets.offset(DebeziumReader.partition(config));
        Map<String, Object> copy = offsets.offset(OLD_COPY);
        boolean isCopying = (copy != null && copy.containsKey("begun"))
                || (offset != null
                        && offset.containsKey("snapshot")
                        && !Boolean.TRUE.equals(offset.get("snapshot_completed")));
        Map<String, String> names = new TreeMap<>(config);
        names.keySet().retainAll(DatabaseOptions.NAMES);
        table.former = new StreamTable.Former(names, isCopying ? null : offset);
        if (offset != null && !isCopying) {
            Map<String, Object> schema = offsets.offset(OLD_SCHEMA);
            table.schema = schema == null ? null : Json.mapper().convertValue(schema, CopiedSchema.class);
            table.enter(Phase.IMPORTED);
        }
    }

    /** A stream that has other topics keeps its log for them, so the table is then copied. */
    private static void importStream(StreamTable table, FeedStream.Stored stored) {
        StreamState.Tables former = StreamState.tablesOf(stored);
        StreamTable.Stored before = former.tables().get(table.topic);
        if (before != null && former.names() != null && former.tables().size() == 1) {
            Map<String, Object> offset =
                    before.phase() == Phase.CURRENT && table.keyless == null ? StreamState.offsetOf(stored) : null;
            table.former = new StreamTable.Former(former.names(), offset);
            if (offset != null) {
                table.schema = before.completeSchema();
                table.keep(before.kept());
                table.enter(Phase.IMPORTED);
            }
        }
    }
}
