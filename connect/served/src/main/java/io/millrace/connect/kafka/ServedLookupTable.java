package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.kafka.CompactedTopic;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.runtime.typeutils.InternalSerializers;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows of a served table with a primary key, in memory. An answer has all that was committed when it was asked for: what is new in
 * the topic is read first.
 */
final class ServedLookupTable implements LookupTable, CompactedTopic.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ServedLookupTable.class);

    private final NewTopic topic;
    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final CompactedTopic log;
    private final Decoder decoder;
    private final BatchBuilder read;
    private final TypeSerializer<RowData> serializer;

    /** The parts of a key, in a row of the table and in what is asked for. */
    private final RowData.FieldGetter[] partsOfRow;

    private final RowData.FieldGetter[] partsOfKey;

    /** By the key of its event, each row. */
    private final Map<ByteBuffer, RowData> rows = new HashMap<>();

    /** The same rows by what they are looked up by. */
    private final Map<RowData, Map<ByteBuffer, RowData>> byKey = new HashMap<>();

    private boolean isTopicCreated;

    ServedLookupTable(ClientProperties properties, NewTopic topic, LookupRequest request, Decoder decoder) {
        this.topic = topic;
        this.properties = properties;
        this.decoder = decoder;
        RowType type = request.producedType();
        this.read = new BatchBuilder(type);
        this.serializer = InternalSerializers.create(type);
        this.partsOfRow = request.keyColumns().stream()
                .map(column -> RowData.createFieldGetter(type.getTypeAt(column), column))
                .toArray(RowData.FieldGetter[]::new);
        this.partsOfKey = new RowData.FieldGetter[partsOfRow.length];
        for (int i = 0; i < partsOfKey.length; i++) {
            partsOfKey[i] = RowData.createFieldGetter(request.keyType().getTypeAt(i), i);
        }
        this.retries = BrokerRetries.whileReading(properties, request.table().name());
        this.log = new CompactedTopic(properties.clients(), topic.name());
    }

    @Override
    public synchronized List<Collection<RowData>> find(List<RowData> keys) throws InterruptedException {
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
        return keys.stream().map(this::find).toList();
    }

    private Collection<RowData> find(RowData key) {
        return List.copyOf(byKey.getOrDefault(parts(key, partsOfKey), Map.of()).values());
    }

    @Override
    public void reset() {
        rows.clear();
        byKey.clear();
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> event) {
        ByteBuffer name = ByteBuffer.wrap(event.key());
        RowData before = rows.remove(name);
        if (before != null) {
            RowData key = parts(before, partsOfRow);
            Map<ByteBuffer, RowData> same = byKey.get(key);
            same.remove(name);
            if (same.isEmpty()) {
                byKey.remove(key);
            }
        }
        RowData row = event.value() == null ? null : decode(event);
        if (row != null) {
            rows.put(name, row);
            byKey.computeIfAbsent(parts(row, partsOfRow), key -> new LinkedHashMap<>())
                    .put(name, row);
        }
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
        return serializer.copy(new BatchRow(read.build()).at(0));
    }

    private static RowData parts(RowData from, RowData.FieldGetter[] getters) {
        GenericRowData parts = new GenericRowData(getters.length);
        for (int i = 0; i < getters.length; i++) {
            parts.setField(i, getters[i].getFieldOrNull(from));
        }
        return parts;
    }

    @Override
    public synchronized void close() {
        log.close();
    }
}
