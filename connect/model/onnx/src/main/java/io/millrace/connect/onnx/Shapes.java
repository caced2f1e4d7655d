package io.millrace.connect.onnx;

import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.SequenceInfo;
import ai.onnxruntime.TensorInfo;
import ai.onnxruntime.ValueInfo;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Collectors;

/** Shapes of tensors. The first dimension counts rows; a negative one is left open by the file. */
final class Shapes {
    private Shapes() {}

    /** The values of one row, with open dimensions taken as 1. */
    static long fixedWidth(long[] shape) {
        return Arrays.stream(shape).skip(1).filter(size -> size > 0).reduce(1, Math::multiplyExact);
    }

    /** How many dimensions of a row are open. */
    static long openDimensions(long[] shape) {
        return Arrays.stream(shape).skip(1).filter(size -> size < 0).count();
    }

    /** For messages: {@code input FLOAT[-1, 3]}. */
    static String describe(Collection<NodeInfo> nodes) {
        return nodes.stream()
                .map(node -> node.getName() + " " + describe(node.getInfo()))
                .collect(Collectors.joining(", "));
    }

    private static String describe(ValueInfo info) {
        if (info instanceof TensorInfo tensor) {
            return tensor.type + Arrays.toString(tensor.getShape());
        }
        return info instanceof SequenceInfo maps && maps.sequenceOfMaps
                ? "MAP<" + maps.mapInfo.keyType + ", " + maps.mapInfo.valueType + ">"
                : info.toString();
    }
}
