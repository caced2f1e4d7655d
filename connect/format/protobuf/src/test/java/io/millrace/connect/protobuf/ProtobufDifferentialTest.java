package io.millrace.connect.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Struct;
import com.google.protobuf.Type;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ExternalValues;
import io.millrace.dataflow.TableDefinition;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.formats.protobuf.PbFormatConfig;
import org.apache.flink.formats.protobuf.deserialize.PbRowDataDeserializationSchema;
import org.apache.flink.formats.protobuf.serialize.PbRowDataSerializationSchema;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Random messages of classes that come with Protobuf, through our classes and through Flink's: the same bytes, the same rows. */
@Tag("slow")
@Tag("smoke")
class ProtobufDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int MESSAGES = 60;
    private static final DataType STRING = DataTypes.STRING();
    private static final DataType OPTION = DataTypes.ROW(
            DataTypes.FIELD("name", STRING),
            DataTypes.FIELD(
                    "value",
                    DataTypes.ROW(DataTypes.FIELD("type_url", STRING), DataTypes.FIELD("value", DataTypes.BYTES()))));

    static Stream<Arguments> messages() {
        DataType value = DataTypes.ROW(
                DataTypes.FIELD("number_value", DataTypes.DOUBLE()),
                DataTypes.FIELD("string_value", STRING),
                DataTypes.FIELD("bool_value", DataTypes.BOOLEAN()));
        DataType field = DataTypes.ROW(
                DataTypes.FIELD("kind", STRING),
                DataTypes.FIELD("number", DataTypes.INT()),
                DataTypes.FIELD("packed", DataTypes.BOOLEAN()),
                DataTypes.FIELD("options", DataTypes.ARRAY(OPTION)));
        return Stream.of(
                Arguments.of(
                        Type.getDescriptor(),
                        Type.class,
                        DataTypes.ROW(
                                DataTypes.FIELD("syntax", STRING),
                                DataTypes.FIELD("name", STRING),
                                DataTypes.FIELD("fields", DataTypes.ARRAY(field)),
                                DataTypes.FIELD("oneofs", DataTypes.ARRAY(STRING)),
                                DataTypes.FIELD(
                                        "source_context", DataTypes.ROW(DataTypes.FIELD("file_name", STRING))))),
                Arguments.of(
                        Struct.getDescriptor(),
                        Struct.class,
                        DataTypes.ROW(DataTypes.FIELD("fields", DataTypes.MAP(STRING, value)))),
                Arguments.of(
                        FieldDescriptorProto.getDescriptor(),
                        FieldDescriptorProto.class,
                        DataTypes.ROW(
                                DataTypes.FIELD("name", STRING),
                                DataTypes.FIELD("number", DataTypes.INT()),
                                DataTypes.FIELD("label", STRING),
                                DataTypes.FIELD("type", STRING),
                                DataTypes.FIELD("oneof_index", DataTypes.INT()),
                                DataTypes.FIELD(
                                        "options",
                                        DataTypes.ROW(
                                                DataTypes.FIELD("deprecated", DataTypes.BOOLEAN()),
                                                DataTypes.FIELD("targets", DataTypes.ARRAY(STRING)))))),
                Arguments.of(
                        UninterpretedOption.getDescriptor(),
                        UninterpretedOption.class,
                        DataTypes.ROW(
                                DataTypes.FIELD("identifier_value", STRING),
                                DataTypes.FIELD("positive_int_value", DataTypes.BIGINT()),
                                DataTypes.FIELD("negative_int_value", DataTypes.BIGINT()),
                                DataTypes.FIELD("double_value", DataTypes.DOUBLE()),
                                DataTypes.FIELD("string_value", DataTypes.BYTES()))));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void writesTheBytesOfFlinkAndReadsItsRows(Descriptor message, Class<?> type, DataType columns) throws Exception {
        RowType rowType = (RowType) columns.getLogicalType();
        for (boolean defaults : List.of(false, true)) {
            PbFormatConfig config = new PbFormatConfig(type.getName(), false, defaults, "");
            PbRowDataSerializationSchema flinkWriter = new PbRowDataSerializationSchema(rowType, config);
            flinkWriter.open(null);
            PbRowDataDeserializationSchema flinkReader =
                    new PbRowDataDeserializationSchema(rowType, TypeInformation.of(RowData.class), config);
            flinkReader.open(null);
            TableOptions options = options(type, rowType, defaults);
            Encoder writer = new ProtobufFormat()
                    .encoders(options, EncoderRequest.all(rowType))
                    .get();
            Decoder reader = new ProtobufFormat()
                    .decoders(options, DecoderRequest.all(rowType))
                    .get();
            RandomMessages random =
                    new RandomMessages(FIRST_SEED + message.getName().length());
            byte[] before = {};
            for (int i = 0; i < MESSAGES; i++) {
                RowData row = random.row(message, rowType);
                byte[] event = flinkWriter.serialize(row);
                assertThat(encode(writer, row, rowType)).as("%s", row).isEqualTo(event);
                assertThat(decode(reader, event, rowType))
                        .as("%s", row)
                        .isEqualTo(text(flinkReader.deserialize(event), rowType));
                byte[] both = concatenate(before, event);
                assertThat(decode(reader, both, rowType))
                        .as("two messages in one are merged: %s", row)
                        .isEqualTo(text(flinkReader.deserialize(both), rowType));
                before = event;
            }
        }
    }

    private static byte[] concatenate(byte[] first, byte[] second) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(first);
        both.writeBytes(second);
        return both.toByteArray();
    }

    private static TableOptions options(Class<?> message, RowType type, boolean defaults) {
        Map<String, String> with = Map.of(
                "connector", "kafka",
                "protobuf.message-class-name", message.getName(),
                "protobuf.read-default-values", String.valueOf(defaults));
        return new TableOptions(new TableDefinition("t", "t", type, List.of(), List.of(), with)).under("protobuf.");
    }

    private static byte[] encode(Encoder writer, RowData row, RowType type) {
        BatchBuilder builder = new BatchBuilder(type);
        builder.append(row);
        ByteSink sink = new ByteSink();
        writer.encode(builder.build(), 0, sink);
        return sink.toByteArray();
    }

    private static String decode(Decoder reader, byte[] event, RowType type) throws DecodeException {
        byte[] padded = new byte[event.length + 12];
        System.arraycopy(event, 0, padded, 5, event.length);
        BatchBuilder builder = new BatchBuilder(type);
        reader.decode(padded, 5, 5 + event.length, builder, Decoder.RowEnd.PLAIN);
        return ExternalValues.row(builder.build(), 0, type).toString();
    }

    private static String text(RowData row, RowType type) {
        BatchBuilder builder = new BatchBuilder(type);
        builder.append(row);
        return ExternalValues.row(builder.build(), 0, type).toString();
    }
}
