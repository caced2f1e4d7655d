package io.millrace.app.pipeline;

import io.millrace.connect.commits.CommitLog;
import io.millrace.connect.commits.CommitSubscriber;
import io.millrace.connect.commits.CommitSubscribers;
import io.millrace.connect.commits.RowEncoder;
import io.millrace.data.Batch;
import io.millrace.serve.log.FollowedTables;
import io.millrace.serve.log.LogClients;
import io.millrace.serve.table.ColumnChanges;
import io.millrace.serve.table.TableCommit;
import io.millrace.serve.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;

/** Hands the commits of pipelines to the served tables; those two are in layers that do not know each other. */
final class TableSubscriber implements CommitSubscriber {
    private final FollowedTables tables;

    private TableSubscriber(FollowedTables tables) {
        this.tables = tables;
    }

    /** Returns what ends the subscription. */
    static Runnable subscribe(FollowedTables tables, String bootstrapServers) {
        TableSubscriber subscriber = new TableSubscriber(tables);
        Runnable toTransactions = CommitSubscribers.subscribe(bootstrapServers, subscriber);
        Runnable toLog = CommitLog.at(bootstrapServers)
                .map(log -> log.subscribe(subscriber, LogClients.LOCAL_FOLLOWER_ID))
                .orElse(() -> {});
        return () -> {
            toTransactions.run();
            toLog.run();
        };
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
    public CompletableFuture<Void> readUpTo(List<Topic> next) {
        return tables.readUpTo(topics(next));
    }

    private static List<TableCommit.Topic> topics(List<Topic> topics) {
        List<TableCommit.Topic> converted = new ArrayList<>(topics.size());
        for (Topic topic : topics) {
            converted.add(new TableCommit.Topic(topic.name(), topic.id(), topic.starts()));
        }
        return converted;
    }

    @Override
    public long rowCount(String topic) {
        return tables.rowCount(topic);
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
                topics(epoch.topics()),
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
