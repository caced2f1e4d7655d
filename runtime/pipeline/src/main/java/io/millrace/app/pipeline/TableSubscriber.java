package io.millrace.app.pipeline;

import io.millrace.connect.commits.CommitLog;
import io.millrace.connect.commits.CommitSubscriber;
import io.millrace.connect.commits.RowEncoder;
import io.millrace.data.Batch;
import io.millrace.serve.log.FollowedTables;
import io.millrace.serve.log.LogClients;
import io.millrace.serve.table.ColumnChanges;
import io.millrace.serve.table.TableCommit;
import io.millrace.serve.table.TableRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;

/** Hands commits from the commit log to the served tables; those two are in layers that do not know each other. */
final class TableSubscriber implements CommitSubscriber {
    private final FollowedTables tables;

    private TableSubscriber(FollowedTables tables) {
        this.tables = tables;
    }

    /** Subscribes if the broker is in this process; returns what ends that. */
    static Runnable subscribe(FollowedTables tables, String bootstrapServers) {
        return CommitLog.at(bootstrapServers)
                .map(log -> log.subscribe(new TableSubscriber(tables), LogClients.LOCAL_FOLLOWER_ID))
                .orElse(() -> {});
    }

    @Override
    public boolean apply(Epoch epoch) {
        return tables.apply(commit(epoch));
    }

    @Override
    public CompletableFuture<Void> catchUp(Epoch epoch) {
        return tables.catchUp(commit(epoch));
    }

    @Override
    public void released(String topic) {
        var unused = tables.current(List.of(topic));
    }

    @Override
    public void reload(String topic) {
        tables.reload(topic);
    }

    private static TableCommit commit(Epoch epoch) {
        long timeMillis = epoch.header().timeMillis();
        return new TableCommit(
                epoch.header(),
                epoch.topics().stream()
                        .map(topic -> new TableCommit.Topic(topic.name(), topic.id(), topic.starts()))
                        .toList(),
                () -> StreamSupport.stream(epoch.rows().spliterator(), false)
                        .map(rows -> new TableCommit.Part(rows.topic(), changes(rows, timeMillis)))
                        .iterator());
    }

    private static ColumnChanges changes(Rows rows, long timeMillis) {
        Batch batch = rows.batch();
        RowEncoder encoder = rows.encoder();
        int[] partitions = rows.partitions();
        long[] offsets = rows.offsets();
        return new ColumnChanges(
                rows.type(),
                batch,
                partitions,
                offsets,
                timeMillis,
                row -> new TableRecord(
                        encoder.key(batch, row),
                        encoder.value(batch, row),
                        timeMillis,
                        partitions == null ? 0 : partitions[row],
                        offsets[row]));
    }
}
