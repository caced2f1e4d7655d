package io.millrace.connect.mqtt;

import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import io.millrace.connect.TableOptions;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** The topic that a row is sent to: a text, in which {@code {column}} stands for what the row has there. */
final class TopicPattern {
    private static final Pattern COLUMN = Pattern.compile("\\{([^{}]*)}");

    private final RowType type;

    /** Texts and, behind each but the last, the index of a column. */
    private final List<String> texts = new ArrayList<>();

    private final List<Integer> columns = new ArrayList<>();

    private TopicPattern(RowType type) {
        this.type = type;
    }

    static TopicPattern read(String topic, RowType type, TableOptions options) {
        TopicPattern pattern = new TopicPattern(type);
        Matcher matcher = COLUMN.matcher(topic);
        int end = 0;
        while (matcher.find()) {
            int column = type.getFieldIndex(matcher.group(1));
            if (column < 0) {
                throw options.wrong(
                        "'topic' has " + matcher.group() + ", which is not a column",
                        "Columns are " + String.join(", ", type.getFieldNames()) + ".");
            }
            pattern.texts.add(topic.substring(end, matcher.start()));
            pattern.columns.add(column);
            end = matcher.end();
        }
        pattern.texts.add(topic.substring(end));
        try {
            MqttTopic.of(matcher.replaceAll("x"));
        } catch (IllegalArgumentException e) {
            throw options.wrong(
                    "'" + topic + "' is not a valid topic to write to",
                    "It cannot contain wildcards; {column} is replaced with the row's value.");
        }
        return pattern;
    }

    boolean hasColumns() {
        return !columns.isEmpty();
    }

    /** What is read may have wildcards. */
    static void checkFilter(String filter, TableOptions options) {
        try {
            MqttTopicFilter.of(filter);
        } catch (IllegalArgumentException e) {
            throw options.wrong(
                    "'topic' names '" + filter + "', which is not a valid topic filter: " + e.getMessage(), null);
        }
    }

    /** @throws MillraceException of {@link ErrorCode#DATA} when the row gives none */
    String of(Batch batch, int row) {
        StringBuilder topic = new StringBuilder(texts.get(0));
        for (int i = 0; i < columns.size(); i++) {
            int column = columns.get(i);
            @Nullable Object value = Values.get(batch.column(column), type.getTypeAt(column), row);
            String level = value == null ? "" : value.toString();
            if (level.isEmpty() || level.indexOf('+') >= 0 || level.indexOf('#') >= 0 || level.indexOf(0) >= 0) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "column '" + type.getFieldNames().get(column) + "' cannot be in a topic: "
                                + (value == null ? "NULL" : "'" + level + "'"));
            }
            topic.append(level).append(texts.get(i + 1));
        }
        return topic.toString();
    }
}
