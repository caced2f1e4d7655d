package io.millrace.connect.onnx;

import ai.onnx.proto.OnnxMl.AttributeProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.TensorProto.DataType;
import ai.onnx.proto.OnnxMl.ValueInfoProto;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Writes small ONNX models, of one operator for each output. */
final class ModelFile {
    private final ModelProto.Builder model = ModelProto.newBuilder().setIrVersion(8);

    ModelFile() {
        model.addOpsetImportBuilder().setVersion(14);
        model.addOpsetImportBuilder().setDomain("ai.onnx.ml").setVersion(1);
        model.getGraphBuilder().setName("test");
    }

    /** From {@code x} to {@code y}, both of one type and shape. */
    static ModelFile of(String operator, DataType type, long... shape) {
        return new ModelFile().input("x", type, shape).output("y", type, operator, "x");
    }

    /** @param shape -1 for an open dimension */
    ModelFile input(String name, DataType type, long... shape) {
        var dimensions = model.getGraphBuilder()
                .addInputBuilder()
                .setName(name)
                .getTypeBuilder()
                .getTensorTypeBuilder()
                .setElemType(type.getNumber())
                .getShapeBuilder();
        for (int i = 0; i < shape.length; i++) {
            if (shape[i] < 0) {
                dimensions.addDimBuilder().setDimParam("open" + i);
            } else {
                dimensions.addDimBuilder().setDimValue(shape[i]);
            }
        }
        return this;
    }

    ModelFile output(String name, DataType type, String operator, String... inputs) {
        model.getGraphBuilder()
                .addNodeBuilder()
                .setOpType(operator)
                .addAllInput(List.of(inputs))
                .addOutput(name);
        declare(name).getTypeBuilder().getTensorTypeBuilder().setElemType(type.getNumber());
        return this;
    }

    /** The values of an input by labels, as classifiers of scikit-learn end. */
    ModelFile labelled(String name, String input, String... labels) {
        model.getGraphBuilder()
                .addNodeBuilder()
                .setDomain("ai.onnx.ml")
                .setOpType("ZipMap")
                .addInput(input)
                .addOutput(name)
                .addAttributeBuilder()
                .setName("classlabels_strings")
                .setType(AttributeProto.AttributeType.STRINGS)
                .addAllStrings(Stream.of(labels).map(ByteString::copyFromUtf8).toList());
        declare(name)
                .getTypeBuilder()
                .getSequenceTypeBuilder()
                .getElemTypeBuilder()
                .getMapTypeBuilder()
                .setKeyType(DataType.STRING_VALUE)
                .getValueTypeBuilder()
                .getTensorTypeBuilder()
                .setElemType(DataType.FLOAT_VALUE);
        return this;
    }

    private ValueInfoProto.Builder declare(String output) {
        return model.getGraphBuilder().addOutputBuilder().setName(output);
    }

    void writeTo(Path file) throws IOException {
        Files.move(
                Files.write(file.resolveSibling("new"), model.build().toByteArray()),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }
}
