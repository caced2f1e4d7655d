package io.millrace.connect.format.csv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.RowText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.formats.csv.CsvRowDataDeserializationSchema;
import org.apache.flink.formats.csv.CsvRowDataSerializationSchema;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.TinyIntType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our CSV beside Flink's, where that does not make another value of what is none. */
class CsvFormatTest {
    private static final String REFUSED = "refused";

    private static final LogicalType[] TYPES = {
        new IntType(), new BigIntType(), VarCharType.STRING_TYPE, new DoubleType(), new DecimalType(10, 2),
        new DecimalType(30, 3), new BooleanType(), new DateType(), new TimeType(3), new TimestampType(3),
        new TimestampType(6), new LocalZonedTimestampType(3), new VarBinaryType(VarBinaryType.MAX_LENGTH)
    };

    private static final String[] TEXTS = {
        "",
        "1",
        " 12 ",
        "-7",
        "+5",
        "99999999999",
        "1.5",
        "-0.125",
        "1e3",
        "true",
        "TRUE",
        "false",
        "abc",
        "a b",
        "käse, Brot",
        "with \"quotes\"",
        "two\nlines",
        "2020-12-30",
        "2020-2-3",
        "2020-02-30",
        "12:13:14",
        "12:13:14.123456",
        "12:13",
        "2020-12-30 12:13:14",
        "2020-12-30 12:13:14.123",
        " 2020-12-30 12:13:14 ",
        "2020-12-30 12:13:14Z",
        "aGVsbG8=",
        "a rather long text of more than 24",
        "ninety-nine \"quotes\" in a text that is long, and a\\backslash",
        "twenty-four characters!!",
        "twenty-five characters!!!",
        "zwölf von fünfzehn Bäckern",
        "\uD83D\uDE00".repeat(12),
        "\uD83D\uDE00".repeat(13),
        "\u6C34".repeat(24),
        "it's",
        "#x",
        "nil",
        "a;b"
    };

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void decodesWhatFlinkDecodes(long seed) throws Exception {
        Random random = new Random(seed);
        int decoded = 0;
        for (int t = 0; t < 60; t++) {
            RowType type = rowType(random);
            boolean ignoreErrors = t % 3 == 0;
            Map<String, String> options = ignoreErrors
                    ? Map.of("csv.ignore-parse-errors", "true", "csv.null-literal", "nil")
                    : Map.of("csv.null-literal", "nil");
            Decoder ours = decoder(type, options);
            CsvRowDataDeserializationSchema flink = new CsvRowDataDeserializationSchema.Builder(
                            type, TypeInformation.of(RowData.class))
                    .setIgnoreParseErrors(ignoreErrors)
                    .setNullLiteral("nil")
                    .build();
            flink.open(null);
            for (int i = 0; i < 60; i++) {
                String line = record(type, random);
                String found = ours(ours, line, type);
                String expected = flink(flink, line, type);
                boolean both = !found.equals(REFUSED) && !expected.equals(REFUSED);
                if (both && !ignoreErrors) {
                    assertThat(found).as(type + "\n" + line).isEqualTo(expected);
                }
                decoded += both ? 1 : 0;
            }
        }
        assertThat(decoded).isGreaterThan(500);
    }

    @Test
    void encodesWhatFlinkEncodes() throws Exception {
        RowType type = RowType.of(TYPES);
        Map<String, String> options = Map.of("csv.ignore-parse-errors", "true", "csv.null-literal", "nil");
        Decoder decoder = decoder(type, options);
        CsvRowDataSerializationSchema flink = new CsvRowDataSerializationSchema.Builder(type)
                .setNullLiteral("nil")
                .build();
        flink.open(null);
        Encoder encoder = new CsvFormat()
                .encoders(options(type, options), EncoderRequest.all(type))
                .get();
        Random random = new Random(5);
        BatchBuilder builder = new BatchBuilder(type);
        for (int i = 0; i < 2000; i++) {
            add(decoder, record(type, random), builder);
        }
        Batch batch = builder.build();
        assertThat(batch.size()).isGreaterThan(500);
        ByteSink sink = new ByteSink();
        for (int row = 0; row < batch.size(); row++) {
            sink.clear();
            encoder.encode(batch, row, sink);
            String expected = new String(flink.serialize(new BatchRow(batch).at(row)), StandardCharsets.UTF_8);
            assertThat(new String(sink.toByteArray(), StandardCharsets.UTF_8)).isEqualTo(expected);
        }
    }

    @Test
    void nullAndTheTextThatLooksLikeItStayApart() throws Exception {
        RowType type = RowType.of(VarCharType.STRING_TYPE, VarCharType.STRING_TYPE);
        for (String literal : List.of("", "nil")) {
            Map<String, String> options = literal.isEmpty() ? Map.of() : Map.of("csv.null-literal", literal);
            String line = literal + ",\"" + literal + "\"";
            BatchBuilder builder = new BatchBuilder(type);
            add(decoder(type, options), line, builder);
            Batch batch = builder.build();
            ByteSink sink = new ByteSink();
            new CsvFormat()
                    .encoders(options(type, options), EncoderRequest.all(type))
                    .get()
                    .encode(batch, 0, sink);

            assertThat(batch.column(0).isNull(0)).isTrue();
            assertThat(batch.column(1).isNull(0)).isFalse();
            assertThat(new String(sink.toByteArray(), StandardCharsets.UTF_8)).isEqualTo(line);
        }
    }

    @Test
    void encodesTextAsFlinkDoesWithOtherCharacters() throws Exception {
        RowType type = RowType.of(VarCharType.STRING_TYPE);
        CsvRowDataSerializationSchema flink = new CsvRowDataSerializationSchema.Builder(type)
                .setFieldDelimiter(';')
                .setQuoteCharacter('\'')
                .setEscapeCharacter('\\')
                .build();
        flink.open(null);
        Map<String, String> options =
                Map.of("csv.field-delimiter", ";", "csv.quote-character", "'", "csv.escape-character", "\\");
        Encoder encoder = new CsvFormat()
                .encoders(options(type, options), EncoderRequest.all(type))
                .get();
        ByteSink sink = new ByteSink();
        for (String text : TEXTS) {
            BatchBuilder builder = new BatchBuilder(type);
            builder.append(GenericRowData.of(StringData.fromString(text)));
            Batch batch = builder.build();
            sink.clear();
            encoder.encode(batch, 0, sink);
            String expected = new String(flink.serialize(new BatchRow(batch).at(0)), StandardCharsets.UTF_8);
            assertThat(new String(sink.toByteArray(), StandardCharsets.UTF_8))
                    .isEqualTo(expected.isEmpty() ? "''" : expected); // an empty line would be no record
        }
    }

    @Test
    void readsOtherCharactersAndComments() throws Exception {
        RowType type = RowType.of(new IntType(), VarCharType.STRING_TYPE);
        Decoder decoder = decoder(
                type,
                Map.of(
                        "csv.field-delimiter", "\\t",
                        "csv.quote-character", "'",
                        "csv.escape-character", "\\",
                        "csv.allow-comments", "true"));
        BatchBuilder builder = new BatchBuilder(type);
        add(decoder, "# id\tname", builder);
        add(decoder, "1\t'it\\'s'\r\n", builder);
        assertThat(RowText.of(builder.build(), type)).containsExactly("+I[I'1', B'it's']");
    }

    /** Files have headers, and events have none. */
    @Test
    void theHeaderOfAnEventIsARecordLikeAnyOther() throws Exception {
        RowType type =
                RowType.of(new LogicalType[] {new IntType(), VarCharType.STRING_TYPE}, new String[] {"id", "name"});
        assertThatThrownBy(() -> add(decoder(type, Map.of()), "id,name", new BatchBuilder(type)))
                .isInstanceOf(DecodeException.class)
                .hasMessage("'id' is not a valid INT: 'id'");
        BatchBuilder builder = new BatchBuilder(type);
        add(decoder(type, Map.of("csv.ignore-parse-errors", "true")), "id,name", builder);
        assertThat(RowText.of(builder.build(), type)).containsExactly("+I[null, B'name']");
    }

    @Test
    void anEventMayHaveSeveralRecords() throws Exception {
        RowType type = RowType.of(new IntType(), VarCharType.STRING_TYPE);
        BatchBuilder builder = new BatchBuilder(type);
        add(decoder(type, Map.of()), "\uFEFF1,a\r\n2,\"two\nlines\"\n\n3,c\n", builder);
        assertThat(RowText.of(builder.build(), type))
                .containsExactly("+I[I'1', B'a']", "+I[I'2', B'two\nlines']", "+I[I'3', B'c']");
        assertThatThrownBy(() -> add(decoder(type, Map.of()), "4,d\nx,e", builder))
                .hasMessage("'f0' is not a valid INT: 'x'");
        assertThat(builder.isEmpty()).isTrue();
    }

    @Test
    void aQuoteBehindSpacesIsText() throws Exception {
        RowType type = RowType.of(new IntType(), VarCharType.STRING_TYPE);
        BatchBuilder builder = new BatchBuilder(type);
        add(decoder(type, Map.of()), "1, \"a\"", builder);
        add(decoder(type, Map.of("csv.trim-spaces", "true")), "1, \"a, b\" ", builder);
        assertThat(RowText.of(builder.build(), type)).containsExactly("+I[I'1', B' \"a\"']", "+I[I'1', B'a, b']");
    }

    /** Where Flink's format takes false, null or another day. */
    @Test
    void aValueThatIsNoneOfItsTypeIsNotMadeAnother() {
        assertWrong(new BooleanType(), "maybe", "'v' is not a valid BOOLEAN: 'maybe'");
        assertWrong(new DecimalType(5, 2), "1000", "'v' is not a valid DECIMAL(5, 2): '1000' (out of range)");
        assertWrong(new DecimalType(30, 2), "1e28", "'v' is not a valid DECIMAL(30, 2): '1e28' (out of range)");
        assertWrong(
                new DecimalType(5, 2),
                "12,5",
                "'v' is not a valid DECIMAL(5, 2): '12,5' (a number has a decimal point and no other separators, unless"
                        + " 'csv.decimal-separator' and 'csv.thousands-separator' are set)");
        assertWrong(new TinyIntType(), "128", "'v' is not a valid TINYINT: '128' (out of range)");
        assertWrong(new BigIntType(), "1.5", "'v' is not a valid BIGINT: '1.5' (it has a fraction)");
        assertWrong(new DateType(), "2023-02-29", "'v' is not a valid DATE: '2023-02-29'");
        assertWrong(
                new DateType(),
                "31/12/2023",
                "'v' is not a valid DATE: '31/12/2023' (set 'csv.date-order' to 'DMY' or 'MDY' to specify which part is the day)");
        assertWrong(
                new DateType(), "31/12/23", "'v' is not a valid DATE: '31/12/23' (a date is written as 2024-12-31)");
    }

    @Test
    void numbersAndDatesAsTheyAreWrittenElsewhere() throws Exception {
        RowType type = RowType.of(new DecimalType(10, 2), new IntType(), new DateType(), new TimestampType(3));
        Map<String, String> german =
                Map.of("csv.decimal-separator", ",", "csv.thousands-separator", ".", "csv.date-order", "DMY");
        BatchBuilder builder = new BatchBuilder(type);
        add(decoder(type, german), "\"-1.234,5\",1.000,01/02/2026,31-12-2025 1:05 PM", builder);
        add(decoder(type, german), "\"0,25\",17,2026-02-01,2025/12/31 13:05:00.5", builder);
        add(
                decoder(type, Map.of("csv.thousands-separator", " ", "csv.date-order", "MDY")),
                "1\u00A0234.5,1 000,02/01/2026,Dec 31\\, 2025 13:05".replace("\\,", ""),
                builder);

        assertThat(RowText.of(builder.build(), type))
                .containsExactly(
                        "+I[D'-1234.50', I'1000', I'20485', L'1767186300000']",
                        "+I[D'0.25', I'17', I'20485', L'1767186300500']",
                        "+I[D'1234.50', I'1000', I'20485', L'1767186300000']");
        assertThatThrownBy(() -> add(decoder(type, german), "1.5,1,2026-01-01,2026-01-01", new BatchBuilder(type)))
                .hasMessageStartingWith("'f0' is not a valid DECIMAL(10, 2): '1.5'");
        assertThatThrownBy(() -> new CsvFormat().encoders(options(type, german), EncoderRequest.all(type)))
                .hasMessageStartingWith("numbers and dates of format 'csv' are written as 12.5 and 2024-12-31 only");
    }

    private static void assertWrong(LogicalType type, String text, String message) {
        RowType row = RowType.of(new LogicalType[] {type}, new String[] {"v"});
        assertThatThrownBy(() -> add(decoder(row, Map.of()), "\"" + text + "\"", new BatchBuilder(row)))
                .isInstanceOf(DecodeException.class)
                .hasMessage(message);
    }

    @Test
    void saysWhatIsWrong() {
        RowType type = RowType.of(new IntType(), VarCharType.STRING_TYPE);
        assertThatThrownBy(() -> add(decoder(type, Map.of()), "1", new BatchBuilder(type)))
                .hasMessage("not 2 fields: 1");
        assertThatThrownBy(() -> add(decoder(type, Map.of()), "1,a,b", new BatchBuilder(type)))
                .hasMessage("not 2 fields: 3");
        assertThatThrownBy(() -> add(decoder(type, Map.of()), "1,\"a", new BatchBuilder(type)))
                .hasMessage("an unterminated quoted field at byte 2");
        assertThatThrownBy(() -> decoder(type, Map.of("csv.field-delimiter", "||")))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("field-delimiter of format 'csv' is '||'");
        assertThatThrownBy(() -> decoder(RowType.of(new ArrayType(new IntType())), Map.of()))
                .isInstanceOf(NotNativeException.class)
                .hasMessage("type ARRAY<INT> in format 'csv'");
    }

    private static RowType rowType(Random random) {
        LogicalType[] types = new LogicalType[2 + random.nextInt(4)];
        for (int i = 0; i < types.length; i++) {
            types[i] = TYPES[random.nextInt(TYPES.length)];
        }
        return RowType.of(types);
    }

    private static String record(RowType type, Random random) {
        List<String> fields = new ArrayList<>();
        int count = type.getFieldCount() + (random.nextInt(12) == 0 ? random.nextInt(3) - 1 : 0);
        for (int i = 0; i < count; i++) {
            LogicalType fieldType = type.getTypeAt(Math.min(i, type.getFieldCount() - 1));
            // Flink takes every text that is not "true" for false.
            boolean any = random.nextInt(10) == 0 && !fieldType.is(LogicalTypeRoot.BOOLEAN);
            fields.add(field(any ? VarCharType.STRING_TYPE : fieldType, random));
        }
        return String.join(",", fields);
    }

    private static String field(LogicalType type, Random random) {
        String text = switch (type.getTypeRoot()) {
            case INTEGER, BIGINT -> TEXTS[1 + random.nextInt(5)];
            case DOUBLE, DECIMAL -> TEXTS[1 + random.nextInt(8)];
            case BOOLEAN -> TEXTS[9 + random.nextInt(3)];
            case DATE -> TEXTS[17 + random.nextInt(3)];
            case TIME_WITHOUT_TIME_ZONE -> TEXTS[20 + random.nextInt(3)];
            case TIMESTAMP_WITHOUT_TIME_ZONE -> TEXTS[23 + random.nextInt(3)];
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> TEXTS[26];
            case VARBINARY -> TEXTS[27];
            default -> TEXTS[random.nextInt(TEXTS.length)];
        };
        // Flink takes the literal for NULL between quotes too.
        boolean quote = (random.nextInt(5) == 0 && !text.equals("nil"))
                || text.contains(",")
                || text.contains("\"")
                || text.contains("\n");
        return quote ? "\"" + text.replace("\"", "\"\"") + "\"" : text;
    }

    private static String ours(Decoder decoder, String line, RowType type) {
        BatchBuilder builder = new BatchBuilder(type);
        try {
            add(decoder, line, builder);
        } catch (DecodeException e) {
            return REFUSED;
        }
        return builder.isEmpty() ? "[]" : RowText.of(builder.build(), type).toString();
    }

    private static String flink(CsvRowDataDeserializationSchema schema, String line, RowType type) {
        List<@Nullable RowData> rows = new ArrayList<>();
        try {
            RowData row = schema.deserialize(line.getBytes(StandardCharsets.UTF_8));
            if (row != null) {
                rows.add(row);
            }
        } catch (IOException e) {
            return REFUSED;
        }
        return RowText.of(rows, type).toString();
    }

    private static void add(Decoder decoder, String line, BatchBuilder builder) throws DecodeException {
        byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
        decoder.decode(bytes, 0, bytes.length, builder, Decoder.RowEnd.PLAIN);
    }

    private static TableOptions options(RowType type, Map<String, String> options) {
        return new TableOptions(RecordedSplits.table(type, options)).under("csv.");
    }

    private static Decoder decoder(RowType type, Map<String, String> options) {
        return new CsvFormat()
                .decoders(options(type, options), DecoderRequest.all(type))
                .get();
    }
}
