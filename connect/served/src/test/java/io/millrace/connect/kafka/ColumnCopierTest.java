package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.commits.TableLayout;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.records.WrittenRows;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ExternalValues;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.LocalLog;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

/** A row that is copied equals the row that a replay parses. */
class ColumnCopierTest {
    private static final long YEAR_10000 = 253_402_300_800_000L;
    private static final long YEAR_1 = -62_135_596_800_000L;

    @Test
    void ordinaryValuesAreCopiedAndEqualTheirJson() throws Exception {
        assertCopied("BOOLEAN", true, false);
        assertCopied("TINYINT", Byte.MIN_VALUE, Byte.MAX_VALUE);
        assertCopied("SMALLINT", Short.MIN_VALUE, Short.MAX_VALUE);
        assertCopied("INT", Integer.MIN_VALUE, Integer.MAX_VALUE, null);
        assertCopied("BIGINT NOT NULL", Long.MIN_VALUE, Long.MAX_VALUE);
        assertCopied("FLOAT", -0f, 0.1f, Float.MIN_VALUE, Float.MAX_VALUE, Float.NEGATIVE_INFINITY);
        assertCopied(
                "DOUBLE",
                -0d,
                0.1 + 0.2,
                Double.parseDouble("2e23"),
                Double.MIN_VALUE,
                Double.MAX_VALUE,
                Double.POSITIVE_INFINITY);
        assertCopied(
                "DECIMAL(18, 2)",
                DecimalData.fromUnscaledLong(-999_999_999_999_999_999L, 18, 2),
                DecimalData.zero(18, 2));
        assertCopied(
                "DECIMAL(38, 9)", DecimalData.fromBigDecimal(new BigDecimal("1e28"), 38, 9), DecimalData.zero(38, 9));
        assertCopied("DATE", -719_162, 0, 2_932_896);
        assertCopied("TIME(0)", 0, 86_399_999);
        assertCopied("TIME(3)", 1, 86_399_999);
        assertCopied("BYTES", new byte[0], new byte[] {-1, 0});
        assertCopied("BINARY(1)", new byte[0], new byte[] {-1, 0});
        for (String type : List.of("STRING", "CHAR(3)", "VARCHAR(1)")) {
            assertCopied(
                    type,
                    Stream.of("", " a ", "null", "\"\\\n\0é😀", null)
                            .map(StringData::fromString)
                            .toArray());
        }
        for (String type :
                List.of("TIMESTAMP(0)", "TIMESTAMP(3)", "TIMESTAMP(6)", "TIMESTAMP_LTZ(3)", "TIMESTAMP_LTZ(9)")) {
            assertCopied(
                    type,
                    TimestampData.fromEpochMillis(YEAR_1),
                    TimestampData.fromEpochMillis(-1, 1),
                    TimestampData.fromEpochMillis(YEAR_10000 - 1, 999_999));
        }
    }

    @Test
    void doubtfulValuesAndOtherDeclarationsAreParsed() throws Exception {
        assertThat(isCopied("STRING", "STRING", StringData.fromBytes(new byte[] {-1})))
                .isFalse();
        assertThat(isCopied("DOUBLE", "DOUBLE", Double.NaN)).isFalse();
        assertThat(isCopied("DECIMAL(2, 0)", "DECIMAL(2, 0)", DecimalData.fromUnscaledLong(100, 2, 0)))
                .isFalse();
        assertThat(isCopied("TIMESTAMP(3)", "TIMESTAMP(3)", TimestampData.fromEpochMillis(YEAR_10000)))
                .isFalse();
        assertThat(isCopied("ARRAY<INT>", "ARRAY<INT>", new GenericArrayData(new int[1])))
                .isFalse();
        assertThat(isCopied("INT", "BIGINT", 1)).isFalse();
        assertThat(isCopied("INT", "INT NOT NULL", null)).isFalse();
        assertThat(isCopied("INT", "INT, added INT", 1)).isFalse();
    }

    private static void assertCopied(String type, Object... values) throws Exception {
        for (Object value : values) {
            assertThat(isCopied(type, type, value)).as("%s as %s", value, type).isTrue();
        }
    }

    private static RowType type(String fields) {
        return (RowType) LogicalTypeParser.parse("ROW<" + fields + ">", ColumnCopierTest.class.getClassLoader());
    }

    /** The record that comes with the columns is not JSON, so only a copy gives a row. */
    private static boolean isCopied(String writerType, String readerType, Object value) throws Exception {
        RowType written = type("id INT, v " + writerType);
        RowType read = type("v " + readerType + ", id INT");
        BatchBuilder builder = new BatchBuilder(written);
        builder.append(GenericRowData.of(7, value));
        Batch batch = builder.build();
        TableDefinition table = KafkaFixture.table(
                read, List.of(), "connector", "served", "properties.bootstrap.servers", "127.0.0.1:1");
        try (KafkaSource source = (KafkaSource) new ServedConnector().createSource(KafkaFixture.all(table))) {
            BatchBuilder copied = new BatchBuilder(read);
            try {
                source.newDecoder()
                        .decode(
                                event(new byte[] {'?'}, List.of(new WrittenRows(written, batch, null, 0, 1, 0))),
                                0,
                                copied);
            } catch (DecodeException e) {
                return false;
            }
            BatchBuilder parsed = new BatchBuilder(read);
            source.newDecoder()
                    .decode(event(TableLayout.of(written, List.of()).encoder().value(batch, 0), List.of()), 0, parsed);
            assertThat(ExternalValues.row(copied.build(), 0, read))
                    .isEqualTo(ExternalValues.row(parsed.build(), 0, read));
            return true;
        }
    }

    private static Events event(byte[] value, List<WrittenRows> rows) {
        Events.Builder events = new Events.Builder(
                new TopicPartition("t", 0), new LocalLog.Slice(ByteBuffer.allocate(0), List.of(), rows));
        events.add(0, 0, TimestampType.CREATE_TIME, 0);
        events.setKey(value, 0, Events.ABSENT);
        events.setValue(value, 0, value.length);
        return events.build();
    }
}
