package io.millrace.connect.kafka;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.connect.records.RecordEncoder;
import io.millrace.connect.records.WrittenRows;
import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.kafka.BatchHeaders;
import io.millrace.kafka.EpochHeaders;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProduceClient;
import io.millrace.kafka.ProducerProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the columns of served tables straight into record batches, and gives the committed batches to the readers in this process. It does not tell
 * which record a broker refuses: a {@link RecordProducer} repeats a failed transaction.
 */
final class BatchProducer implements TransactionalProducer {
    /** The open batches of a topic with many partitions share this much. */
    private static final int OPEN_BYTES_PER_TOPIC = 4 << 20;

    /** Each batch takes a request. This is just below what brokers accept and consumers fetch by default. */
    private static final int MAX_BATCH_BYTES = 1_000_000;

    /** A reader decompresses a batch as a whole, and decodes it from the processor's cache. */
    private static final int MAX_COMPRESSED_BATCH_BYTES = 256 << 10;

    private static final int MIN_BATCH_BYTES = 16 << 10;
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    private final ProduceClient client;
    private final BatchHandover handover;
    private final ByteSink key = new ByteSink();
    private final ByteSink value = new ByteSink();

    /** Only for a stream's feeds, whose codec nobody has chosen. Their batches are not handed over. */
    private final boolean compresses;

    // Consecutive events often have the same headers.
    private Header[] lastHeaders = {};
    private byte[] encodedHeaders = RecordBatchWriter.headers();

    // Of the open transaction.
    private final Map<TopicPartition, OpenBatch> open = new LinkedHashMap<>();
    private final Map<String, Integer> partitionCounts = new HashMap<>();

    /** By topic, the partition that rows without a key go to. It changes with each batch. */
    private final Map<String, Integer> turns = new HashMap<>();

    BatchProducer(KafkaClients clients, ClientProperties properties) {
        this.client = new ProduceClient(clients.settings(ProducerProfile.TRANSACTIONAL_SINK));
        this.compresses = properties.compresses();
        this.handover = new BatchHandover(client, properties);
    }

    /** The records of one partition that are not sent yet. */
    private final class OpenBatch {
        private final TopicPartition partition;
        private final RecordBatchWriter writer;
        private final List<ProduceClient.Listener> listeners = new ArrayList<>();
        private int records;

        OpenBatch(TopicPartition partition) {
            this.partition = partition;
            int share = Math.max(MIN_BATCH_BYTES, OPEN_BYTES_PER_TOPIC / partitionCount(partition.topic()));
            this.writer = new RecordBatchWriter(Math.min(
                    Math.min(share, compresses ? MAX_COMPRESSED_BATCH_BYTES : MAX_BATCH_BYTES),
                    client.maxBatchBytes(partition.topic())));
            if (!compresses) {
                handover.beforeWriting(partition);
            }
        }

        boolean tryAdd(long millis, @Nullable ByteSink recordKey, @Nullable ByteSink recordValue, byte[] headers) {
            boolean fits = writer.tryAdd(records, millis, recordKey, recordValue, headers);
            records += fits ? 1 : 0;
            return fits;
        }

        void send() {
            if (records == 0) {
                return;
            }
            byte[] batch = compresses ? BatchHeaders.compressed(writer.batches()) : writer.toByteArray();
            List<ProduceClient.Listener> waiting = List.copyOf(listeners);
            writer.clear();
            listeners.clear();
            records = 0;
            turns.put(partition.topic(), partition.partition() + 1);
            client.send(partition, batch, (offset, appendMillis) -> {
                handover.addBatch(partition, batch, offset, appendMillis < 0);
                waiting.forEach(listener -> listener.stored(offset, appendMillis));
            });
        }
    }

    @Override
    public void initTransactions() {
        client.init();
    }

    @Override
    public void beginTransaction() {
        open.clear();
        partitionCounts.clear();
        handover.cancel();
    }

    private int partitionCount(String topic) {
        return partitionCounts.computeIfAbsent(topic, client::partitionCount);
    }

    private int partitionOf(String topic, byte @Nullable [] recordKey) {
        int count = partitionCount(topic);
        return count == 1
                ? 0
                : recordKey == null
                        ? turns.getOrDefault(topic, 0) % count
                        : BuiltInPartitioner.partitionForKey(recordKey, count);
    }

    private OpenBatch batchOf(String topic, int partition) {
        return open.computeIfAbsent(new TopicPartition(topic, partition), OpenBatch::new);
    }

    @Override
    public void send(ProducerRecord<byte[], byte[]> event, Callback callback) {
        OpenBatch batch = batchOf(
                event.topic(), event.partition() == null ? partitionOf(event.topic(), event.key()) : event.partition());
        long millis = event.timestamp() == null ? System.currentTimeMillis() : event.timestamp();
        Header[] headers = event.headers().toArray();
        if (!Arrays.equals(headers, lastHeaders)) {
            lastHeaders = headers;
            encodedHeaders = RecordBatchWriter.headers(headers);
        }
        if (compresses && StagedEvents.size(event) > Limits.MAX_EVENT_BYTES / 2) {
            throw new RecordTooLargeException("only Kafka's producer checks the size of an event before compression");
        }
        while (!batch.tryAdd(millis, copy(event.key(), key), copy(event.value(), value), encodedHeaders)) {
            batch.send();
        }
        int index = batch.records - 1;
        batch.listeners.add((offset, appendMillis) -> callback.onCompletion(
                new RecordMetadata(batch.partition, offset, index, appendMillis < 0 ? millis : appendMillis, -1, -1),
                null));
    }

    private static @Nullable ByteSink copy(byte @Nullable [] bytes, ByteSink into) {
        if (bytes == null) {
            return null;
        }
        into.clear();
        into.put(bytes);
        return into;
    }

    @Override
    public boolean sendColumns(TransactionPart part, EpochHeaders headers) {
        List<StagedColumns> all = part.columns();
        if (all == null) {
            return false;
        }
        long firstIndex = 0;
        for (StagedColumns columns : all) {
            for (Batch batch : columns.batches()) {
                if (batch.size() > 0) {
                    new OutgoingRows(part, firstIndex, columns, batch, headers).send();
                }
                firstIndex += batch.size();
            }
        }
        return true;
    }

    /** One batch of columns on its way into record batches. */
    private final class OutgoingRows {
        private final TransactionPart part;
        private final long firstIndex;
        private final StagedColumns columns;
        private final Batch batch;
        private final long millis;
        private final byte[] ofAnyRow;
        private final byte[] ofLastRow;

        /** @param firstIndex of its first row among the events of the part */
        OutgoingRows(TransactionPart part, long firstIndex, StagedColumns columns, Batch batch, EpochHeaders headers) {
            this.part = part;
            this.firstIndex = firstIndex;
            this.columns = columns;
            this.batch = batch;
            this.millis = headers.header().timeMillis();
            this.ofAnyRow = RecordBatchWriter.headers(headers.ofAnyRow());
            this.ofLastRow = RecordBatchWriter.headers(headers.ofLast(columns.topic(), batch.size()));
        }

        void send() {
            String topic = columns.topic();
            int count = partitionCount(topic);
            if (count == 1 || columns.encoder().encodeKey(batch, 0) == null) {
                send(batchOf(topic, partitionOf(topic, null)), null, batch.size());
                return;
            }
            int[][] rows = WrittenRows.byPartition(columns.encoder().partitions(batch, count), count);
            for (int partition = 0; partition < count; partition++) {
                if (rows[partition].length > 0) {
                    send(batchOf(topic, partition), rows[partition], rows[partition].length);
                }
            }
        }

        private void send(OpenBatch out, int @Nullable [] rows, int count) {
            int next = 0;
            while (next < count) {
                int firstRecord = out.records;
                int from = next;
                int to = fill(out, rows, from, count);
                if (to > from) {
                    out.listeners.add((offset, appendMillis) -> {
                        WrittenRows written =
                                new WrittenRows(columns.type(), batch, rows, from, to, offset + firstRecord);
                        part.acknowledged(firstIndex, out.partition, written, appendMillis < 0);
                        handover.addRows(out.partition, written);
                    });
                }
                if (to < count) {
                    out.send();
                }
                next = to;
            }
        }

        /** Returns the index of the first row that does not fit. */
        private int fill(OpenBatch out, int @Nullable [] rows, int from, int count) {
            RecordEncoder encoder = columns.encoder();
            int last = batch.size() - 1;
            for (int index = from; index < count; index++) {
                int row = rows == null ? index : rows[index];
                if (!out.tryAdd(
                        millis,
                        encoder.encodeKey(batch, row),
                        encoder.encodeValue(batch, row),
                        row == last ? ofLastRow : ofAnyRow)) {
                    return index;
                }
            }
            return count;
        }
    }

    @Override
    public void commitTransaction() {
        open.values().forEach(OpenBatch::send);
        open.clear();
        client.flush();
        handover.beforeCommit();
        client.commit();
    }

    @Override
    public void handOver() {
        handover.afterCommit();
    }

    @Override
    public void abortTransaction() {
        open.clear();
        handover.cancel();
        client.abort();
    }

    @Override
    public void disconnect() {
        client.close(Duration.ZERO);
    }

    @Override
    public void close() {
        client.close(CLOSE_TIMEOUT);
    }
}
