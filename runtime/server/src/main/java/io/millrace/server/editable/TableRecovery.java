package io.millrace.server.editable;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.app.edit.StoredRows;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicScanner;
import io.millrace.server.catalog.OpenTransaction;
import io.millrace.server.catalog.Step;
import io.millrace.server.change.TableCopy;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Reads and repairs the topic of an editable table that no client can write. Each method first fences the table's last writer. */
public final class TableRecovery {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final KafkaClients clients;
    private final TableWriter writer;

    /** @param writer is not open, and not in use */
    public TableRecovery(String bootstrapServers, TableWriter writer) {
        this.clients = KafkaClients.of(bootstrapServers, "millrace-edits")
                .with(ConsumerConfig.ISOLATION_LEVEL_CONFIG, IsolationLevel.READ_COMMITTED);
        this.writer = writer;
    }

    public void write(Step.WriteRows step) {
        String copy = step.copy();
        if (copy == null) {
            return;
        }
        try {
            writer.connect();
            TableWriter.createTopic(clients, writer.topic());
            appendDifference(copy);
        } finally {
            writer.close();
        }
    }

    private void appendDifference(String copy) {
        writer.rewrite(StoredRows.read(clients, writer.topic()).replacementBy(StoredRows.read(clients, copy)));
    }

    /** Stages the rows. They replace the table's topic when it is opened. */
    public void replace(Step.ReplaceRows step) {
        String topic = writer.topic();
        TableCopy copies = new TableCopy(clients.bootstrapServers());
        try {
            writer.connect();
            copies.discardStaged(topic);
            if (StoredRowsCheck.exists(clients, topic)
                    && CopiedTopic.idOf(clients, topic).toString().equals(step.topicId())) {
                appendDifference(step.copy());
            } else {
                copies.stageFrom(step.copy(), topic, step.version());
            }
        } finally {
            writer.close();
        }
    }

    public boolean has(OpenTransaction.Witness witness) {
        TopicPartition partition = new TopicPartition(writer.topic(), 0);
        byte[] key = witness.key().getBytes(UTF_8);
        AtomicBoolean isFound = new AtomicBoolean();
        try (Topics topics = new Topics(clients, TIMEOUT);
                TopicScanner scanner = TopicScanner.open(clients, partition.topic(), TIMEOUT)) {
            writer.connect();
            long end = topics.list().contains(partition.topic())
                    ? topics.describe(partition.topic()).endOffsets().getOrDefault(0, 0L)
                    : 0;
            if (end > witness.offset()) {
                scanner.scan(Map.of(partition, witness.offset()), Map.of(partition, end), TIMEOUT, record -> {
                    isFound.set(Arrays.equals(record.key(), key));
                    return !isFound.get();
                });
            }
            return isFound.get();
        } finally {
            writer.close();
        }
    }
}
