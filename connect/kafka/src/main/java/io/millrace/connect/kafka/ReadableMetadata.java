package io.millrace.connect.kafka;

import io.millrace.connect.TableOptions;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.NotNativeException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.StringData;
import org.apache.kafka.common.header.Header;

/** What Kafka knows of an event besides its bytes, by the keys and in the types of Flink's connector. */
enum ReadableMetadata implements EventMetadata {
    /** STRING NOT NULL. */
    TOPIC("topic") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            appendText(events.partition().topic(), into);
        }
    },
    /** INT NOT NULL. */
    PARTITION("partition") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            ((IntColumnBuilder) into).append(events.partition().partition());
        }
    },
    /** MAP of STRING to BYTES, NOT NULL; of several headers of one name the last. */
    HEADERS("headers") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            Map<StringData, byte[]> headers = new HashMap<>();
            for (Header header : events.headers(event)) {
                headers.put(StringData.fromString(header.key()), header.value());
            }
            into.appendInternal(new GenericMapData(headers));
        }
    },
    /** INT. */
    LEADER_EPOCH("leader-epoch") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            if (events.leaderEpoch(event) != Events.NO_LEADER_EPOCH) {
                ((IntColumnBuilder) into).append(events.leaderEpoch(event));
            } else {
                into.appendNull();
            }
        }
    },
    /** BIGINT NOT NULL. */
    OFFSET("offset") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            ((LongColumnBuilder) into).append(events.offset(event));
        }
    },
    /** TIMESTAMP_LTZ(3) NOT NULL: milliseconds. */
    TIMESTAMP("timestamp") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            ((LongColumnBuilder) into).append(events.timestamp(event));
        }
    },
    /** STRING NOT NULL: {@code NoTimestampType}, {@code CreateTime} or {@code LogAppendTime}. */
    TIMESTAMP_TYPE("timestamp-type") {
        @Override
        public void append(Events events, int event, ColumnBuilder into) {
            appendText(events.timestampType(event).toString(), into);
        }
    };

    private final String key;

    ReadableMetadata(String key) {
        this.key = key;
    }

    private static void appendText(String text, ColumnBuilder into) {
        appendBytes(text.getBytes(StandardCharsets.UTF_8), into);
    }

    static void appendBytes(byte[] bytes, ColumnBuilder into) {
        ((BytesColumnBuilder) into).append(bytes, 0, bytes.length);
    }

    /** The metadata of these keys, in order. */
    static List<EventMetadata> of(List<String> keys, TableOptions options) {
        List<EventMetadata> found = new ArrayList<>();
        for (String key : keys) {
            if (key.startsWith("value.")) {
                throw new NotNativeException(
                        "metadata '" + key + "' of table " + options.table().name(),
                        "Read the topic with the format 'json', and declare the event's own fields, such as source struct<ts_ms bigint> (ROW in Flink's dialect).");
            }
            found.add(Arrays.stream(values())
                    .filter(metadata -> metadata.key.equals(key))
                    .findFirst()
                    .orElseThrow(() -> options.wrong("Kafka events have no metadata '" + key + "'", null)));
        }
        return found;
    }
}
