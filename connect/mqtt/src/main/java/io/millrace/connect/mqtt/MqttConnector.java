package io.millrace.connect.mqtt;

import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * {@code 'connector' = 'mqtt'}: reads the messages of topics into the log, and sends rows as messages. What names the client library is in
 * other classes, which are loaded when there is such a table.
 */
public final class MqttConnector extends FedConnector {
    private static final ConfigOption<List<String>> TOPIC = ConfigOptions.key("topic")
            .stringType()
            .asList()
            .noDefaultValue()
            .withDescription("Topics to read, which may have the wildcards + and #; or the one to write to.");
    private static final ConfigOption<Boolean> RETAIN = ConfigOptions.key("sink.retain")
            .booleanType()
            .defaultValue(false)
            .withDescription("Whether the broker keeps the last message of each topic for who comes later.");

    @Override
    public String identifier() {
        return "mqtt";
    }

    @Override
    public Contract contract() {
        return Contract.SOURCE
                .with(LAG_OF_FEED)
                .limiting(
                        Clause.GAPS,
                        "A lost session is reported. Messages that are dropped from the broker's full queue, at QoS 0, or with a `session.expiry` of 0 are not.");
    }

    @Override
    public @Nullable String placeholder(String option) {
        return option.equals("url") ? "mqtt://placeholder.invalid:1883" : null;
    }

    @Override
    protected Set<String> headers() {
        return Set.of(
                Message.TOPIC,
                Message.QOS,
                Message.RETAINED,
                Message.CONTENT_TYPE,
                Message.RESPONSE_TOPIC,
                Message.USER_PROPERTIES);
    }

    @Override
    protected FeedTable read(TableOptions options) {
        BrokerOptions broker = BrokerOptions.read(options);
        List<String> filters = options.get(TOPIC);
        filters.forEach(filter -> TopicPattern.checkFilter(filter, options));
        options.allow(List.of(RETAIN, FactoryUtil.SINK_PARALLELISM));
        return new FeedTable(() -> new MqttFeed(broker, filters), false, formatOptions(options));
    }

    /** The user counts, because a broker shows each one other topics. */
    @Override
    protected FeedIdentity identity(TableOptions options) {
        BrokerOptions broker = BrokerOptions.read(options);
        String clientId = BrokerOptions.CLIENT_ID.key();
        Map<String, String> selection =
                FeedIdentity.given(options, Set.of(clientId, BrokerOptions.USERNAME.key())::contains);
        selection.put(TOPIC.key(), String.join(";", new TreeSet<>(options.get(TOPIC))));
        return new FeedIdentity(broker.host() + ":" + broker.port(), selection, clientId);
    }

    @Override
    protected ConfigOption<List<String>> inputsOption() {
        return TOPIC;
    }

    @Override
    protected boolean overlaps(TableOptions one, TableOptions other) {
        return identity(one).server().equals(identity(other).server())
                && one.get(TOPIC).stream()
                        .anyMatch(first -> other.get(TOPIC).stream()
                                .anyMatch(second -> mayMatchSameTopic(levels(first), levels(second))));
    }

    private static List<String> levels(String filter) {
        return List.of(filter.replaceFirst("^\\$share/[^/]+/", "").split("/", -1));
    }

    private static boolean mayMatchSameTopic(List<String> one, List<String> other) {
        if (one.equals(List.of("#")) || other.equals(List.of("#"))) {
            return true;
        } else if (one.isEmpty() || other.isEmpty()) {
            return one.equals(other);
        }
        return (one.get(0).equals("+") || other.get(0).equals("+") || one.get(0).equals(other.get(0)))
                && mayMatchSameTopic(one.subList(1, one.size()), other.subList(1, other.size()));
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        BrokerOptions broker = BrokerOptions.read(options);
        TopicPattern topic = TopicPattern.read(String.join(";", options.get(TOPIC)), request.consumedType(), options);
        Formats.Chosen format = writtenFormat(options);
        MessageWriter.Form form =
                new MessageWriter.Form(request.consumedType(), topic, options.get(RETAIN), hasChanges(format));
        options.withoutEffect(FactoryUtil.SINK_PARALLELISM, "one connection sends all rows");
        allowReading(options);
        Sink sink = new MqttSink(broker.asWriter(), form, format.encoders(EncoderRequest.all(request.consumedType())));
        options.checkAllRead();
        return sink;
    }

    private static boolean hasChanges(Formats.Chosen format) {
        return !format.encodedRowKinds().equals(Set.of(RowKind.INSERT));
    }

    /** Rows that change come as they are afterwards, unless the format tells of changes. */
    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        if (hasChanges(writtenFormat(new TableOptions(table)))) {
            return given;
        }
        Set<RowKind> kinds = EnumSet.copyOf(given);
        kinds.remove(RowKind.UPDATE_BEFORE);
        return kinds;
    }
}
