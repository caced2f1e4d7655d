package io.millrace.connect.kafka;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.millrace.base.Causes;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ProducerProfile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The columns that one source needs of a stream's topic. It asks only the broker, so the stream may run in another process. Thread-safe. */
final class ColumnDemand {
    private static final Logger LOG = LoggerFactory.getLogger(ColumnDemand.class);
    private static final long POLL_MILLIS = 250;

    /** A stream looks for requests at least once a minute, and stores its progress with each batch of a copy. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(2);

    private final FedConnector connector;
    private final ClientProperties properties;
    private final FeedDirectory.Entry feed;
    private final TableDefinition asRead;

    ColumnDemand(
            FedConnector connector, ClientProperties properties, FeedDirectory.Entry feed, TableDefinition asRead) {
        this.connector = connector;
        this.properties = properties;
        this.feed = feed;
        this.asRead = asRead;
    }

    StoredColumns stored() {
        return columnsIn(state());
    }

    /** Whether the topic's rows may be without some of the columns, so that the source would skip them. */
    boolean isUnmet() {
        StoredColumns now = stored();
        return now.isOnDemand() && !now.lacking().isEmpty();
    }

    private Optional<String> state() {
        return feed.stream() == null ? Optional.empty() : StreamLog.storedTables(properties, feed.writer());
    }

    private StoredColumns columnsIn(Optional<String> state) {
        return state.map(tables -> connector.storedColumns(tables, feed.topic(), asRead))
                .orElse(StoredColumns.COMPLETE);
    }

    /**
     * Has the stream copy the columns that it has left out or that have changed in the database, and waits for that copy. For a source that is not among the stream's readers.
     *
     * @param checkCanceled throws to end the wait; the copy then continues
     */
    void await(Runnable checkCanceled) throws InterruptedException {
        String request = null;
        Optional<String> before = Optional.empty();
        long progressNanos = System.nanoTime();
        while (System.nanoTime() - progressNanos < MAX_SILENCE.toNanos()) {
            // In this order, so that the state is not older than the answer.
            boolean isAnswered =
                    request != null && FeedWriter.read(properties, request).isEmpty();
            Optional<String> state = state();
            StoredColumns now = columnsIn(state);
            if (now.lacking().isEmpty() && !(now.isCopying() && (now.isOnDemand() || request != null))) {
                return;
            } else if (request == null && !now.lacking().isEmpty()) {
                request = send(now.lacking());
            } else if (isAnswered && !now.isCopying()) {
                throw new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "table " + asRead.name() + " has no copy of " + String.join(", ", now.lacking()),
                        "Check that the database has these columns, and that a running pipeline reads the table.",
                        null);
            }
            progressNanos = state.equals(before) ? progressNanos : System.nanoTime();
            before = state;
            checkCanceled.run();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new MillraceException(
                ErrorCode.UNAVAILABLE,
                "the query needs a copy of table " + asRead.name() + ", which has made no progress for "
                        + MAX_SILENCE.toMinutes() + " minutes",
                "See 'millrace status' for the pipelines that read the table, and try again when they run.",
                null);
    }

    /** Returns the key of the request. */
    private String send(List<String> columns) throws InterruptedException {
        String names = String.join(", ", columns);
        LOG.info("A query waits until table {} has been copied with {}.", asRead.name(), names);
        String key = ColumnRequests.newKey(feed.writer(), feed.topic());
        try (Producer<byte[], byte[]> producer = properties.clients().producer(ProducerProfile.INTERACTIVE)) {
            producer.send(new ProducerRecord<>(
                            InternalTopics.FEEDS,
                            0,
                            key.getBytes(StandardCharsets.UTF_8),
                            Json.mapper().writeValueAsBytes(columns)))
                    .get();
            return key;
        } catch (ExecutionException | JsonProcessingException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "table " + asRead.name() + " has no copy of " + names + ", and none could be requested: "
                            + Causes.root(e).getMessage(),
                    "That needs the right to write to topic '" + InternalTopics.FEEDS
                            + "'. Or query the table once through the SQL port.",
                    e);
        }
    }
}
