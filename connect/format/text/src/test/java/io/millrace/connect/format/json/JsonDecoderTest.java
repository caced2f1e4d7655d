package io.millrace.connect.format.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.data.BatchBuilder;
import io.millrace.data.MillraceException;
import io.millrace.data.ObjectColumn;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.RowText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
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
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.VariantType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonDecoderTest {
    private static final RowType TYPE = RowType.of(
            new LogicalType[] {new BigIntType(), VarCharType.STRING_TYPE, new DoubleType()},
            new String[] {"id", "name", "price"});

    @Test
    void decodesAnObject() throws Exception {
        assertThat(decode("{\"id\": 7, \"name\":\"Ada\", \"price\":1.25}"))
                .containsExactly("+I[L'7', B'Ada', D'1.25']");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            {"customerId": 7, "a": 1, "A": 2}                   | {"customerid": 7, "a": 1, "A": 2}
            {"customerId": 8, "customerid": 7, "CUSTOMERID": 9} | {"customerid": 7}
            {"customerId": {"x": []}, "customerid": 7}          | {"customerid": 7}
            {"customerId": 8, "CUSTOMERID": 9, "customerid": 7} | {"customerid": 7}
            {"customerId": null, "AB": 1}                       | {}
            {"customerId": 8, "CUSTOMERID": 9}                  | several fields could be
            {"customerId": "n/a"}                               | is not a valid INT
            """)
    void aNameInAnotherCaseFindsItsColumnUnlessThatIsAmbiguous(String event, String same) throws Exception {
        RowType row = (RowType) LogicalTypeParser.parse(
                "ROW<customerid INT, a INT, A INT, ab INT, Ab INT>", getClass().getClassLoader());
        Map<String, RowType> places =
                Map.of("%s", row, "{\"F0\": %s}", RowType.of(row), "{\"f0\": [%s]}", RowType.of(new ArrayType(row)));
        for (Map.Entry<String, RowType> place : places.entrySet()) {
            Decoder decoder = decoder(Map.of(), DecoderRequest.all(place.getValue()));
            BatchBuilder builder = new BatchBuilder(place.getValue());
            if (!same.startsWith("{")) {
                assertThatThrownBy(() -> add(decoder, place.getKey().formatted(event), builder))
                        .hasMessageContaining(same);
                continue;
            }
            for (String each : List.of(same, event, event)) {
                add(decoder, place.getKey().formatted(each), builder);
            }
            List<String> rows = RowText.of(builder.build(), place.getValue());
            assertThat(rows).hasSize(3).containsOnly(rows.get(0));
        }
    }

    @Test
    void readsTimesAsNumbersInTheGivenUnit() throws Exception {
        assertThat(time("seconds", "1700000000"))
                .isEqualTo(time("seconds", "\"2023-11-14 22:13:20\""))
                .isEqualTo(time("milliseconds", "\"1700000000000\""))
                .isEqualTo(time("seconds", "1.7E9"));
        assertThat(time("seconds", "-0.000001"))
                .isEqualTo(time("seconds", "\"1969-12-31 23:59:59.999999\""))
                .isNotEqualTo(time("seconds", "0"));
        assertThatThrownBy(() -> time("seconds", "1700000000000")).isInstanceOf(DecodeException.class);
    }

    private static List<String> time(String unit, String value) throws DecodeException {
        RowType type = RowType.of(new TimestampType(6));
        BatchBuilder builder = new BatchBuilder(type);
        add(
                decoder(Map.of("json.timestamp-format.epoch", unit), DecoderRequest.all(type)),
                "{\"f0\":" + value + "}",
                builder);
        return RowText.of(builder.build(), type);
    }

    @Test
    void stepsOverTheSchemaThatAnEventNames() throws Exception {
        assertThat(decode("\0\0\0\1\2{\"id\": 7}")).containsExactly("+I[L'7', null, null]");
    }

    @Test
    void decodesAnArrayOfObjectsAsRows() throws Exception {
        assertThat(decode("[{\"id\":1},{\"id\":2}]")).containsExactly("+I[L'1', null, null]", "+I[L'2', null, null]");
    }

    @Test
    void theLastOfTwoFieldsOfOneNameCounts() throws Exception {
        assertThat(decode("{\"id\":1,\"id\":2,\"name\":\"a\",\"id\":null,\"name\":\"b\",\"price\":3}"))
                .containsExactly("+I[null, B'b', D'3.0']");
    }

    /** Numbers of all lengths, at all distances from the end of the event and of the array it lies in. */
    @Test
    void integersOfAllLengths() throws Exception {
        RowType type = RowType.of(new LogicalType[] {new BigIntType()}, new String[] {"n"});
        Decoder decoder = decoder(Map.of(), DecoderRequest.all(type));
        for (String sign : List.of("", "-")) {
            for (int length = 1; length <= 19; length++) {
                String number = sign + "1234567890123456789".substring(0, length);
                for (int behind = 0; behind < 10; behind++) {
                    // Digits behind the event are none of its own.
                    byte[] bytes = ("{\"n\":" + number + "}" + "7".repeat(behind)).getBytes(StandardCharsets.UTF_8);
                    BatchBuilder builder = new BatchBuilder(type);
                    decoder.decode(bytes, 0, bytes.length - behind, builder, Decoder.RowEnd.PLAIN);
                    assertThat(RowText.of(builder.build(), type)).containsExactly("+I[L'" + number + "']");
                }
            }
        }
        assertRefused("{\"id\":-}", "not JSON: '}' where a digit should be at byte 7");
        assertRefused("{\"id\":1234567", "not JSON: the event ends where ',' or '}' should be at byte 13");
        assertRefused("{\"id\":01234567}", "not JSON: a number with a leading zero at byte 6");
        assertRefused("{\"id\":1234567x}", "not JSON: 'x' where ',' or '}' should be at byte 13");
        assertThat(decode("{\"id\":12345678.0,\"price\":123456789.5e1}"))
                .containsExactly("+I[L'12345678', null, D'1.234567895E9']");
    }

    @Test
    void eventsThatEndInAWordAreRefusedWhateverLiesBehind() {
        byte[] bytes = "{\"id\":null}".getBytes(StandardCharsets.UTF_8);
        for (int end = 1; end < bytes.length; end++) {
            int to = end;
            assertThatThrownBy(() -> decoder(Map.of(), DecoderRequest.all(TYPE))
                            .decode(bytes, 0, to, new BatchBuilder(TYPE), Decoder.RowEnd.PLAIN))
                    .as("the first %d bytes", to)
                    .isInstanceOf(DecodeException.class);
        }
        assertRefused("{\"id\":nulx}", "not JSON: a word other than true, false and null at byte 6");
    }

    @Test
    void stringsWithEscapesAtEveryPlaceOfAWord() throws Exception {
        for (int before = 0; before < 20; before++) {
            for (String escape : List.of("\\\"=\"", "\\\\=\\", "\\u00e9=é", "é=é", "\\\\\\\"=\\\"", "😀=😀")) {
                String[] sides = escape.split("=", 2);
                String head = "a".repeat(before);
                assertThat(decode("{\"other\":\"" + head + sides[0] + "\",\"name\":\"" + head + sides[0] + "z\"}"))
                        .containsExactly("+I[null, B'" + head + sides[1] + "z', null]");
            }
        }
    }

    @Test
    void takesTextAndContainersForStrings() throws Exception {
        assertThat(decode("{\"name\": {\"b\" : [1, 2.50, \"\\u0041\"]}, \"id\":\"12\", \"price\":\" 1e3 \"}"))
                .containsExactly("+I[L'12', B'{\"b\":[1,2.5,\"A\"]}', D'1000.0']");
    }

    @Test
    void takesAnyValueForAVariant() throws Exception {
        RowType type = RowType.of(new LogicalType[] {new VariantType()}, new String[] {"v"});
        BatchBuilder builder = new BatchBuilder(type);
        add(
                decoder(Map.of(), DecoderRequest.all(type)),
                "[{\"v\": {\"a\" : 1, \"b\" : [true, null], \"a\" : 2}}, {\"v\" : \"\\u00e9\"}, {\"v\" : 1.50}, {\"v\" : null}]",
                builder);
        ObjectColumn column = (ObjectColumn) builder.build().column(0);
        assertThat(column.values())
                .extracting(String::valueOf)
                .startsWith("{\"a\":2,\"b\":[true,null]}", "\"é\"", "1.5", "null");
        assertThat(column.get(3)).isNull();
    }

    @Test
    void anEmptyEventIsNoRow() throws Exception {
        assertThat(decode("")).isEmpty();
    }

    @Test
    void saysWhatIsWrongAndWhere() {
        assertRefused("{\"id\":1", "not JSON: the event ends where ',' or '}' should be at byte 7");
        assertRefused("{\"id\":x}", "not JSON: 'x' where a value should be at byte 6");
        assertRefused("{\"id\":\"abc\"}", "'id' is not a valid BIGINT: 'abc'");
        assertRefused("{\"id\":1} {", "not JSON: '{' where the end of the event should be at byte 9");
        assertRefused("{\"name\":\"abc", "not JSON: an unterminated string at byte 8");
        assertRefused("{\"other\":\"a\\x\"}", "not JSON: an invalid escape at byte 11");
        assertRefused("{\"other\":01}", "not JSON: a number with a leading zero at byte 9");
        assertRefused("null", "not JSON: 'n' where an object should be at byte 0");
        assertRefused("  ", "not JSON: the event ends where an object should be at byte 2");
        assertRefused("[1]", "not JSON: '1' where an object should be at byte 1");
        assertRefused("{\"other\":" + "[".repeat(2000), "not JSON: more than 1000 levels of nesting at byte 1008");
        assertRefused(
                "{\"price\":" + "1".repeat(1001) + "}", "not JSON: a number of more than 1000 characters at byte 9");
    }

    /** Where Flink's format takes another value: a part of the number, false, null, or another day. */
    @Test
    void aValueThatIsNoneOfItsTypeIsNotMadeAnother() {
        RowType inner = RowType.of(new LogicalType[] {new DecimalType(5, 2)}, new String[] {"price"});
        RowType type = RowType.of(
                new LogicalType[] {
                    new IntType(),
                    new BooleanType(),
                    new DecimalType(5, 2),
                    new DecimalType(30, 2),
                    new DateType(),
                    new TimestampType(3),
                    new LocalZonedTimestampType(3),
                    new ArrayType(new IntType()),
                    inner,
                    new FloatType()
                },
                new String[] {"i", "b", "d", "wide", "day", "t", "z", "list", "row", "f"});
        assertRefused(type, "'i':1.5", "'i' is not a valid INT: '1.5' (it has a fraction)");
        assertRefused(type, "'i':2147483648", "'i' is not a valid INT: '2147483648' (out of range)");
        assertRefused(type, "'b':'maybe'", "'b' is not a valid BOOLEAN: 'maybe'");
        assertRefused(type, "'d':1000", "'d' is not a valid DECIMAL(5, 2): '1000' (out of range)");
        assertRefused(type, "'d':'999.995'", "'d' is not a valid DECIMAL(5, 2): '999.995' (out of range)");
        assertRefused(type, "'wide':1e28", "'wide' is not a valid DECIMAL(30, 2): '1e28' (out of range)");
        assertRefused(type, "'day':'2023-02-29'", "'day' is not a valid DATE: '2023-02-29'");
        assertRefused(
                type,
                "'day':'31.12.2023'",
                "'day' is not a valid DATE: '31.12.2023' (a date is written as 2024-12-31)");
        assertRefused(
                type,
                "'t':'2023-01-01T00:00:00Z'",
                "'t' is not a valid TIMESTAMP(3): '2023-01-01T00:00:00Z' (TIMESTAMP_LTZ or timestamptz takes an offset)");
        assertRefused(
                type,
                "'z':'2023-01-01 00:00:00'",
                "'z' is not a valid timestamp with time zone: '2023-01-01 00:00:00' (an offset such as Z or +02:00 is missing)");
        assertRefused(
                type,
                "'z':1700000000123",
                "'z' is not a valid timestamp with time zone: '1700000000123'"
                        + " (to read such numbers, set 'json.timestamp-format.epoch' to their unit: 'seconds' or 'milliseconds')");
        assertRefused(type, "'list':{'a':1}", "'list' is not a valid ARRAY<INT>: '{\"a\":1}'");
        assertRefused(type, "'list':[1,'x']", "'list' is not a valid INT: 'x'");
        assertRefused(type, "'row':{'price':'n/a'}", "'row.price' is not a valid DECIMAL(5, 2): 'n/a'");
        assertRefused(type, "'f':1e39", "'f' is not a valid FLOAT: '1e39' (out of range)");
    }

    private static void assertRefused(RowType type, String members, String message) {
        assertThatThrownBy(() -> add(
                        decoder(Map.of(), DecoderRequest.all(type)),
                        "{" + members.replace('\'', '"') + "}",
                        new BatchBuilder(type)))
                .isInstanceOf(DecodeException.class)
                .hasMessage(message);
    }

    @Test
    void refusesBytesThatAreNotUtf8AlsoWhereNobodyReads() {
        byte[] event = "{\"other\":\"a?\"}".getBytes(StandardCharsets.UTF_8);
        event[11] = (byte) 0xC3;
        BatchBuilder builder = new BatchBuilder(TYPE);
        assertThatThrownBy(() -> decoder(Map.of(), DecoderRequest.all(TYPE))
                        .decode(event, 0, event.length, builder, Decoder.RowEnd.PLAIN))
                .isInstanceOf(DecodeException.class)
                .hasMessage("not UTF-8: byte 0xC3 at byte 11");
    }

    @Test
    void leavesTheBatchAsItFoundItWhenAnEventFails() throws Exception {
        Decoder decoder = decoder(Map.of(), DecoderRequest.all(TYPE));
        BatchBuilder builder = new BatchBuilder(TYPE);
        add(decoder, "{\"id\":1,\"name\":\"a\"}", builder);
        assertThatThrownBy(() ->
                        add(decoder, "[{\"id\":2,\"name\":\"b\"},{\"id\":3,\"name\":\"c\",\"price\":{}}]", builder))
                .isInstanceOf(DecodeException.class);
        add(decoder, "{\"name\":\"d\",\"id\":4}", builder);
        assertThat(RowText.of(builder.build(), TYPE)).containsExactly("+I[L'1', B'a', null]", "+I[L'4', B'd', null]");
    }

    @Test
    void leavesOutWhatNobodyReads() throws Exception {
        DecoderRequest request = new DecoderRequest(TYPE, List.of(1, 0, -1), List.of(true, false, true));
        RowType produced = RowType.of(VarCharType.STRING_TYPE, new BigIntType());
        BatchBuilder builder = new BatchBuilder(produced);
        add(decoder(Map.of(), request), "{\"price\":\"not a number\",\"name\":\"a\",\"id\":5}", builder);
        assertThat(RowText.of(builder.build(), produced)).containsExactly("+I[null, L'5']");
    }

    @Test
    void missingFieldsCanBeErrors() {
        assertThatThrownBy(() -> decode("{\"id\":1}", Map.of("json.fail-on-missing-field", "true")))
                .isInstanceOf(DecodeException.class)
                .hasMessage("'name' is missing");
    }

    @Test
    void errorsCanBeIgnored() throws Exception {
        Map<String, String> ignore = Map.of("json.ignore-parse-errors", "true");
        assertThat(decode("{\"id\":{\"a\":[1]},\"name\":\"a\",\"price\":\"x\"}", ignore))
                .containsExactly("+I[null, B'a', null]");
        assertThat(decode("{\"id\":", ignore)).isEmpty();
        assertThat(decode("[{\"id\":1},2,{\"id\":3}]", ignore))
                .containsExactly("+I[L'1', null, null]", "+I[L'3', null, null]");
    }

    @Test
    void hugeExponentsCostNothing() throws Exception {
        RowType decimals = RowType.of(new DecimalType(38, 10));
        BatchBuilder builder = new BatchBuilder(decimals);
        Decoder decoder = decoder(Map.of(), DecoderRequest.all(decimals));
        add(decoder, "[{\"f0\":1e-999999999},{\"f0\":0e999999999}]", builder);
        assertThat(RowText.of(builder.build(), decimals)).containsExactly("+I[D'0.0000000000']", "+I[D'0.0000000000']");
        assertThatThrownBy(() -> add(decoder, "{\"f0\":1e999999999}", builder))
                .hasMessage("'f0' is not a valid DECIMAL(38, 10): '1e999999999' (out of range)");
    }

    @Test
    void refusesOptionsThatContradictAndMapsWithoutNames() {
        Map<String, String> both = Map.of("json.fail-on-missing-field", "true", "json.ignore-parse-errors", "true");
        assertThatThrownBy(() -> decode("{}", both))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("are both true");
        assertThatThrownBy(() -> decode("{}", Map.of("json.timestamp-format.standard", "RFC")))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("is 'RFC'");
        RowType numbers = RowType.of(new MapType(new IntType(), new IntType()));
        assertThatThrownBy(() -> decoder(Map.of(), DecoderRequest.all(numbers)))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("cannot encode MAP<INT, INT>");
    }

    private static void assertRefused(String event, String message) {
        assertThatThrownBy(() -> decode(event))
                .isInstanceOf(DecodeException.class)
                .hasMessage(message);
    }

    private static List<String> decode(String event) throws DecodeException {
        return decode(event, Map.of());
    }

    private static List<String> decode(String event, Map<String, String> options) throws DecodeException {
        BatchBuilder builder = new BatchBuilder(TYPE);
        add(decoder(options, DecoderRequest.all(TYPE)), event, builder);
        return RowText.of(builder.build(), TYPE);
    }

    private static void add(Decoder decoder, String event, BatchBuilder builder) throws DecodeException {
        byte[] bytes = event.getBytes(StandardCharsets.UTF_8);
        decoder.decode(bytes, 0, bytes.length, builder, Decoder.RowEnd.PLAIN);
    }

    private static Decoder decoder(Map<String, String> options, DecoderRequest request) {
        TableDefinition table = new TableDefinition("`c`.`d`.`t`", "t", request.type(), List.of(), List.of(), options);
        return new JsonFormat()
                .decoders(new TableOptions(table).under("json."), request)
                .get();
    }
}
