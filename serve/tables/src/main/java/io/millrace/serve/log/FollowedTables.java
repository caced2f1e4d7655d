package io.millrace.serve.log;

import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableRecord;
import io.millrace.serve.table.TableTopics;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Served tables over the topics that a follower reads. */
public final class FollowedTables implements TableTopics {

    private final TopicFollower follower;
    private final WholeEpochs epochs;
    private final Alerts alerts;

    public FollowedTables(TopicFollower follower, Alerts alerts) {
        this.follower = follower;
        this.epochs = new WholeEpochs(
                follower::current, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run));
        this.alerts = alerts;
    }

    private final class Sink implements TopicFollower.RecordSink {
        private final ServedTable table;
        private byte @Nullable [] lastHeader;
        private @Nullable EpochHeader lastMark;

        Sink(ServedTable table) {
            this.table = table;
        }

        @Override
        public void accept(ConsumerRecord<byte[], byte[]> record) {
            epochs.accept(
                    table,
                    new TableRecord(
                            record.key(),
                            record.value(),
                            record.timestamp(),
                            record.partition(),
                            record.offset(),
                            ServedFormat.versionSwitchSize(record.headers())),
                    mark(record));
        }

        /** Most records have that of the one before. */
        private @Nullable EpochHeader mark(ConsumerRecord<byte[], byte[]> record) {
            Header header = record.headers().lastHeader(InternalTopics.EPOCH_HEADER);
            byte[] value = header == null ? null : header.value();
            if (!Arrays.equals(value, lastHeader)) {
                lastHeader = value;
                lastMark = EpochHeader.decode(value);
            }
            return lastMark;
        }

        @Override
        public void dropped(int partition, long firstOffset) {
            epochs.drop(table, partition, firstOffset);
        }
    }

    @Override
    public void follow(ServedTable table) {
        if (table.descriptor().alert()) {
            alerts.watch(table);
        }
        String topic = table.descriptor().topic();
        epochs.add(table);
        follower.follow(topic, new Sink(table));
        var unused = follower.current(List.of(topic)).thenRun(() -> epochs.loaded(table));
    }

    @Override
    public void unfollow(ServedTable table) {
        follower.unfollow(table.descriptor().topic());
        epochs.remove(table);
    }

    @Override
    public CompletableFuture<Void> current(Collection<String> topics) {
        return epochs.current(topics);
    }

    @Override
    public CompletableFuture<TableMoment> momentAt(ServedTable table, Map<Integer, Long> endOffsets) {
        String topic = table.descriptor().topic();
        return epochs.momentAt(
                table, endOffsets, (partition, end) -> follower.reached(new TopicPartition(topic, partition), end));
    }

    @Override
    public @Nullable Map<Integer, Long> ends(String topic, Duration timeout) {
        try {
            return follower.ends(topic).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
