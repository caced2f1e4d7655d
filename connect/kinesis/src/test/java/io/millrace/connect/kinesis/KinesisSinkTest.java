package io.millrace.connect.kinesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.SinkContract;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.table.factories.FactoryUtil;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.kinesis.KinesisClient;
import software.amazon.awssdk.services.kinesis.model.AccessDeniedException;
import software.amazon.awssdk.services.kinesis.model.DescribeStreamSummaryRequest;
import software.amazon.awssdk.services.kinesis.model.DescribeStreamSummaryResponse;
import software.amazon.awssdk.services.kinesis.model.KinesisException;
import software.amazon.awssdk.services.kinesis.model.PutRecordsRequest;
import software.amazon.awssdk.services.kinesis.model.PutRecordsRequestEntry;
import software.amazon.awssdk.services.kinesis.model.PutRecordsResponse;
import software.amazon.awssdk.services.kinesis.model.PutRecordsResultEntry;

/** Errors, permissions and limits that the emulator does not have. */
class KinesisSinkTest extends SinkContract {

    private final List<PutRecordsRequestEntry> received = new CopyOnWriteArrayList<>();
    private volatile @Nullable String requestError;
    private volatile @Nullable String recordError;

    @Override
    protected Sink newSink() {
        return sink(1024);
    }

    @Override
    protected Collection<Integer> storedIds() {
        return received.stream()
                .map(record -> Integer.valueOf(record.data().asUtf8String().replaceAll("\\D", "")))
                .toList();
    }

    @Override
    protected List<BadRow> badRows() {
        return List.of(
                new BadRow(
                        "larger than the known limit",
                        id -> TestRow.row(id, "x".repeat(2 << 20)),
                        "at most 1048576 bytes"),
                new BadRow(
                        "fails the whole request", id -> TestRow.row(id, "invalid"), "failed to satisfy constraint"));
    }

    @Override
    protected List<PassingFault> passingFaults() {
        return List.of(
                new PassingFault(
                        "a throttled shard",
                        () -> recordError = "ProvisionedThroughputExceededException",
                        this::recover),
                new PassingFault("a failing service", () -> requestError = "InternalFailure", this::recover),
                new PassingFault("an unknown error", () -> requestError = "NeverSeenException", this::recover));
    }

    @Override
    protected List<LastingFault> lastingFaults() {
        return List.of(
                new LastingFault(
                        "no stream", () -> requestError = "ResourceNotFoundException", this::recover, "does not exist"),
                new LastingFault(
                        "no permission", () -> requestError = "AccessDeniedException", this::recover, "AccessDenied"),
                new LastingFault(
                        "an invalid request",
                        () -> requestError = "InvalidArgumentException",
                        this::recover,
                        "InvalidArgument"),
                new LastingFault(
                        "a disabled key", () -> recordError = "KMSDisabledException", this::recover, "KMSDisabled"));
    }

    private void recover() {
        requestError = null;
        recordError = null;
    }

    private static AwsServiceException error(String code, String message) {
        return KinesisException.builder()
                .statusCode(400)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .build())
                .build();
    }

    @Test
    void aRoleThatMayOnlyPutRecordsCanWrite() throws Exception {
        assertThat(writeAndCountRefused(null, 10, 2 << 20)).isEqualTo(1);
        assertThat(received).hasSize(1);
    }

    @Test
    void theLimitOfARecordIsThatOfTheStream() throws Exception {
        assertThat(writeAndCountRefused(8192, 10, 6 << 20, 9 << 20)).isEqualTo(1);
        assertThat(received).hasSize(2);
    }

    private Sink sink(@Nullable Integer maxRecordKib) {
        TableDefinition table = request(Map.of(
                        "connector",
                        "kinesis",
                        "stream.arn",
                        "arn:aws:kinesis:us-east-1:000000000000:stream/s",
                        "format",
                        "json"))
                .table();
        TableOptions options = new TableOptions(table);
        WriteOptions writing = WriteOptions.read(options);
        return new KinesisSink(
                StreamOptions.read(options),
                writing,
                type(),
                PartitionKeys.of(table, type(), writing, options),
                Formats.find(options, FactoryUtil.FORMAT).orElseThrow().encoders(EncoderRequest.all(type())),
                () -> new FakeClient(maxRecordKib));
    }

    private int writeAndCountRefused(@Nullable Integer maxRecordKib, int... lengths) throws Exception {
        try (Sink sink = sink(maxRecordKib);
                SinkWriter writer = sink.createWriter()) {
            sink.open();
            for (int length : lengths) {
                writer.write(TestRows.batch(type(), TestRow.row(1, "x".repeat(length))));
            }
            sink.commit(1, List.of(Objects.requireNonNull(writer.stage()))).get();
            return sink.takeRefused().size();
        }
    }

    private final class FakeClient implements KinesisClient {
        /** Null if the stream may not be described. */
        private final @Nullable Integer maxRecordKib;

        FakeClient(@Nullable Integer maxRecordKib) {
            this.maxRecordKib = maxRecordKib;
        }

        @Override
        public DescribeStreamSummaryResponse describeStreamSummary(DescribeStreamSummaryRequest request) {
            if (maxRecordKib == null) {
                throw AccessDeniedException.builder().message("not authorized").build();
            }
            return DescribeStreamSummaryResponse.builder()
                    .streamDescriptionSummary(summary -> summary.maxRecordSizeInKiB(maxRecordKib))
                    .build();
        }

        @Override
        public PutRecordsResponse putRecords(PutRecordsRequest request) {
            String ofRequest = requestError;
            String ofRecords = recordError;
            if (ofRequest != null) {
                throw error(ofRequest, ofRequest);
            } else if (request.records().stream()
                    .anyMatch(record -> record.data().asUtf8String().contains("invalid"))) {
                throw error("ValidationException", "Value at 'records.2.member.data' failed to satisfy constraint");
            } else if (ofRecords == null) {
                received.addAll(request.records());
            }
            return PutRecordsResponse.builder()
                    .records(request.records().stream()
                            .map(record -> PutRecordsResultEntry.builder()
                                    .errorCode(ofRecords)
                                    .build())
                            .toList())
                    .build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
