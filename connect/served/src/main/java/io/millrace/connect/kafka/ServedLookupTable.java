package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.spill.MemoryBudget;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.table.data.RowData;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows of a served table with a primary key, copied from its topic. An answer has all that was committed when it was asked for: what is new in
 * the topic is read first.
 */
final class ServedLookupTable implements LookupTable, CompactedTopic.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ServedLookupTable.class);

    /** Spills the copies that nobody asks while others need their memory. */
    private static final Executor SPILLER = Threads.onDemand("millrace-lookup-spill", 1);

    private final NewTopic topic;
    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final CompactedTopic log;
    private final Decoder decoder;
    private final BatchBuilder read;
    private final LookupRows rows;
    private final AtomicBoolean isPressed = new AtomicBoolean();

    private boolean isTopicCreated;

    /** Of a spill in the background. */
    private @Nullable MillraceException failure;

    ServedLookupTable(ClientProperties properties, NewTopic topic, LookupRequest request, Decoder decoder) {
        this.topic = topic;
        this.properties = properties;
        this.decoder = decoder;
        this.read = new BatchBuilder(request.producedType());
        this.retries = BrokerRetries.whileReading(properties, request.table().name());
        this.log = new CompactedTopic(properties.clients(), topic.name());
        this.rows = new LookupRows(
                request.producedType(),
                request.keyColumns(),
                MemoryBudget.ofProcess(),
                tableOf(topic.name()),
                this::onPressure);
    }

    /** The name by which the memory budget knows the table of a topic. */
    private static String tableOf(String topic) {
        return topic.startsWith(InternalTopics.SERVED_PREFIX)
                ? topic.substring(InternalTopics.SERVED_PREFIX.length())
                : topic;
    }

    private void onPressure() {
        if (isPressed.compareAndSet(false, true)) {
            SPILLER.execute(this::fit);
        }
    }

    private synchronized void fit() {
        isPressed.set(false);
        try {
            rows.fit();
        } catch (MillraceException e) {
            failure = e;
        }
    }

    @Override
    public synchronized List<Collection<RowData>> find(List<RowData> keys) throws InterruptedException {
        if (failure != null) {
            throw failure;
        }
        if (!isTopicCreated) {
            try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
                topics.create(topic); // whoever fills it may not have begun
            }
            isTopicCreated = true;
        }
        retries.retry(() -> {
            log.readToEnd(this);
            return true;
        });
        List<Collection<RowData>> found = keys.stream().map(rows::find).toList();
        rows.fit();
        return found;
    }

    @Override
    public void reset() {
        rows.clear();
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> event) {
        byte[] value = event.value();
        rows.put(event.key(), value == null ? null : decode(event), value == null ? 0 : value.length);
    }

    private @Nullable RowData decode(ConsumerRecord<byte[], byte[]> event) {
        try {
            decoder.decode(event.value(), 0, event.value().length, read, Decoder.RowEnd.PLAIN);
        } catch (DecodeException e) {
            LOG.warn(
                    "A row is left out when rows are looked up ({} partition {} offset {}): {}",
                    topic.name(),
                    event.partition(),
                    event.offset(),
                    e.getMessage());
            return null;
        }
        return new BatchRow(read.build()).at(0);
    }

    @Override
    public void close() {
        rows.cancelWaiting();
        synchronized (this) {
            rows.close();
            log.close();
        }
    }
}
