package io.millrace.bench.micro;

import io.millrace.bench.event.EventField;
import io.millrace.connect.TableOptions;
import io.millrace.connect.avro.AvroFormat;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.types.logical.RowType;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Nanoseconds to decode an event of {@link JsonDecodeBenchmark} that is written in Avro. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class AvroDecodeBenchmark {
    private static final RowType FLAT = (RowType) JsonDecodeBenchmark.FLAT.copy(false);
    private static final RowType NESTED = (RowType) EventField.tableType().copy(false);

    private final byte[][] events = new byte[JsonDecodeBenchmark.EVENTS][];
    private final byte[][] bids = new byte[JsonDecodeBenchmark.EVENTS][];
    private final BatchBuilder nested = new BatchBuilder(NESTED);
    private final BatchBuilder flat = new BatchBuilder(FLAT);
    private final Decoder all = decoder(DecoderRequest.all(NESTED));
    private final Decoder typeAndBid =
            decoder(new DecoderRequest(NESTED, List.of(0, 1, 2, 3), List.of(true, false, false, true)));
    private final Decoder wholeBid = decoder(DecoderRequest.all(FLAT));
    private final Decoder threeNumbers = decoder(new DecoderRequest(
            FLAT, List.of(0, 1, 2, 3, 4, 5, 6), List.of(true, true, true, false, false, false, false)));

    private static TableOptions options(RowType type) {
        TableDefinition table = new TableDefinition("t", "t", type, List.of(), List.of(), Map.of("connector", "none"));
        return new TableOptions(table).under("avro.");
    }

    private static Decoder decoder(DecoderRequest request) {
        return new AvroFormat().decoders(options(request.type()), request).get();
    }

    @Setup
    public void write() throws Exception {
        JsonDecodeBenchmark json = new JsonDecodeBenchmark();
        json.write();
        encode(json.eventAllFields(), NESTED, events);
        encode(json.flatBid(), FLAT, bids);
    }

    private static void encode(Batch batch, RowType type, byte[][] into) {
        Encoder encoder = new AvroFormat()
                .encoders(options(type), EncoderRequest.all(type))
                .get();
        ByteSink bytes = new ByteSink();
        for (int row = 0; row < into.length; row++) {
            bytes.clear();
            encoder.encode(batch, row, bytes);
            into[row] = bytes.toByteArray();
        }
    }

    @Benchmark
    @OperationsPerInvocation(JsonDecodeBenchmark.EVENTS)
    public Batch eventAllFields() throws Exception {
        return JsonDecodeBenchmark.decode(all, events, nested);
    }

    @Benchmark
    @OperationsPerInvocation(JsonDecodeBenchmark.EVENTS)
    public Batch eventTypeAndBid() throws Exception {
        return JsonDecodeBenchmark.decode(typeAndBid, events, nested);
    }

    @Benchmark
    @OperationsPerInvocation(JsonDecodeBenchmark.EVENTS)
    public Batch flatBid() throws Exception {
        return JsonDecodeBenchmark.decode(wholeBid, bids, flat);
    }

    @Benchmark
    @OperationsPerInvocation(JsonDecodeBenchmark.EVENTS)
    public Batch flatBidThreeNumbers() throws Exception {
        return JsonDecodeBenchmark.decode(threeNumbers, bids, flat);
    }
}
