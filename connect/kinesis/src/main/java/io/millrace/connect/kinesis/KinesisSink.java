package io.millrace.connect.kinesis;

import io.millrace.base.Backoff;
import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.kinesis.RecordWriter.Outgoing;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.kinesis.KinesisClient;
import software.amazon.awssdk.services.kinesis.model.AccessDeniedException;
import software.amazon.awssdk.services.kinesis.model.DescribeStreamSummaryRequest;
import software.amazon.awssdk.services.kinesis.model.PutRecordsRequest;
import software.amazon.awssdk.services.kinesis.model.PutRecordsRequestEntry;
import software.amazon.awssdk.services.kinesis.model.PutRecordsResponse;
import software.amazon.awssdk.services.kinesis.model.PutRecordsResultEntry;

/**
 * Writes rows as records. A request may be taken in part, since each shard has limits of its own: what was not taken is sent again, after
 * pauses that grow. An epoch is delivered when all of it was taken.
 */
final class KinesisSink implements Sink {
    /** Of one request, keys and all; what the documentation calls 5 MiB. */
    private static final long REQUEST_BYTES = 5L << 20;

    private static final int DEFAULT_RECORD_KIB = 1024;

    /** Shards are over their limits for moments all the time: nobody is told before so many pauses. */
    private static final int QUIET_PAUSES = 5;

    private static final Backoff THROTTLED = Backoff.exponential(Duration.ofMillis(50), Duration.ofSeconds(1));

    private final StreamOptions stream;
    private final WriteOptions writing;
    private final RowType type;
    private final PartitionKeys keys;
    private final Supplier<Encoder> encoders;
    private final Supplier<KinesisClient> clients;
    private final AtomicInteger writers = new AtomicInteger();
    private final RefusedRows refused = new RefusedRows();
    private volatile Patience patience;
    private @Nullable KinesisClient client;
    private int maxRecordBytes = DEFAULT_RECORD_KIB << 10;

    KinesisSink(
            StreamOptions stream,
            WriteOptions writing,
            RowType type,
            PartitionKeys keys,
            Supplier<Encoder> encoders,
            Supplier<KinesisClient> clients) {
        this.stream = stream;
        this.writing = writing;
        this.type = type;
        this.keys = keys;
        this.encoders = encoders;
        this.clients = clients;
        this.patience = patience(writing.patience() == null ? Patience.atStart(false) : writing.patience());
    }

    private Patience patience(@Nullable Duration limit) {
        return new Patience(stream.server(), stream.table(), limit, WriteOptions.PATIENCE);
    }

    @Override
    public void open() throws InterruptedException {
        KinesisClient created = clients.get();
        client = created;
        maxRecordBytes = ask(() -> maxRecordKib(created)) << 10;
        patience = patience(writing.patience());
    }

    /** Also finds out whether the stream exists, unless the user may only put records. */
    private int maxRecordKib(KinesisClient kinesis) {
        DescribeStreamSummaryRequest request = DescribeStreamSummaryRequest.builder()
                .streamARN(stream.arn())
                .streamName(stream.arn() == null ? stream.name() : null)
                .build();
        try {
            return Objects.requireNonNullElse(
                    kinesis.describeStreamSummary(request)
                            .streamDescriptionSummary()
                            .maxRecordSizeInKiB(),
                    DEFAULT_RECORD_KIB);
        } catch (AccessDeniedException e) {
            return DEFAULT_RECORD_KIB;
        }
    }

    @Override
    public SinkWriter createWriter() {
        return new RecordWriter(type, keys, encoders.get(), writers.getAndIncrement());
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        List<Outgoing> request = new ArrayList<>();
        long bytes = 0;
        for (StagedOutput output : staged) {
            RecordWriter.Staged written = (RecordWriter.Staged) output;
            written.refused().forEach(refused::add);
            for (Outgoing record : written.records()) {
                if (record.size() > maxRecordBytes) {
                    refuse(
                            record,
                            "a record of this stream has at most " + maxRecordBytes + " bytes, and this one "
                                    + record.size());
                    continue;
                }
                if (request.size() == writing.recordsAtOnce() || bytes + record.size() > REQUEST_BYTES) {
                    put(request);
                    request = new ArrayList<>();
                    bytes = 0;
                }
                request.add(record);
                bytes += record.size();
            }
        }
        put(request);
        return DELIVERED;
    }

    private void put(List<Outgoing> records) throws InterruptedException {
        List<Outgoing> left = records;
        for (int pauses = 0; !left.isEmpty(); pauses++) {
            List<PutRecordsRequestEntry> entries = left.stream()
                    .map(record -> PutRecordsRequestEntry.builder()
                            .partitionKey(record.partitionKey())
                            .data(SdkBytes.fromByteArrayUnsafe(record.data()))
                            .build())
                    .toList();
            PutRecordsRequest request = PutRecordsRequest.builder()
                    .records(entries)
                    .streamARN(stream.arn())
                    .streamName(stream.arn() == null ? stream.name() : null)
                    .build();
            PutRecordsResponse response;
            try {
                response = ask(() -> opened().putRecords(request));
            } catch (AwsServiceException e) {
                if (writing.failsAtOnce() || StreamClient.classify(e).fault() != Fault.ROW) {
                    throw e;
                }
                putApart(left, e);
                return;
            }
            List<Outgoing> notTaken = new ArrayList<>();
            String reason = "";
            for (int i = 0; i < left.size(); i++) {
                PutRecordsResultEntry result = response.records().get(i);
                if (result.errorCode() != null) {
                    notTaken.add(left.get(i));
                    reason = result.errorCode() + ": " + result.errorMessage();
                    ErrorTable.Entry error = StreamClient.classify(result.errorCode());
                    if (error.fault() == Fault.USER) {
                        throw StreamClient.refusal(error, reason, null, stream);
                    }
                }
            }
            left = notTaken;
            if (left.isEmpty()) {
                patience.answered();
            } else {
                pause(pauses, reason);
            }
        }
    }

    /** One invalid record fails the whole request. */
    private void putApart(List<Outgoing> records, AwsServiceException refusal) throws InterruptedException {
        if (records.size() == 1) {
            refuse(records.get(0), "Kinesis refuses the row: " + refusal.getMessage());
        } else {
            put(records.subList(0, records.size() / 2));
            put(records.subList(records.size() / 2, records.size()));
        }
    }

    private void pause(int pauses, String reason) throws InterruptedException {
        if (writing.failsAtOnce()) {
            throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            stream.server() + " does not accept all rows: " + reason,
                            "Without 'sink.fail-on-error' they are sent again.",
                            null)
                    .with("table", stream.table());
        } else if (pauses < QUIET_PAUSES) {
            TimeUnit.MILLISECONDS.sleep(THROTTLED.delay(pauses + 1L).toMillis());
        } else {
            patience.noAnswer(new IllegalStateException(reason));
        }
    }

    /** Asks until there is an answer, however long the stream is away. */
    private <T> T ask(Supplier<T> request) throws InterruptedException {
        while (true) {
            try {
                return request.get();
            } catch (RuntimeException e) {
                RuntimeException failure = StreamClient.failure(e, stream);
                if (failure instanceof MillraceException
                        || writing.failsAtOnce()
                        || StreamClient.classify(e).fault() == Fault.ROW) {
                    throw failure;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                patience.noAnswer(failure);
            }
        }
    }

    private void refuse(Outgoing record, String reason) {
        refused.add(DeadLetter.refused(null, record.data(), stream.server(), reason));
    }

    private KinesisClient opened() {
        if (client == null) {
            throw new IllegalStateException("the sink is not open");
        }
        return client;
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
