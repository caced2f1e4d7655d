package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ShareIsolationTest {
    @Test
    void aShareGroupGetsAbortedEventsOnlyIfItAsksForThem() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            String address = broker.bootstrapServers();
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", address, "transactional.id", "jobs"),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                Clients.send(producer, "jobs", "aborted");
                producer.abortTransaction();
                producer.beginTransaction();
                Clients.send(producer, "jobs", "committed");
                producer.commitTransaction();
            }
            configure(address, "eager", "share.isolation.level", "read_uncommitted");

            assertThat(jobs(address, "plain")).containsExactly("committed");
            assertThat(jobs(address, "eager")).containsExactly("aborted", "committed");
        }
    }

    private static List<String> jobs(String address, String group) throws Exception {
        configure(address, group, "share.auto.offset.reset", "earliest");
        List<String> jobs = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", address, "group.id", group),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            long deadline = System.nanoTime() + Clients.LIMIT.toNanos();
            while (!jobs.contains("committed") && System.nanoTime() < deadline) {
                worker.poll(Duration.ofMillis(100)).forEach(job -> jobs.add(job.value()));
            }
        }
        return jobs;
    }

    private static void configure(String address, String group, String key, String value) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, group),
                            List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }
}
