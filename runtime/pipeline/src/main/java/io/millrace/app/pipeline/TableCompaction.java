package io.millrace.app.pipeline;

import io.millrace.backbone.CompactionHolds;
import io.millrace.connect.commits.CommitSubscriber;
import io.millrace.connect.commits.CommitSubscribers;
import java.nio.file.Path;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Tells the embedded broker what the pipelines and the served tables of this process know about its compacted topics. */
final class TableCompaction implements CompactionHolds {
    private final @Nullable Path dataDirectory;
    private volatile String bootstrapServers = "";

    TableCompaction(@Nullable Path dataDirectory) {
        this.dataDirectory = dataDirectory;
    }

    void brokerStarted(String address) {
        bootstrapServers = address;
    }

    @Override
    public ToLongFunction<TopicPartition> read() {
        return dataDirectory == null ? NONE.read() : new ReplayHolds(dataDirectory.resolve("pipelines"));
    }

    @Override
    public long liveKeys(String topic) {
        CommitSubscriber tables = CommitSubscribers.at(bootstrapServers);
        return tables == null ? 0 : tables.rowCount(topic);
    }
}
