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
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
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
    private @Nullable Producer<byte[], byte[]> producer;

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
            var unused = connect();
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
            Producer<byte[], byte[]> open = connect();
            if (lead == null) {
                open.send(record).get(); // limited by the delivery timeout
            } else {
                commitOrReconnect(record);
            }
        } catch (ExecutionException | KafkaException e) {
            throw failed(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** The broker forgets a transactional id that has been idle for long. */
    private void commitOrReconnect(ProducerRecord<byte[], byte[]> record) {
        try {
            commit(List.of(record));
        } catch (TimeoutException | InterruptException e) {
            throw e;
        } catch (KafkaException e) {
            disconnect(Duration.ZERO);
            commit(List.of(record));
        }
    }

    private void commit(List<ProducerRecord<byte[], byte[]>> records) {
        Producer<byte[], byte[]> open = connect();
        open.beginTransaction();
        send(records);
        open.commitTransaction();
    }

    private void send(List<ProducerRecord<byte[], byte[]>> records) {
        for (ProducerRecord<byte[], byte[]> record : records) {
            var unused = connect().send(record);
        }
    }

    private static ProducerRecord<byte[], byte[]> record(String name, byte @Nullable [] value) {
        return new ProducerRecord<>(InternalTopics.SEQUENCES, 0, name.getBytes(StandardCharsets.UTF_8), value);
    }

    private Producer<byte[], byte[]> connect() {
        if (producer != null) {
            return producer;
        }
        lead = ProcessLead.current().orElse(null);
        if (lead == null) {
            producer = clients.producer(ProducerProfile.INTERACTIVE);
        } else {
            producer = clients.transactional("millrace-sequences-" + lead.projectId(), TRANSACTION_TIMEOUT)
                    .with(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, 5)
                    .producer(ProducerProfile.INTERACTIVE);
            producer.initTransactions();
        }
        return producer;
    }

    private SqlFailure failed(Exception cause) {
        if (lead != null) {
            disconnect(Duration.ZERO); // the next producer settles the transaction
        }
        return new SqlFailure(
                SqlState.SQL_UNAVAILABLE,
                "topic " + InternalTopics.SEQUENCES + " is not available: " + Causes.root(cause),
                "Try again.");
    }

    private void disconnect(Duration timeout) {
        Producer<byte[], byte[]> open = producer;
        producer = null;
        if (open != null) {
            open.close(timeout);
        }
    }

    /** Writes some last values if the broker answers soon. */
    void closeWith(Map<String, byte[]> values) {
        if (producer == null) {
            return;
        }
        List<ProducerRecord<byte[], byte[]>> records = values.entrySet().stream()
                .map(each -> record(each.getKey(), each.getValue()))
                .toList();
        try {
            if (lead == null) {
                send(records);
            } else {
                lead.gate().confirm(CLOSE_TIMEOUT);
                commit(records);
            }
        } catch (KafkaException e) {
            // The sequences have a gap, as after a crash.
        } finally {
            disconnect(CLOSE_TIMEOUT);
        }
    }
}
