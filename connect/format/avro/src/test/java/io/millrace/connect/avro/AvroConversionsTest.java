package io.millrace.connect.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ExternalValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.types.Row;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Debezium's semantic types and unions of scalars. Values are in Avro's JSON encoding. */
class AvroConversionsTest {
    private static final Map<String, String> SCHEMAS = Map.ofEntries(
            Map.entry("ZonedTimestamp", debezium("string", "ZonedTimestamp")),
            Map.entry("ZonedTime", debezium("string", "ZonedTime")),
            Map.entry("IsoTimestamp", debezium("string", "IsoTimestamp")),
            Map.entry("IsoDate", debezium("string", "IsoDate")),
            Map.entry("IsoTime", debezium("string", "IsoTime")),
            Map.entry("Date", debezium("int", "Date")),
            Map.entry("Time", debezium("int", "Time")),
            Map.entry("VariableScaleDecimal", """
                    {"type": "record", "name": "VariableScaleDecimal", "namespace": "io.debezium.data",
                     "fields": [{"name": "scale", "type": "int"}, {"name": "value", "type": "bytes"}]}"""),
            Map.entry("ConnectDecimal", """
                    {"type": "bytes", "connect.name": "org.apache.kafka.connect.data.Decimal",
                     "connect.parameters": {"scale": "3"}}"""),
            Map.entry("WideDecimal", """
                    {"type": "bytes", "logicalType": "decimal", "precision": 64, "scale": 2}"""),
            Map.entry("scalars", """
                    ["null", "string", "long", "double", "float", "boolean"]"""),
            Map.entry("times", """
                    ["string", {"type": "long", "logicalType": "timestamp-micros"}, {"type": "int", "logicalType": "date"}]"""));

    @ParameterizedTest(name = "{0} {1} as {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ZonedTimestamp       | "2024-05-01T10:00:00.123456Z"    | TIMESTAMP_LTZ(3) | 2024-05-01T10:00:00.123Z
            ZonedTimestamp       | "2024-05-01T10:00:00.123456Z"    | TIMESTAMP_LTZ(6) | 2024-05-01T10:00:00.123456Z
            ZonedTimestamp       | "2024-05-01T12:00:00+02:00"      | TIMESTAMP(3)     | 2024-05-01T10:00
            ZonedTimestamp       | "2024-05-01T10:00:00Z"           | STRING           | 2024-05-01T10:00:00Z
            ZonedTime            | "01:15:30.5+02:00"               | TIME(3)          | 23:15:30.500
            IsoTimestamp         | "2019-07-09T02:28:57.123Z"       | TIMESTAMP(3)     | 2019-07-09T02:28:57.123
            IsoDate              | "2019-07-09Z"                    | DATE             | 2019-07-09
            IsoTime              | "04:05:06.789Z"                  | TIME(3)          | 04:05:06.789
            VariableScaleDecimal | {"scale": 3, "value": "\\u0004\\u00D5"} | DECIMAL(10, 2) | 1.24
            VariableScaleDecimal | {"scale": -2, "value": "\\u00FF"} | DECIMAL(30, 1)   | -100.0
            VariableScaleDecimal | {"scale": 9, "value": "\\u0007"} | STRING           | 0.000000007
            VariableScaleDecimal | {"scale": 1, "value": "\\u0007"} | DOUBLE           | 0.7
            VariableScaleDecimal | {"scale": 0, "value": "\\u0007"} | BIGINT           | 7
            VariableScaleDecimal | {"scale": 2, "value": "\\u0007"} | ROW<scale INT>   | +I[2]
            VariableScaleDecimal | {"scale": 2000000000, "value": "\\u0007"} | DECIMAL(10, 2) | 0.00
            ConnectDecimal       | "\\u0004\\u00D5"                 | DECIMAL(10, 2)   | 1.24
            WideDecimal          | "\\u0004\\u00D5"                 | STRING           | 12.37
            "string"             | "12.25"                          | DECIMAL(10, 2)   | 12.25
            "double"             | 12.25                            | DECIMAL(10, 2)   | 12.25
            "string"             | "2024-05-01 10:00:00"            | TIMESTAMP(3)     | 2024-05-01T10:00
            scalars              | {"long": 7}                      | STRING           | 7
            scalars              | {"double": 1.5}                  | STRING           | 1.5
            scalars              | {"float": 0.1}                   | STRING           | 0.1
            scalars              | {"boolean": true}                | STRING           | true
            scalars              | null                             | STRING           | null
            scalars              | {"string": "7"}                  | BIGINT           | 7
            scalars              | {"long": 7}                      | TINYINT          | 7
            scalars              | {"double": 7.0}                  | INT              | 7
            scalars              | {"long": 7}                      | DECIMAL(10, 2)   | 7.00
            scalars              | {"string": "0.5"}                | FLOAT            | 0.5
            scalars              | {"string": "true"}               | BOOLEAN          | true
            times                | {"long": 1714557600000001}       | STRING           | 2024-05-01T10:00:00.000001Z
            times                | {"int": 19844}                   | STRING           | 2024-05-01
            """)
    void isRead(String schema, String value, String column, String expected) throws Exception {
        assertThat(read(schema, value, column, false)).isEqualTo(expected);
        assertThat(read(schema, value, column, true)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} {1} as {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ZonedTimestamp       | "tomorrow"                       | TIMESTAMP_LTZ(3) | 'it' is not a valid timestamp with time zone: 'tomorrow'
            "string"             | "2024-05-01 10:00:00"            | TIMESTAMP_LTZ(3) | an offset such as Z or +02:00 is missing
            VariableScaleDecimal | {"scale": -9, "value": "\\u0007"} | DECIMAL(10, 2)   | 'it' is not a valid DECIMAL(10, 2): '7000000000'
            VariableScaleDecimal | {"scale": -2000000000, "value": "\\u0007"} | DECIMAL(10, 2) | '7E+2000000000'
            VariableScaleDecimal | {"scale": 0, "value": ""}        | DECIMAL(10, 2)   | a decimal without a byte
            scalars              | {"string": "many"}               | BIGINT           | 'it' is not a valid BIGINT: 'many'
            scalars              | {"double": 7.5}                  | BIGINT           | it has a fraction
            scalars              | {"long": 300}                    | TINYINT          | out of range
            ["null", "string"]   | {"string": "7"}                  | BIGINT           | is written as string, which cannot be read as BIGINT
            """)
    void isRefused(String schema, String value, String column, String reason) {
        assertThatThrownBy(() -> read(schema, value, column, false))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ZonedTimestamp            | TIMESTAMP_LTZ(3)
            ZonedTime                 | TIME(3)
            IsoTimestamp              | TIMESTAMP(3)
            IsoDate                   | DATE
            IsoTime                   | TIME(3)
            Date                      | DATE
            Time                      | TIME(3)
            VariableScaleDecimal      | DECIMAL(38, 18)
            ConnectDecimal            | DECIMAL(38, 3)
            WideDecimal               | DECIMAL(38, 2)
            scalars                   | STRING
            ["int", "long"]           | BIGINT
            ["null", "int", "double"] | DOUBLE
            """)
    void isDescribed(String schema, String column) {
        RegisteredSchema registered =
                new RegisteredSchema(1, "AVRO", record(schema).toString(), List.of());

        assertThat(new TableOfAvroSchema().describe(registered).columns())
                .extracting(each -> each.type().asSummaryString())
                .containsExactly(column);
    }

    private static String debezium(String type, String name) {
        return "{\"type\": \"" + type + "\", \"connect.name\": \"io.debezium.time." + name + "\"}";
    }

    private static Schema record(String schema) {
        return new Schema.Parser()
                .parse("{\"type\": \"record\", \"name\": \"R\", \"fields\": [{\"name\": \"it\", \"type\": "
                        + SCHEMAS.getOrDefault(schema, schema) + "}]}");
    }

    /** @param asObject as values inside arrays and maps are read, and not into a column */
    private static String read(String schema, String value, String column, boolean asObject)
            throws IOException, DecodeException {
        Schema writer = record(schema);
        Object record = new GenericDatumReader<>(writer)
                .read(null, DecoderFactory.get().jsonDecoder(writer, "{\"it\": " + value + "}"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new GenericDatumWriter<>(writer).write(record, EncoderFactory.get().directBinaryEncoder(bytes, null));
        BinaryCursor in = new BinaryCursor();
        in.reset(bytes.toByteArray(), 0, bytes.size());

        LogicalType type = LogicalTypeParser.parse(column, AvroConversionsTest.class.getClassLoader());
        RowType row = RowType.of(
                new LogicalType[] {type},
                new String[] {asObject ? "it" : "IT"}); // the case of a name makes no difference
        AvroField field = new RowField(AvroResolution.record(writer, null, DecoderRequest.all(row)), 1);
        RowType outer = RowType.of(row);
        BatchBuilder builder = new BatchBuilder(outer);
        if (asObject) {
            builder.append(GenericRowData.of(field.read(in)));
        } else {
            field.append(in, builder.column(0));
            builder.endRow(Batch.INSERT);
        }
        assertThat(in.position()).isEqualTo(bytes.size());
        return String.valueOf(
                ExternalValues.row(builder.build(), 0, outer).<Row>getFieldAs(0).getField(0));
    }
}
