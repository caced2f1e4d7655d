package io.millrace.server.editable;

import io.millrace.connect.commits.CommitLog;
import io.millrace.connect.commits.EncodedRows;
import io.millrace.connect.commits.LogWriter;
import io.millrace.connect.commits.LoggedTable;
import io.millrace.connect.commits.TableLayout;
import io.millrace.dataflow.EpochInputs;
import io.millrace.sql.edit.ProjectEdits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Commits transactions on editable tables to the commit log of the embedded broker. Used under the lock of the {@link EditLog}, except for {@link #sync} and {@link #release}. */
final class LoggedEdits {
    /** A batch's header, and the lengths and the epoch header of a record, which names each table. */
    private static final int OVERHEAD_BYTES = 16 << 10;

    private final String bootstrapServers;
    private volatile @Nullable Open open;

    /** @param tables by topic */
    private record Open(CommitLog log, LogWriter writer, Map<String, LoggedTable> tables) {}

    LoggedEdits(String bootstrapServers) {
        this.bootstrapServers = bootstrapServers;
    }

    /**
     * Returns the offset behind the changes in each table. Null if nothing was written, and a Kafka transaction has to be tried: that also
     * gets the broker's error for a full disk or a row that is too large.
     */
    @Nullable
    Map<TableWriter, Long> commit(long epoch, Map<TableWriter, Collection<ProjectEdits.Change>> changes)
            throws IOException, InterruptedException {
        CommitLog log = CommitLog.at(bootstrapServers).orElse(null);
        if (log == null || log.obstacle() != null) {
            return null;
        }
        Open known = open;
        Open own =
                known == null || known.writer().isReleased() ? new Open(log, log.newWriter(), new HashMap<>()) : known;
        open = own;
        Map<TableWriter, LoggedTable> tables = new HashMap<>();
        List<LogWriter.Part> parts = new ArrayList<>();
        for (Map.Entry<TableWriter, Collection<ProjectEdits.Change>> ofTable : changes.entrySet()) {
            String topic = ofTable.getKey().topic();
            LoggedTable table = own.tables().get(topic);
            table = table == null ? own.writer().add(topic, TableLayout.RECORDS, null) : table;
            List<ProducerRecord<byte[], byte[]>> records = ofTable.getValue().stream()
                    .map(change -> ofTable.getKey().record(change))
                    .toList();
            if (table == null || maxBytes(records) > table.maxBatchBytes() - OVERHEAD_BYTES) {
                return null;
            }
            own.tables().put(topic, table);
            tables.put(ofTable.getKey(), table);
            parts.add(new LogWriter.Part(table, new EncodedRows(records), true));
        }
        if (own.writer().commit(epoch, parts, List.of(), EpochInputs.Unsynced.NONE) == null) {
            return null;
        }
        Map<TableWriter, Long> ends = new HashMap<>();
        tables.forEach((writer, table) -> ends.put(writer, table.endOffsets()[0]));
        return ends;
    }

    private static long maxBytes(List<ProducerRecord<byte[], byte[]>> records) {
        return records.stream()
                .mapToLong(record -> (long) record.key().length + (record.value() == null ? 0 : record.value().length))
                .max()
                .orElse(0);
    }

    /** Returns when the disk has all commits so far. */
    void sync() throws IOException {
        Open own = open;
        if (own != null) {
            own.log().syncEdits();
        }
    }

    /** Leaves the topics to others, until the next commit. */
    void release() {
        Open own = open;
        if (own != null) {
            own.writer().close();
        }
    }
}
