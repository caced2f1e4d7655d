package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.commits.CommitSubscribers;
import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.Sink;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class KafkaBackendTest extends TableBackendContract {
    @Override
    AutoCloseable setUp() throws Exception {
        return CommitSubscribers.subscribe(broker.bootstrapServers(), tables)::run;
    }

    @Override
    CommitPath expectedPath() {
        return new CommitPath("Kafka", "the broker runs outside this process");
    }

    @Override
    PolledFetcher newFetcher() throws Exception {
        try (Admin admin = properties.clients().admin()) {
            Uuid id = admin.describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .topicId();
            return new ClusterFetcher(properties, Map.of(topic, id), () -> {});
        }
    }

    @Test
    void batchesAreFetchedIfTheLeaderEpochHasChanged() throws Exception {
        Sink sink = resume(0, 1, true);
        PolledFetcher reader = reader(1);
        SharedConsumer.tailOf(properties, new TopicPartition(topic, 0)).setLeaderEpoch(7);
        commit(sink, 1, "a");

        assertReplayFinds(read(reader, 1), 1);
    }

    @Test
    void batchesAreFetchedIfTheBrokerSetsTheirTimestamps() throws Exception {
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(topic).with("message.timestamp.type", "LogAppendTime"));
        }
        Sink sink = resume(0, 1, true);
        PolledFetcher reader = reader(1);
        commit(sink, 1, "a");

        assertThat(read(reader, 1).get(0).timestampType(0)).isEqualTo(TimestampType.LOG_APPEND_TIME);
        assertThat(tables.applied).isEmpty();
    }
}
