package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.RowText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.SmallIntType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.TinyIntType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows of all types, written to files and read from them again: they are the same. */
class RoundTripTest {
    private static final int ROWS = 60;

    private static final List<LogicalType> SCALARS = List.of(
            new BooleanType(),
            new TinyIntType(),
            new SmallIntType(),
            new IntType(),
            new BigIntType(),
            new FloatType(),
            new DoubleType(),
            new DecimalType(7, 2),
            new DecimalType(18, 18),
            new DecimalType(38, 9),
            VarCharType.STRING_TYPE,
            VarCharType.STRING_TYPE,
            new VarBinaryType(VarBinaryType.MAX_LENGTH),
            new DateType(),
            new TimeType(3),
            new TimestampType(0),
            new TimestampType(3),
            new TimestampType(9),
            new LocalZonedTimestampType(3),
            new LocalZonedTimestampType(6));

    private static final String[] TEXTS = {
        "",
        " ",
        "a",
        " a ",
        "null",
        "NULL",
        "n/a",
        "true",
        "1",
        "1,5",
        "a,b;c\td|e",
        "\"",
        "\"\"",
        "\"a\", \"b\"",
        "it's",
        "'",
        "\\",
        "\\n",
        "a\\",
        "\n",
        "\r",
        "\r\n",
        "two\nlines",
        "old\rmac",
        "ends with a break\n",
        "#no comment",
        "sep=;",
        "{\"a\": 1}",
        "[",
        "]",
        "}",
        "\u0000",
        "\u0001\u007f",
        "\uFEFFmark",
        "\u00A0",
        "\u2028",
        "käse",
        "日本語",
        "👩\u200d🔬",
        "\uFFFD",
        "x".repeat(300)
    };

    private static final Map<String, String> CSV = Map.of("format", "csv", "csv.null-literal", "nil");

    private static final List<Map<String, String>> FORMATS = List.of(
            CSV,
            with(CSV, Map.of("csv.ignore-first-line", "true")),
            with(
                    CSV,
                    Map.of(
                            "csv.field-delimiter", "\\t",
                            "csv.quote-character", "'",
                            "csv.escape-character", "\\",
                            "csv.allow-comments", "true",
                            "csv.trim-spaces", "true")),
            Map.of("format", "json"),
            Map.of(
                    "format", "json",
                    "json.encode.ignore-null-fields", "true",
                    "json.timestamp-format.standard", "ISO-8601",
                    "json.encode.decimal-as-plain-number", "true"));

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void whatIsWrittenIsReadAgain(long seed) throws Exception {
        Random random = new Random(seed);
        for (Map<String, String> format : FORMATS) {
            boolean nested = "json".equals(format.get("format"));
            for (int columns : new int[] {1, 2, 3 + random.nextInt(8)}) {
                RowType type = rowType(columns, nested, random);
                BatchBuilder rows = new BatchBuilder(type);
                for (int i = 0; i < ROWS; i++) {
                    rows.append(row(type, random));
                }
                Batch batch = rows.build();
                Path folder = directory.resolve(FORMATS.indexOf(format) + "-" + columns);
                Map<String, String> options =
                        with(format, Map.of("connector", "filesystem", "path", folder.toString()));
                write(batch, type, options);
                RecordedSplits read = RecordedSplits.read(
                        new FileConnector().createSource(RecordedSplits.all(type, options)), Map.of());
                String description = new TreeMap<>(format) + " " + type;
                assertThat(read.deadLetters()).as(description).isEmpty();
                assertSame(description, RowText.of(batch, type), read.rows(type));
            }
        }
    }

    private static Map<String, String> with(Map<String, String> options, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(options);
        all.putAll(more);
        return all;
    }

    private static void assertSame(String description, List<String> written, List<String> read) {
        for (int i = 0; i < Math.min(written.size(), read.size()); i++) {
            assertThat(read.get(i)).as("%s, row %d", description, i).isEqualTo(written.get(i));
        }
        assertThat(read).as(description).hasSameSizeAs(written);
    }

    private static void write(Batch batch, RowType type, Map<String, String> options) throws Exception {
        SinkRequest request =
                new SinkRequest(RecordedSplits.table(type, options), type, List.of(), Set.of(RowKind.INSERT));
        try (Sink sink = new FileConnector().createSink(request);
                SinkWriter writer = sink.createWriter()) {
            sink.open();
            writer.write(batch);
            sink.commit(1, List.of(Objects.requireNonNull(writer.stage()))).get();
            sink.finish();
        }
    }

    private static RowType rowType(int columns, boolean nested, Random random) {
        List<RowType.RowField> fields = new ArrayList<>();
        for (int i = 0; i < columns; i++) {
            fields.add(new RowType.RowField("field " + i, type(nested ? 2 : 0, random)));
        }
        return new RowType(fields);
    }

    private static LogicalType type(int depth, Random random) {
        return switch (depth == 0 ? 9 : random.nextInt(10)) {
            case 0 -> new ArrayType(type(depth - 1, random));
            case 1 -> new MapType(VarCharType.STRING_TYPE, type(depth - 1, random));
            case 2 -> rowType(1 + random.nextInt(3), depth > 1, random);
            default -> SCALARS.get(random.nextInt(SCALARS.size()));
        };
    }

    private static GenericRowData row(RowType type, Random random) {
        GenericRowData row = new GenericRowData(type.getFieldCount());
        for (int i = 0; i < type.getFieldCount(); i++) {
            row.setField(i, random.nextInt(8) == 0 ? null : value(type.getTypeAt(i), random));
        }
        return row;
    }

    private static @Nullable Object value(LogicalType type, Random random) {
        long any = random.nextLong() >> random.nextInt(64);
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> random.nextBoolean();
            case TINYINT -> (byte) any;
            case SMALLINT -> (short) any;
            case INTEGER -> (int) any;
            case BIGINT -> any;
            case FLOAT -> Float.intBitsToFloat((int) any);
            case DOUBLE -> random.nextBoolean() ? Double.longBitsToDouble(any) : (double) any / 100;
            case DECIMAL -> decimal((DecimalType) type, random);
            case VARCHAR -> StringData.fromString(TEXTS[random.nextInt(TEXTS.length)]);
            case VARBINARY -> {
                byte[] bytes = new byte[random.nextInt(5)];
                random.nextBytes(bytes);
                yield bytes;
            }
            case DATE -> (int) (any % 4_000_000);
            case TIME_WITHOUT_TIME_ZONE -> random.nextInt(86_400_000);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> timestamp(((TimestampType) type).getPrecision(), any);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp(((LocalZonedTimestampType) type).getPrecision(), any);
            case ARRAY -> {
                Object[] elements = new Object[random.nextInt(4)];
                for (int i = 0; i < elements.length; i++) {
                    elements[i] = random.nextInt(6) == 0 ? null : value(((ArrayType) type).getElementType(), random);
                }
                yield new GenericArrayData(elements);
            }
            case MAP -> {
                Map<Object, @Nullable Object> map = new HashMap<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    map.put(value(VarCharType.STRING_TYPE, random), value(((MapType) type).getValueType(), random));
                }
                yield new GenericMapData(map);
            }
            default -> row((RowType) type, random);
        };
    }

    private static @Nullable DecimalData decimal(DecimalType type, Random random) {
        int digits = 1 + random.nextInt(type.getPrecision());
        BigInteger unscaled = new BigInteger(digits * 10 / 3, random);
        BigInteger fitting = unscaled.mod(BigInteger.TEN.pow(digits));
        BigDecimal value = new BigDecimal(random.nextBoolean() ? fitting : fitting.negate(), type.getScale());
        return DecimalData.fromBigDecimal(value, type.getPrecision(), type.getScale());
    }

    private static TimestampData timestamp(int precision, long any) {
        long millis = any % 300_000_000_000_000L;
        return switch (precision) {
            case 0 -> TimestampData.fromEpochMillis(Math.floorDiv(millis, 1000L) * 1000);
            case 3 -> TimestampData.fromEpochMillis(millis);
            case 6 -> TimestampData.fromEpochMillis(millis, (int) Math.floorMod(any, 1000L) * 1000);
            default -> TimestampData.fromEpochMillis(millis, (int) Math.floorMod(any, 1_000_000L));
        };
    }
}
