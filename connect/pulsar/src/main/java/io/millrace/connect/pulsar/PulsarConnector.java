package io.millrace.connect.pulsar;

import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * {@code 'connector' = 'pulsar'}, with the options of Flink's connector. Pulsar deletes what all subscriptions have read, if nobody has told
 * it otherwise; so messages are read once, into the log. The classes of its client are loaded when there is such a table.
 */
public final class PulsarConnector extends FedConnector {
    @Override
    public String identifier() {
        return "pulsar";
    }

    @Override
    public Contract contract() {
        return Contract.SOURCE
                .with(WATERMARKS_OF_FEED)
                .with(LAG_OF_FEED)
                .limiting(
                        Clause.GAPS,
                        "Deleted messages are noticed only at a reconnect, and only if their producer continues with consecutive sequence ids.");
    }

    @Override
    public @Nullable String placeholder(String option) {
        return option.equals("service-url") ? "pulsar://placeholder.invalid:6650" : null;
    }

    @Override
    protected String timestampKey() {
        return MessageEvents.PUBLISH_TIME;
    }

    @Override
    protected Set<String> headers() {
        return MessageEvents.TEXTS;
    }

    @Override
    protected Map<String, LogicalType> typedHeaders() {
        return MessageEvents.VALUES;
    }

    @Override
    public Map<String, LogicalType> writableMetadata(TableDefinition table) {
        return MessageEvents.WRITABLE;
    }

    @Override
    protected FeedTable read(TableOptions options) {
        ServiceOptions service = ServiceOptions.read(options);
        ReadOptions reading = ReadOptions.read(options);
        options.allow(WriteOptions.ALL);
        MessageLayout.read(options, formats());
        return new FeedTable(() -> new PulsarFeed(service, reading), false, MessageLayout.inTheLog(options));
    }

    @Override
    protected FeedIdentity identity(TableOptions options) {
        ServiceOptions service = ServiceOptions.read(options);
        Map<String, String> selection = FeedIdentity.given(
                options, key -> key.startsWith("source.start.") || key.equals("source.subscription-name"));
        selection.put("topics", String.join(";", new TreeSet<>(service.topics())));
        return new FeedIdentity(service.url(), selection, null);
    }

    @Override
    protected ConfigOption<List<String>> inputsOption() {
        return ServiceOptions.TOPICS;
    }

    @Override
    protected boolean mergesPartitions() {
        return true;
    }

    /** One cluster can have several addresses, so these do not count within one table. */
    @Override
    protected boolean overlaps(TableOptions one, TableOptions other) {
        ServiceOptions first = ServiceOptions.read(one);
        ServiceOptions second = ServiceOptions.read(other);
        return (first.url().equals(second.url()) || first.table().equals(second.table()))
                && !Collections.disjoint(first.wholeTopics(), second.wholeTopics());
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        ServiceOptions service = ServiceOptions.read(options);
        WriteOptions writing = WriteOptions.read(options);
        MessageLayout layout = MessageLayout.read(options, formats());
        options.allow(ReadOptions.ALL);
        allowReading(options);
        if (service.topics().size() > 1) {
            throw options.wrong("'topics' names more than one topic to write to", "Declare a table for each.");
        }
        Supplier<Encoder> values = encoders(request, layout.format(), layout.valueFields());
        Formats.Chosen keyFormat = layout.keyFormat();
        Supplier<Encoder> keys = keyFormat == null ? null : encoders(request, keyFormat, layout.keyFields());
        options.checkAllRead();
        return new PulsarSink(
                service,
                writing,
                () -> new MessageWriter(request, keys == null ? null : keys.get(), values.get()),
                ServiceClient::create);
    }

    private static Supplier<Encoder> encoders(SinkRequest request, Formats.Chosen format, List<String> fields) {
        RowType physical = request.table().physicalType();
        List<Integer> columns = fields.stream().map(physical::getFieldIndex).toList();
        RowType type = new RowType(
                false, columns.stream().map(physical.getFields()::get).toList());
        return format.encoders(new EncoderRequest(type, columns));
    }

    /** A topic takes what its format has: with most of them a query whose rows change is refused when it is planned. */
    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return MessageLayout.read(new TableOptions(table), formats()).format().encodedRowKinds();
    }
}
