package io.millrace.connect.kafka;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Encodes the rows of one shard as events. */
final class KafkaSinkWriter implements SinkWriter {
    private final KafkaSink.Target target;
    private final @Nullable PartEncoder keyEncoder;
    private final PartEncoder valueEncoder;
    private final @Nullable Integer partitionSeed;
    private final KafkaSink sink;

    /** What this epoch has so far, but for {@link #newestByKey}. */
    private StagedEvents staged = new StagedEvents();

    /** For {@code sink.buffer-flush}: the newest event of each key of this epoch, as far as they fit into memory. */
    private final @Nullable Map<ByteBuffer, ProducerRecord<byte[], byte[]>> newestByKey;

    private long foldedBytes;

    /** @param partitionSeed number of this writer, for partitioner {@code fixed}; null if Kafka chooses partitions */
    KafkaSinkWriter(
            KafkaSink sink,
            KafkaSink.Target target,
            @Nullable PartEncoder keyEncoder,
            PartEncoder valueEncoder,
            @Nullable Integer partitionSeed) {
        this.sink = sink;
        this.target = target;
        this.keyEncoder = keyEncoder;
        this.valueEncoder = valueEncoder;
        this.partitionSeed = partitionSeed;
        this.newestByKey = target.foldsByKey() ? new LinkedHashMap<>() : null;
    }

    @Override
    public void write(Batch batch) {
        write(batch, row -> {});
    }

    @Override
    public void write(Batch batch, IntConsumer refused) {
        if (staged.rows() == 0) {
            staged = new StagedEvents(); // a list that has waited may be tenured, and would get all its events promoted
        }
        for (int row = 0; row < batch.size(); row++) {
            try {
                writeRow(batch, row, target.upsert() && !Batch.isAddition(batch.rowKind(row)));
            } catch (MillraceException e) {
                if (e.code() != ErrorCode.DATA) {
                    throw e;
                }
                staged.refuse(List.of(refused(batch, row, e)));
                deleteKey(batch, row);
                if (sink.isServed()) {
                    refused.accept(row);
                }
            }
        }
    }

    /** The previous row of the key must not pass for the current one. */
    private void deleteKey(Batch batch, int row) {
        try {
            if (target.upsert()) {
                writeRow(batch, row, true);
            }
        } catch (MillraceException e) {
            if (e.code() != ErrorCode.DATA) { // otherwise no row can have that key
                throw e;
            }
        }
    }

    private DeadLetter refused(Batch batch, int row, MillraceException reason) {
        byte[] text = ExternalValues.row(batch, row, target.type()).toString().getBytes(StandardCharsets.UTF_8);
        String hint = reason.hint() == null ? "" : ". " + reason.hint();
        return DeadLetter.refused(null, text, target.topics().toString(), reason.getMessage() + hint);
    }

    /** @param deletes whether to write an event without a value, which is a deletion in an upsert topic */
    private void writeRow(Batch batch, int row, boolean deletes) {
        byte[] key = keyEncoder == null ? null : keyEncoder.encode(batch, row);
        byte[] value = deletes ? null : valueEncoder.encode(batch, row);
        String topic = topic(batch, row);
        Integer partition = partitionSeed == null ? null : partitionSeed % sink.partitionCount(topic);
        ProducerRecord<byte[], byte[]> event = new ProducerRecord<>(
                topic,
                partition,
                target.metadata().timestamp(batch, row),
                key,
                value,
                target.metadata().headers(batch, row));
        if (newestByKey == null || key == null) {
            staged.add(event);
        } else {
            ByteBuffer wrapped = ByteBuffer.wrap(key);
            ProducerRecord<byte[], byte[]> older =
                    newestByKey.remove(wrapped); // the newest takes its place in the order, too
            newestByKey.put(wrapped, event);
            foldedBytes += StagedEvents.heapBytes(event) - (older == null ? 0 : StagedEvents.heapBytes(older));
            if (foldedBytes > StagedEvents.MAX_MEMORY_BYTES) {
                stageFolded();
            }
        }
    }

    private void stageFolded() {
        if (newestByKey != null && !newestByKey.isEmpty()) {
            newestByKey.values().forEach(staged::add);
            newestByKey.clear();
            foldedBytes = 0;
        }
    }

    private String topic(Batch batch, int row) {
        TopicSelection topics = target.topics();
        if (topics.isSingleTopic()) {
            return topics.topics().get(0);
        }
        String topic = target.metadata().topic(batch, row);
        if (topic == null || !topics.matches(topic)) {
            throw new MillraceException(
                            ErrorCode.DATA,
                            "a row is to be written to topic " + (topic == null ? "NULL" : "'" + topic + "'"),
                            "The table allows " + topics + ".",
                            null)
                    .with("table", target.table());
        }
        return topic;
    }

    @Override
    public @Nullable StagedOutput stage() {
        stageFolded();
        StagedEvents ended = staged;
        if (ended.rows() == 0) {
            return null;
        }
        staged = new StagedEvents();
        return ended;
    }

    @Override
    public void close() {
        staged.close();
    }
}
