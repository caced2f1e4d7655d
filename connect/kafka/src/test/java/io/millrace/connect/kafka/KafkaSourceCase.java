package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.all;
import static io.millrace.connect.kafka.KafkaFixture.table;
import static io.millrace.connect.kafka.KafkaFixture.with;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;

/** A broker for the tests of one class, and tables that read its topics. */
@Tag("slow")
abstract class KafkaSourceCase {
    static final RowType TYPE =
            RowType.of(new LogicalType[] {new BigIntType(), VarCharType.STRING_TYPE}, new String[] {"id", "name"});
    static final AtomicInteger TOPIC_NUMBER = new AtomicInteger();

    /** The tag of classes whose sources read the log in the process, and not with a consumer. */
    static final String IN_PROCESS = "in-process";

    private static boolean sharesLogs;
    static EmbeddedBroker broker;
    static Topics topics;

    @BeforeAll
    static void start(TestInfo test) {
        sharesLogs = test.getTags().contains(IN_PROCESS);
        broker = startBroker(BrokerOptions.onAnyPort().withAutoCreateTopics(false));
        topics = Topics.of(broker);
    }

    static EmbeddedBroker startBroker(BrokerOptions options) {
        EmbeddedBroker started = EmbeddedBroker.start(options);
        if (sharesLogs) {
            started.shareLog();
        }
        return started;
    }

    @AfterAll
    static void stop() {
        topics.close();
        broker.close();
    }

    static String newTopic(int partitions) {
        String topic = "events-" + TOPIC_NUMBER.incrementAndGet();
        topics.create(TopicSpec.of(topic).withPartitions(partitions));
        return topic;
    }

    static TableDefinition events(String topic, String... options) {
        TableDefinition table = table(
                TYPE,
                List.of(),
                "connector",
                "kafka",
                "topic",
                topic,
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "scan.startup.mode",
                "earliest-offset",
                "format",
                "json");
        return with(table, options);
    }

    static TableDefinition upserts(String topic, String... options) {
        TableDefinition table = table(
                TYPE,
                List.of("id"),
                "connector",
                "upsert-kafka",
                "topic",
                topic,
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "key.format",
                "json",
                "value.format",
                "json");
        return with(table, options);
    }

    static Run run(TableDefinition table) throws Exception {
        return run(all(table), Map.of());
    }

    static Run run(SourceRequest request, Map<String, Long> positions) throws Exception {
        KafkaConnector connector =
                request.table().primaryKey().isEmpty() ? KafkaConnector.ofEvents() : KafkaConnector.ofUpserts();
        return new Run(connector.createSource(request), request.producedType(), positions);
    }
}
