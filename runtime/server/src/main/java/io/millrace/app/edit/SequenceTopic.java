package io.millrace.app.edit;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Causes;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LeaderGate;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.ProcessLead;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TransactionalWriter;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * The topic of {@link StoredSequences}. An elected leader writes it in transactions, because a late write of its predecessor would set a
 * sequence back. Not thread-safe.
 */
final class SequenceTopic {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final KafkaClients clients;

    // One of them, by whether this process was elected.
    private @Nullable Producer<byte[], byte[]> producer;
    private @Nullable TransactionalWriter transactions;

    /** That of the producer. A standby creates this object before it leads. */
    private @Nullable ProcessLead lead;

    SequenceTopic(String bootstrapServers) {
        this.clients = KafkaClients.of(bootstrapServers, "millrace-sequences");
    }

    /** Fences earlier writers, and returns the values by name. */
    Map<String, byte[]> read() {
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            Map<String, String> config = new HashMap<>(
                    CompactedTopic.newMarkerTopic(InternalTopics.SEQUENCES).configs());
            if (LocalLog.at(clients.bootstrapServers()).isPresent()) {
                config.put(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, "1");
            }
            topics.create(new TopicSpec(InternalTopics.SEQUENCES, 1, config));
            connect();
            CompactedTopic.awaitTransactions(clients, InternalTopics.SEQUENCES, TIMEOUT);
            Map<String, byte[]> values = new HashMap<>();
            CompactedTopic.readAll(clients, InternalTopics.SEQUENCES, record -> record.value())
                    .forEach((name, value) -> values.put(
                            StandardCharsets.UTF_8.decode(name.duplicate()).toString(), value));
            return values;
        } catch (KafkaException | BrokerException e) {
            throw failed(e);
        }
    }

    /** For values that need no write. */
    void requireLead() {
        try {
            if (lead != null) {
                lead.gate().confirm(LeaderGate.LEASE, TRANSACTION_TIMEOUT);
            }
        } catch (KafkaException e) {
            throw failed(e);
        }
    }

    /** @param value null deletes the sequence */
    void write(String name, byte @Nullable [] value) {
        ProducerRecord<byte[], byte[]> record = record(name, value);
        try {
            connect();
            if (producer != null) {
                producer.send(record).get(); // limited by the delivery timeout
            } else {
                commit(List.of(record));
            }
        } catch (ExecutionException | KafkaException e) {
            throw failed(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private void commit(List<ProducerRecord<byte[], byte[]>> records) {
        TransactionalWriter open = Objects.requireNonNull(transactions);
        var unused = open.send(records::stream);
        open.commit();
    }

    private static ProducerRecord<byte[], byte[]> record(String name, byte @Nullable [] value) {
        return new ProducerRecord<>(InternalTopics.SEQUENCES, 0, name.getBytes(StandardCharsets.UTF_8), value);
    }

    private void connect() {
        if (producer != null || transactions != null) {
            return;
        }
        lead = ProcessLead.current().orElse(null);
        if (lead == null) {
            producer = clients.producer(ProducerProfile.INTERACTIVE);
        } else {
            transactions = new TransactionalWriter(
                    clients.transactional("millrace-sequences-" + lead.projectId(), TRANSACTION_TIMEOUT)
                            .with(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, 5),
                    ProducerProfile.INTERACTIVE);
            transactions.connect();
        }
    }

    private SqlFailure failed(Exception cause) {
        if (lead != null) {
            disconnect(); // the next producer settles the transaction
        }
        return new SqlFailure(
                SqlState.SQL_UNAVAILABLE,
                "topic " + InternalTopics.SEQUENCES + " is not available: " + Causes.root(cause),
                "Try again.");
    }

    private void disconnect() {
        Producer<byte[], byte[]> open = producer;
        TransactionalWriter fencing = transactions;
        producer = null;
        transactions = null;
        if (open != null) {
            open.close(CLOSE_TIMEOUT);
        }
        if (fencing != null) {
            fencing.close();
        }
    }

    /** Writes some last values if the broker answers soon. */
    void closeWith(Map<String, byte[]> values) {
        List<ProducerRecord<byte[], byte[]>> records = values.entrySet().stream()
                .map(each -> record(each.getKey(), each.getValue()))
                .toList();
        try {
            if (producer != null) {
                for (ProducerRecord<byte[], byte[]> record : records) {
                    var unused = producer.send(record);
                }
            } else if (transactions != null && lead != null) {
                lead.gate().confirm(CLOSE_TIMEOUT);
                commit(records);
            }
        } catch (KafkaException e) {
            // The sequences have a gap, as after a crash.
        } finally {
            disconnect();
        }
    }
}
