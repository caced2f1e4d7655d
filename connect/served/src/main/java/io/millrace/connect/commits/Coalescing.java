package io.millrace.connect.commits;

import io.millrace.data.Batch;
import io.millrace.data.PhysicalType;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.TopicCount;
import io.millrace.state.KeyTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Merges consecutive commits of a pipeline into one for the export. Of each key it keeps the newest row, as compaction would. It also keeps
 * the last row that each commit has in each partition, since checkpoints and points refer to those.
 */
final class Coalescing {
    /** For these types, equal values have equal JSON. That does not hold for 0.0 and -0.0. */
    private static final Set<PhysicalType> KEY_TYPES =
            Set.of(PhysicalType.BOOLEAN, PhysicalType.INT, PhysicalType.LONG, PhysicalType.BYTES);

    private final Map<LoggedTable, KeyTable> seen = new HashMap<>();
    private final Map<Chunk, BitSet> kept = new HashMap<>();
    private final Map<String, Long> keptRows = new HashMap<>();
    private final Map<ReservedTopic, Chunk> lastChunks = new HashMap<>();
    private final EpochHeader header;

    /** @param commits oldest first */
    Coalescing(List<Commit> commits) throws IOException {
        for (int i = commits.size() - 1; i >= 0; i--) {
            Map<ReservedTopic, Set<Integer>> ended = new HashMap<>();
            List<Chunk> chunks = commits.get(i).chunks();
            for (int j = chunks.size() - 1; j >= 0; j--) {
                Chunk chunk = chunks.get(j);
                BitSet rows = select(chunk, ended.computeIfAbsent(chunk.topic(), topic -> new HashSet<>()));
                if (rows != null) {
                    kept.put(chunk, rows);
                }
                keptRows.merge(
                        chunk.topic().name(), (long) (rows == null ? chunk.rows() : rows.cardinality()), Long::sum);
                lastChunks.putIfAbsent(chunk.topic(), chunk);
            }
        }
        seen.clear();
        this.header =
                header(commits.get(0).header(), commits.get(commits.size() - 1).header());
    }

    static boolean appliesTo(TableLayout layout) {
        return layout.hasKey()
                && layout.hasColumns()
                && keyTypes(layout).stream().map(PhysicalType::of).allMatch(KEY_TYPES::contains);
    }

    private static List<LogicalType> keyTypes(TableLayout layout) {
        return Arrays.stream(layout.keyColumns())
                .mapToObj(layout.type()::getTypeAt)
                .toList();
    }

    /**
     * Null to keep all rows.
     *
     * @param ended the partitions for which the commit's last row was found
     */
    private @Nullable BitSet select(Chunk chunk, Set<Integer> ended) throws IOException {
        TableLayout layout = chunk.table().layout();
        if (!appliesTo(layout)) {
            return null;
        }
        Chunk.Content content = chunk.read();
        Batch rows = content.rows();
        KeyTable keys = seen.computeIfAbsent(chunk.table(), table -> new KeyTable(keyTypes(layout)));
        // No key is ever removed, so the new ones get the slots from here on.
        int firstNew = keys.slotLimit();
        int[] slots = new int[rows.size()];
        keys.findOrInsert(rows, layout.keyColumns(), slots);
        BitSet taken = new BitSet();
        BitSet selected = new BitSet(rows.size());
        for (int row = rows.size() - 1; row >= 0; row--) {
            if (slots[row] >= firstNew && !taken.get(slots[row] - firstNew)) {
                taken.set(slots[row] - firstNew);
                selected.set(row);
            }
            if (ended.size() < chunk.partitionCount() && ended.add(content.partition(row))) {
                selected.set(row);
            }
        }
        return selected;
    }

    private EpochHeader header(EpochHeader first, EpochHeader last) {
        Map<String, Long> previous = new HashMap<>();
        first.topics().forEach(count -> previous.put(count.topic(), count.previousEpoch()));
        List<TopicCount> counts = new ArrayList<>();
        for (TopicCount count : last.topics()) {
            counts.add(new TopicCount(
                    count.topic(),
                    previous.getOrDefault(count.topic(), -1L),
                    keptRows.getOrDefault(count.topic(), 0L)));
        }
        return new EpochHeader(last.writer(), last.epoch(), last.timeMillis(), counts);
    }

    long keptRows() {
        return keptRows.values().stream().mapToLong(Long::longValue).sum();
    }

    Chunk.Selection selection(Chunk chunk) {
        return new Chunk.Selection(kept.get(chunk), header, chunk.equals(lastChunks.get(chunk.topic())));
    }
}
