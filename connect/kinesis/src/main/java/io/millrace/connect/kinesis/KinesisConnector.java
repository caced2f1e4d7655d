package io.millrace.connect.kinesis;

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
import java.util.Map;
import java.util.Set;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * {@code 'connector' = 'kinesis'}, with the options of Flink's connector. A stream keeps its records for a day and lets each shard be read
 * five times a second by all who read together; so they are read once, into the log. The classes of Amazon's library are loaded when
 * there is such a table.
 */
public final class KinesisConnector extends FedConnector {
    @Override
    public String identifier() {
        return "kinesis";
    }

    @Override
    public Contract contract() {
        return Contract.SOURCE.with(WATERMARKS_OF_FEED).with(LAG_OF_FEED);
    }

    @Override
    public @Nullable String placeholder(String option) {
        return switch (option) {
            case "stream.arn" -> "arn:aws:kinesis:us-east-1:000000000000:stream/placeholder";
            case "aws.region" -> "us-east-1";
            default -> null;
        };
    }

    @Override
    protected Set<String> headers() {
        return Set.of(ShardRecords.SHARD, ShardRecords.SEQUENCE_NUMBER);
    }

    @Override
    protected FeedTable read(TableOptions options) {
        StreamOptions stream = StreamOptions.read(options);
        ReadOptions reading = ReadOptions.read(options);
        options.allow(WriteOptions.ALL);
        return new FeedTable(
                () -> new KinesisFeed(stream, reading, () -> StreamClient.create(stream)),
                false,
                formatOptions(options));
    }

    @Override
    protected FeedIdentity identity(TableOptions options) {
        StreamOptions stream = StreamOptions.read(options);
        Map<String, String> selection = FeedIdentity.given(options, key -> key.startsWith("source.init."));
        selection.put("stream", stream.arn() == null ? stream.name() : stream.arn());
        return new FeedIdentity(
                stream.endpoint() == null ? stream.region() : stream.endpoint().toString(), selection, null);
    }

    @Override
    protected boolean mergesPartitions() {
        return true;
    }

    @Override
    protected boolean overlaps(TableOptions one, TableOptions other) {
        StreamOptions first = StreamOptions.read(one);
        StreamOptions second = StreamOptions.read(other);
        return first.name().equals(second.name())
                && first.region().equals(second.region())
                && (first.arn() == null || second.arn() == null || first.arn().equals(second.arn()));
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        StreamOptions stream = StreamOptions.read(options);
        WriteOptions writing = WriteOptions.read(options);
        Formats.Chosen format = writtenFormat(options);
        options.allow(ReadOptions.ALL);
        allowReading(options);
        PartitionKeys keys = PartitionKeys.of(request.table(), request.consumedType(), writing, options);
        Sink sink = new KinesisSink(
                stream,
                writing,
                request.consumedType(),
                keys,
                format.encoders(EncoderRequest.all(request.consumedType())),
                () -> StreamClient.create(stream));
        options.checkAllRead();
        return sink;
    }

    /** A stream takes what its format has: with most of them a query whose rows change is refused when it is planned. */
    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return writtenFormat(new TableOptions(table)).encodedRowKinds();
    }

    @Override
    public boolean takesPartitions() {
        return true;
    }
}
