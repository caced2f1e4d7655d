package io.millrace.connect.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.List;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unsigned integers, and the types that a registered schema imports without references. Messages are in Protobuf's text format. */
class RegisteredTypesTest {
    @ParameterizedTest(name = "{0} {1} as {2}")
    @CsvSource(delimiter = '|', textBlock = """
            UINT64                 | it: 18446744073709551615                  | DECIMAL(20, 0) | 18446744073709551615
            FIXED64                | it: 9223372036854775808                   | STRING         | 9223372036854775808
            UINT64                 | it: 7                                     | BIGINT         | 7
            UINT64                 | it: 0                                     | DECIMAL(20, 0) | 0
            UINT32                 | it: 4294967295                            | DECIMAL(12, 2) | 4294967295.00
            SINT64                 | it: -7                                    | DECIMAL(20, 0) | -7
            google.protobuf.UInt64Value | it { value: 18446744073709551615 }   | DECIMAL(20, 0) | 18446744073709551615
            google.type.Money      | it { currency_code: "EUR" units: 12 }     | ROW<currency_code STRING, units BIGINT> | +I[EUR, 12]
            google.type.DayOfWeek  | it: FRIDAY                                | STRING         | FRIDAY
            google.type.Date       | it { year: 2024 month: 2 day: 29 }        | DATE           | 2024-02-29
            google.type.Date       | it { month: 2 day: 29 }                   | ROW<day1 INT, `month` INT> | +I[null, 2]
            google.type.Date       | ''                                        | DATE           | null
            google.type.TimeOfDay  | it { hours: 10 nanos: 5000000 }           | TIME(3)        | 10:00:00.005
            google.type.Decimal    | it { value: "1.2255e1" }                  | DECIMAL(10, 2) | 12.26
            confluent.type.Decimal | it { value: "\\004\\311" precision: 4 scale: 2 } | DECIMAL(10, 2) | 12.25
            confluent.type.Decimal | it { value: "\\377" }                     | DECIMAL(10, 2) | -1.00
            confluent.type.Decimal | it { }                                    | DECIMAL(10, 2) | 0.00
            """)
    void isRead(String field, String message, String column, String expected) throws Exception {
        assertThat(read(field, message, column)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} {1} as {2}")
    @CsvSource(delimiter = '|', textBlock = """
            UINT64                 | it: 18446744073709551615                  | BIGINT
            UINT64                 | it: 18446744073709551615                  | DECIMAL(19, 0)
            google.type.Date       | it { year: 2023 month: 2 day: 29 }        | DATE
            google.type.Date       | it { month: 2 day: 1 }                    | DATE
            google.type.TimeOfDay  | it { hours: 25 }                          | TIME(3)
            confluent.type.Decimal | it { value: "\\001" scale: -2000000000 }  | DECIMAL(10, 2)
            """)
    void aValueThatDoesNotFitIsRefused(String field, String message, String column) {
        assertThatThrownBy(() -> read(field, message, column))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("not a valid " + column);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            UINT64                 | DECIMAL(20, 0)
            google.type.Date       | DATE
            google.type.TimeOfDay  | TIME(3)
            google.type.LatLng     | ROW<`latitude` DOUBLE, `longitude` DOUBLE>
            confluent.type.Decimal | DECIMAL(38, 18)
            """)
    void isDescribed(String field, String column) throws Exception {
        assertThat(new TableOfProtobufSchema().describe(schema(field)).columns())
                .extracting(each -> each.type().asSummaryString())
                .containsExactly(column);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"UINT64, 18446744073709551615", "FIXED64, 18446744073709551615", "UINT32, 4294967295", "UINT64, 0"})
    void unsignedValuesAreWritten(String field, String value) throws Exception {
        assertThat(write(field, value)).isEqualTo(encode(message(field), "it: " + value));
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"UINT64, 18446744073709551616", "UINT64, -1", "FIXED32, 4294967296"})
    void valuesOutsideTheUnsignedRangeAreNotWritten(String field, String value) {
        assertThatThrownBy(() -> write(field, value))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("cannot hold " + value);
    }

    private static RegisteredSchema schema(String field) throws Exception {
        String type = field.contains(".") ? "type_name: '." + field + "'" : "type: TYPE_" + field;
        FileDescriptorProto file = TextFormat.parse("""
                syntax: 'proto3'
                dependency: ['google/protobuf/wrappers.proto', 'google/type/money.proto', 'google/type/date.proto',
                  'google/type/dayofweek.proto', 'google/type/timeofday.proto', 'google/type/decimal.proto',
                  'google/type/latlng.proto', 'confluent/meta.proto', 'confluent/type/decimal.proto']
                message_type { name: 'Sale' field { name: 'it' number: 1 %s } }
                """.formatted(type), FileDescriptorProto.class);
        return new RegisteredSchema(1, "PROTOBUF", Base64.getEncoder().encodeToString(file.toByteArray()), List.of());
    }

    private static Descriptor message(String field) throws Exception {
        return RegisteredFile.of(schema(field)).getMessageTypes().get(0);
    }

    private static RowType row(String column) {
        LogicalType type = LogicalTypeParser.parse(column, RegisteredTypesTest.class.getClassLoader());
        return RowType.of(new LogicalType[] {type}, new String[] {"it"});
    }

    private static byte[] encode(Descriptor message, String text) throws Exception {
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(message);
        TextFormat.merge(text, builder);
        return builder.build().toByteArray();
    }

    private static String read(String field, String text, String column) throws Exception {
        Descriptor message = message(field);
        byte[] bytes = encode(message, text);
        RowType type = row(column);
        BatchBuilder builder = new BatchBuilder(type);
        new MessageDecoder(message, DecoderRequest.all(type), MessageReaders.ofAnySchema())
                .decode(bytes, 0, bytes.length, builder);
        builder.endRow(Batch.INSERT);
        return String.valueOf(ExternalValues.row(builder.build(), 0, type).getField(0));
    }

    private static byte[] write(String field, String value) throws Exception {
        Descriptor message = message(field);
        RowType type = row("DECIMAL(20, 0)");
        assertThat(ColumnFit.isWritable(message.findFieldByNumber(1), type.getTypeAt(0)))
                .isTrue();
        ByteSink sink = new ByteSink();
        MessageWriter.ofRegistered(message, type)
                .write(GenericRowData.of(DecimalData.fromBigDecimal(new BigDecimal(value), 20, 0)), sink);
        return sink.toByteArray();
    }
}
