package io.millrace.connect.kafka;

import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequiredAcksException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * What Kafka does not take. A row that is refused for what it is becomes a dead letter, and is kept here until somebody asks;
 * everything else is a failure. Used from any thread.
 */
final class Refusals {
    /** By the exceptions of the producer, which itself repeats what is retriable until {@code delivery.timeout.ms}. */
    private static final ErrorTable ERRORS = ErrorTable.builder()
            .row(RecordTooLargeException.class, RecordBatchTooLargeException.class)
            .hint("Raise 'max.message.bytes' of the topic.")
            .row(InvalidRecordException.class, InvalidTimestampException.class)
            .retry(TimeoutException.class)
            .hint("Check that the broker runs; 'properties.delivery.timeout.ms' sets how long to retry.")
            .user(AuthorizationException.class, AuthenticationException.class)
            .user(InvalidTopicException.class)
            .hint("Check 'topic'.")
            .user(InvalidRequiredAcksException.class)
            .hint("Check 'properties.acks'.")
            .user(
                    UnsupportedVersionException.class,
                    UnsupportedForMessageFormatException.class,
                    UnsupportedCompressionTypeException.class)
            .hint(
                    "The broker is too old for this; check 'sink.delivery-guarantee' and the 'properties.*' of the table.")
            .otherwise(Fault.RETRY);

    private final String bootstrapServers;
    private final String table;
    private List<DeadLetter> rows = new ArrayList<>();

    Refusals(ClientProperties properties, String table) {
        this.bootstrapServers = properties.bootstrapServers();
        this.table = table;
    }

    /** Whether this very event is refused, while others may pass. */
    static boolean isOfTheEvent(Exception exception) {
        return ERRORS.find(exception).fault() == Fault.ROW;
    }

    /** Whether no event will be taken until the user acts. */
    static boolean needsUser(Exception exception) {
        return ERRORS.find(exception).fault() == Fault.USER;
    }

    static boolean isOfItsSize(Exception exception) {
        return exception instanceof RecordTooLargeException || exception instanceof RecordBatchTooLargeException;
    }

    /** The broker takes a batch whole or not at all; the producer says so in this general way to those that are not to blame. */
    static boolean isOfAnotherEvent(Exception exception) {
        return exception.getClass() == KafkaException.class
                && String.valueOf(exception.getMessage()).contains("part of a batch");
    }

    DeadLetter letter(ProducerRecord<byte[], byte[]> event, Exception exception) {
        byte[] value = event.value() == null ? new byte[0] : event.value();
        String reason = "Kafka at " + bootstrapServers + " refuses the row: " + exception.getMessage();
        String hint = hint(exception);
        return DeadLetter.refused(event.key(), value, event.topic(), hint == null ? reason : reason + " " + hint);
    }

    /** Keeps rows for {@link #take}: also those that could not be events, and were never sent. */
    synchronized void add(List<DeadLetter> refused) {
        rows.addAll(refused);
    }

    /** The rows that were refused since the last call. */
    synchronized List<DeadLetter> take() {
        if (rows.isEmpty()) {
            return List.of();
        }
        List<DeadLetter> taken = rows;
        rows = new ArrayList<>();
        return taken;
    }

    /** A refusal that no other row would escape. */
    MillraceException failure(Exception cause, @Nullable String topic) {
        return new MillraceException(
                        cause instanceof TimeoutException ? ErrorCode.UNAVAILABLE : ErrorCode.IO,
                        "Kafka at " + bootstrapServers + " did not accept an event: " + cause.getMessage(),
                        hint(cause),
                        cause)
                .with("topic", String.valueOf(topic))
                .with("table", table);
    }

    private static @Nullable String hint(Exception cause) {
        if (cause instanceof InvalidRecordException
                && String.valueOf(cause.getMessage()).contains("without key")) {
            return "The topic keeps the newest event of each key: give 'key.format' and 'key.fields'.";
        }
        String hint = ERRORS.find(cause).hint();
        return hint == null ? BrokerRetries.hint(cause) : hint;
    }
}
