package io.millrace.app.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableQuery;
import io.millrace.serve.table.TableRecord;
import io.millrace.serve.table.TableTopics;
import io.millrace.sql.SqlEndpoint;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.formats.common.TimestampFormat;
import org.apache.flink.formats.json.JsonFormatOptions.MapNullKeyMode;
import org.apache.flink.formats.json.JsonRowDataSerializationSchema;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rows of all types, as Flink writes them and therefore as the engine does, through a served table's typed columns. */
class ServedRoundTripTest implements TableTopics {
    private static final int ROWS = 2_000;

    /** Flink's types, and what their text is cast to; empty for those without such a cast. */
    private static final List<String> TYPES = List.of(
            "INT NOT NULL=INTEGER",
            "BOOLEAN=BOOLEAN",
            "TINYINT=SMALLINT",
            "SMALLINT=SMALLINT",
            "BIGINT=BIGINT",
            "FLOAT=REAL",
            "DOUBLE=FLOAT8",
            "DECIMAL(4, 4)=DECIMAL(4,4)",
            "DECIMAL(9, 0)=DECIMAL(9,0)",
            "DECIMAL(18, 9)=DECIMAL(18,9)",
            "DECIMAL(38, 2)=DECIMAL(38,2)",
            "DECIMAL(38, 18)=DECIMAL(38,18)",
            "STRING=VARCHAR",
            "CHAR(3)=VARCHAR",
            "BYTES=",
            "DATE=DATE",
            "TIME(3)=TIME",
            "TIMESTAMP(0)=TIMESTAMP",
            "TIMESTAMP(3)=TIMESTAMP",
            "TIMESTAMP(6)=TIMESTAMP",
            "TIMESTAMP(9)=TIMESTAMP",
            "TIMESTAMP(3) WITH LOCAL TIME ZONE=TIMESTAMPTZ",
            "TIMESTAMP(9) WITH LOCAL TIME ZONE=TIMESTAMPTZ",
            "INTERVAL DAY(2) TO SECOND(3)=",
            "INTERVAL YEAR(2) TO MONTH=",
            "ARRAY<DOUBLE>=",
            "MAP<STRING, TIMESTAMP(3)>=",
            "MULTISET<STRING>=",
            "ROW<`a b` STRING, `c` ARRAY<DECIMAL(10, 2)>>=");

    private static final RowType ROW = RowType.of(TYPES.stream()
            .map(type -> LogicalTypeParser.parse(type.split("=")[0], ServedRoundTripTest.class.getClassLoader()))
            .toArray(LogicalType[]::new));

    private final ServedTables tables = new ServedTables(this);
    private final Random random = new Random(28);

    /** Whether to keep to the years that DuckDB can read as text. */
    private boolean hasCommonYears;

    @Test
    void jsonComesBackWithTheSameBytesWithoutBeingStored() throws Exception {
        // Every column is in the key, as in a table with duplicates.
        ServedTable table = tables.register(
                TableDescriptor.keyed("t", columns(LogicalType::asSerializableString), ROW.getFieldNames(), "t"));
        List<byte[]> rows = rows();
        for (byte[] json : rows) {
            assertThat(table.codec().decode(json, same -> same).isVerbatim())
                    .as(new String(json, UTF_8))
                    .isFalse();
            table.apply(new TableRecord(json, json, 0, 0, 0));
        }
        assertThat(table.moment().rows()).extracting(StoredRow::json).containsExactlyElementsOf(rows);
        rows.forEach(json -> table.apply(new TableRecord(json, null, 0, 0, 0)));
        assertThat(table.counts().rows()).isZero();
    }

    @Test
    void duckDbGetsTheValuesThatACastOfTheirTextGives() throws Exception {
        hasCommonYears = true;
        ServedTable typed =
                tables.register(TableDescriptor.appendOnly("typed", columns(LogicalType::asSummaryString), "typed"));
        ServedTable texts = tables.register(TableDescriptor.appendOnly("texts", columns(type -> "STRING"), "texts"));
        for (byte[] json : rows()) {
            List.of(typed, texts).forEach(table -> table.apply(new TableRecord(null, json, 0, 0, 0)));
        }
        try (SqlEndpoint sql = SqlEndpoint.open(HttpAddress.onThisMachine(0), tables)) {
            for (int i = 0; i < TYPES.size(); i++) {
                if (!TYPES.get(i).endsWith("=")) {
                    String type = TYPES.get(i).split("=")[1];
                    // The scan cuts off nanoseconds, and a cast would round them.
                    String text = type.startsWith("TIMESTAMP")
                            ? "regexp_replace(b.f" + i + ", '(\\.\\d{6})\\d+', '\\1')"
                            : "b.f" + i;
                    String query =
                            "SELECT a.f%1$d, b.f%1$d FROM typed a FULL JOIN texts b ON a.f0 = b.f0::INT WHERE a.f%1$d IS DISTINCT FROM %2$s::%3$s"
                                    .formatted(i, text, type);
                    assertThat(sql.queries().answer(query, 10).rows())
                            .as(TYPES.get(i))
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void rowsOfOtherProducersComeBackAsTheyAre() {
        ServedTable table = tables.register(TableDescriptor.appendOnly(
                "t", List.of(new TableColumn("a", "INT"), new TableColumn("b", "STRING")), "t"));
        List<String> rows = List.of(
                "{}",
                "{\"b\":\"x\",\"a\":1}",
                "{\"a\": 1, \"b\": \"x\"}",
                "{\"a\":1.0,\"b\":7}",
                "{\"a\":\"one\",\"b\":[1]}",
                "{\"a\":1,\"b\":\"\\u0078\"}",
                "{\"a\":1,\"b\":\"\\ud800\"}",
                "{\"a\":1,\"b\":\"x\",\"c\":{}}",
                "{\"a\":1,\"a\":2,\"b\":null}");
        rows.forEach(row -> table.apply(new TableRecord(null, row.getBytes(UTF_8), 0, 0, 0)));
        assertThat(table.moment().rows())
                .extracting(row -> new String(row.json(), UTF_8))
                .isEqualTo(rows);
        assertThat(table.query(TableQuery.parse(table.descriptor(), Map.of("a", List.of("1")), 1))
                        .matched())
                .isEqualTo(6);
    }

    private static List<TableColumn> columns(Function<LogicalType, String> typeName) {
        return ROW.getFields().stream()
                .map(field -> new TableColumn(field.getName(), typeName.apply(field.getType())))
                .toList();
    }

    private List<byte[]> rows() throws Exception {
        JsonRowDataSerializationSchema flink = new JsonRowDataSerializationSchema(
                ROW, TimestampFormat.ISO_8601, MapNullKeyMode.FAIL, "null", true, false);
        flink.open(null);
        List<byte[]> rows = new ArrayList<>();
        for (int id = 0; id < ROWS; id++) {
            GenericRowData row = row(ROW);
            row.setField(0, id);
            rows.add(flink.serialize(row));
        }
        return rows;
    }

    private GenericRowData row(LogicalType type) {
        return GenericRowData.of(type.getChildren().stream().map(this::value).toArray());
    }

    private @Nullable Object value(LogicalType type) {
        if (random.nextInt(8) == 0) {
            return null;
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> random.nextBoolean();
            case TINYINT -> (byte) random.nextInt();
            case SMALLINT -> (short) random.nextInt();
            case INTEGER, INTERVAL_YEAR_MONTH -> random.nextInt() >> random.nextInt(32);
            case BIGINT, INTERVAL_DAY_TIME ->
                random.nextInt(20) == 0 ? Long.MIN_VALUE : random.nextLong() >> random.nextInt(64);
            case FLOAT -> random.nextInt(5) == 0 ? (float) specialDouble() : Float.intBitsToFloat(random.nextInt());
            case DOUBLE -> random.nextInt(5) == 0 ? specialDouble() : Double.longBitsToDouble(random.nextLong());
            case DECIMAL -> decimal((DecimalType) type);
            case CHAR, VARCHAR -> StringData.fromString(text());
            case VARBINARY -> text().getBytes(UTF_8);
            case DATE -> (int) Math.floorDiv(millis(), 86_400_000);
            case TIME_WITHOUT_TIME_ZONE ->
                random.nextBoolean() ? random.nextInt(86_400_000) : 60_000 * random.nextInt(1_440);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                timestamp(LogicalTypeChecks.getPrecision(type));
            case ARRAY ->
                new GenericArrayData(IntStream.range(0, random.nextInt(3))
                        .mapToObj(i -> value(type.getChildren().get(0)))
                        .toArray());
            case MAP ->
                new GenericMapData(Collections.singletonMap(
                        StringData.fromString(text()), value(type.getChildren().get(1))));
            case MULTISET -> new GenericMapData(Map.of(StringData.fromString(text()), 2));
            default -> row(type);
        };
    }

    private double specialDouble() {
        return new double[] {0.0, -0.0, Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, 0.002, 1e7}
                [random.nextInt(7)];
    }

    private DecimalData decimal(DecimalType type) {
        BigInteger digits = new BigInteger(random.nextInt(130), random).mod(BigInteger.TEN.pow(type.getPrecision()));
        return DecimalData.fromBigDecimal(
                new BigDecimal(random.nextBoolean() ? digits : digits.negate(), type.getScale()),
                type.getPrecision(),
                type.getScale());
    }

    private long millis() {
        return hasCommonYears
                ? random.nextLong(-60_000_000_000_000L, 250_000_000_000_000L)
                : random.nextLong() >> (15 + random.nextInt(30));
    }

    private TimestampData timestamp(int precision) {
        long millis = precision == 0 || random.nextInt(4) == 0 ? millis() / 60_000 * 60_000 : millis();
        return TimestampData.fromEpochMillis(
                millis, precision <= 3 ? 0 : precision == 6 ? 1000 * random.nextInt(1000) : random.nextInt(1_000_000));
    }

    private String text() {
        int[] characters =
                "aZ 0\"\\/\n\t\b\u0001\u007f,:é水\u2028🚰".codePoints().toArray();
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(8), 0, characters.length).forEach(i -> text.appendCodePoint(characters[i]));
        return text.toString();
    }

    @Override
    public void follow(ServedTable table) {
        table.loaded();
        table.settled();
    }

    @Override
    public void unfollow(ServedTable table) {}

    @Override
    public CompletableFuture<Void> current(Collection<String> topics) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Map<Integer, Long> ends(String topic, Duration timeout) {
        return Map.of();
    }
}
