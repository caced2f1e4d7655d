package io.millrace.connect.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ExternalValues;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Numbers of every kind, alone, packed and one by one, beside what Protobuf's own library makes of the same bytes. */
class WireTypesTest {
    @ParameterizedTest
    @EnumSource(
            value = FieldDescriptorProto.Type.class,
            mode = Mode.EXCLUDE,
            names = {"TYPE_STRING", "TYPE_BYTES", "TYPE_MESSAGE", "TYPE_GROUP", "TYPE_ENUM"})
    void isReadAndWrittenAsByProtobufItself(FieldDescriptorProto.Type type) throws Exception {
        Descriptor message = message(type);
        LogicalType column = column(message.findFieldByName("one"));
        RowType rowType = RowType.of(
                new LogicalType[] {column, new ArrayType(column), new ArrayType(column)},
                new String[] {"one", "packed", "many"});
        Decoder decoder =
                new ProtobufDecoder(DecoderRequest.all(rowType), new ProtobufOptions(message, false, false, ""));
        MessageWriter writer = new MessageWriter(message, rowType, "");
        RandomMessages random = new RandomMessages(type.getNumber());
        for (int i = 0; i < 40; i++) {
            RowData row = random.row(message, rowType);
            ByteSink sink = new ByteSink();
            writer.write(row, sink);
            DynamicMessage theirs = theirs(message, row, rowType);
            assertThat(sink.toByteArray()).isEqualTo(theirs.toByteArray());
            BatchBuilder builder = new BatchBuilder(rowType);
            decoder.decode(sink.toByteArray(), 0, sink.size(), builder, Decoder.RowEnd.PLAIN);
            BatchBuilder expected = new BatchBuilder(rowType);
            expected.append(row);
            String asRead = ExternalValues.row(builder.build(), 0, rowType).toString();
            String written = ExternalValues.row(expected.build(), 0, rowType).toString();
            // What is not there has the default of its type, or is null where there could be many.
            Object zero = theirs.getField(message.findFieldByName("one"));
            assertThat(asRead)
                    .isEqualTo(written.replace("[null,", "[" + zero + ",").replace("[]", "null"));
            if (sink.size() > 0) {
                assertThatThrownBy(() ->
                                decoder.decode(sink.toByteArray(), 0, sink.size() - 1, builder, Decoder.RowEnd.PLAIN))
                        .isInstanceOf(DecodeException.class);
                assertThat(builder.size()).isZero();
            }
        }
    }

    @Test
    void readsAnEventThatNamesItsSchema() throws Exception {
        Descriptor message = message(FieldDescriptorProto.Type.TYPE_INT32);
        RowType type = RowType.of(new LogicalType[] {new IntType()}, new String[] {"one"});
        Decoder decoder = new ProtobufDecoder(DecoderRequest.all(type), new ProtobufOptions(message, false, false, ""));
        BatchBuilder builder = new BatchBuilder(type);
        byte[] first = {0, 0, 0, 0, 7, 0, 8, 5};
        byte[] alsoFirst = {0, 0, 0, 0, 7, 2, 0, 8, 5};
        byte[] second = {0, 0, 0, 0, 7, 2, 2, 8, 5};
        decoder.decode(first, 0, first.length, builder, Decoder.RowEnd.PLAIN);
        decoder.decode(alsoFirst, 0, alsoFirst.length, builder, Decoder.RowEnd.PLAIN);
        assertThatThrownBy(() -> decoder.decode(second, 0, second.length, builder, Decoder.RowEnd.PLAIN))
                .isInstanceOf(DecodeException.class)
                .hasMessage("another message than Numbers of schema 7: [1]");
        Batch batch = builder.build();
        assertThat(batch.size()).isEqualTo(2);
        assertThat(ExternalValues.row(batch, 1, type)).hasToString("+I[5]");
    }

    private static DynamicMessage theirs(Descriptor message, RowData row, RowType type) {
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(message);
        for (int i = 0; i < type.getFieldCount(); i++) {
            FieldDescriptor field = message.findFieldByName(type.getFieldNames().get(i));
            Object value = RowData.createFieldGetter(type.getTypeAt(i), i).getFieldOrNull(row);
            if (value instanceof ArrayData array) {
                ArrayData.ElementGetter getter =
                        ArrayData.createElementGetter(((ArrayType) type.getTypeAt(i)).getElementType());
                for (int element = 0; element < array.size(); element++) {
                    builder.addRepeatedField(field, getter.getElementOrNull(array, element));
                }
            } else if (value != null) {
                builder.setField(field, value);
            }
        }
        return builder.build();
    }

    private static LogicalType column(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> new IntType();
            case LONG -> new BigIntType();
            case FLOAT -> new FloatType();
            case DOUBLE -> new DoubleType();
            default -> new BooleanType();
        };
    }

    /** A message with one value, many that are packed, and many that are not. */
    private static Descriptor message(FieldDescriptorProto.Type type) throws Exception {
        List<FieldDescriptorProto> fields = new ArrayList<>();
        for (String name : List.of("one", "packed", "many")) {
            fields.add(FieldDescriptorProto.newBuilder()
                    .setName(name)
                    .setNumber(200 * fields.size() + 1)
                    .setType(type)
                    .setLabel(name.equals("one") ? Label.LABEL_OPTIONAL : Label.LABEL_REPEATED)
                    .setOptions(
                            name.equals("one")
                                    ? FieldOptions.getDefaultInstance()
                                    : FieldOptions.newBuilder()
                                            .setPacked(name.equals("packed"))
                                            .build())
                    .build());
        }
        FileDescriptorProto file = FileDescriptorProto.newBuilder()
                .setName("numbers.proto")
                .setSyntax("proto3")
                .addMessageType(DescriptorProto.newBuilder().setName("Numbers").addAllField(fields))
                .build();
        return FileDescriptor.buildFrom(file, new FileDescriptor[0])
                .getMessageTypes()
                .get(0);
    }
}
