package io.millrace.connect.onnx;

import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.OnnxJavaType;
import ai.onnxruntime.OnnxMap;
import ai.onnxruntime.OnnxSequence;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OnnxValue;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.SequenceInfo;
import ai.onnxruntime.TensorInfo;
import ai.onnxruntime.ValueInfo;
import io.millrace.data.ColumnBuilder;
import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/**
 * Makes the declared columns of what a model gives. A single output is spread over the columns in their order; of several, each
 * column takes the one with its name. An array takes all values of a row.
 */
final class OutputColumns {
    private static final String VERSION_COLUMN = "model_version";

    private final DeclaredModel declared;
    private final StringData version;
    private final int versionColumn;
    private final String remedy;

    /** By the name of an output, the columns that it fills. */
    private final Map<String, List<Integer>> columns = new LinkedHashMap<>();

    OutputColumns(DeclaredModel declared, Map<String, NodeInfo> nodes, String version) {
        this.declared = declared;
        this.version = StringData.fromBytes(version.getBytes(StandardCharsets.UTF_8));
        this.remedy = "The file's outputs are: " + Shapes.describe(nodes.values()) + ".";
        List<String> names = declared.output().getFieldNames();
        this.versionColumn = names.indexOf(VERSION_COLUMN);
        if (versionColumn >= 0 && (names.size() == 1 || !type(versionColumn).is(LogicalTypeRoot.VARCHAR))) {
            throw declared.misfit(VERSION_COLUMN + " has to be text beside other OUTPUT columns", remedy);
        }
        for (int column = 0; column < names.size(); column++) {
            if (column == versionColumn) {
                continue;
            }
            NodeInfo node = nodes.size() == 1 ? nodes.values().iterator().next() : nodes.get(names.get(column));
            if (node == null) {
                throw declared.misfit("the file has no output '" + names.get(column) + "'", remedy);
            }
            if (!fits(node.getInfo(), type(column))) {
                throw declared.misfit(
                        "output '" + node.getName() + "' does not fit column '" + names.get(column) + "' of "
                                + type(column),
                        remedy);
            }
            columns.computeIfAbsent(node.getName(), name -> new ArrayList<>()).add(column);
        }
        for (String name : columns.keySet()) {
            if (nodes.get(name).getInfo() instanceof TensorInfo tensor
                    && !tensor.isScalar()
                    && Shapes.openDimensions(tensor.getShape()) == 0) {
                checkWidth(name, Shapes.fixedWidth(tensor.getShape()));
            }
        }
    }

    private static boolean fits(ValueInfo info, LogicalType type) {
        if (info instanceof SequenceInfo maps && maps.sequenceOfMaps && type instanceof MapType map) {
            return holds(map.getKeyType(), maps.mapInfo.keyType) && holds(map.getValueType(), maps.mapInfo.valueType);
        }
        return info instanceof TensorInfo tensor && holds(ValueKind.element(type), tensor.type);
    }

    private static boolean holds(LogicalType type, OnnxJavaType given) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN, INTEGER, BIGINT, FLOAT, DOUBLE, VARCHAR ->
                ValueKind.of(given).fitsInto(ValueKind.of(type));
            default -> false;
        };
    }

    private void checkWidth(String name, long width) {
        List<Integer> filled = columns.get(name);
        boolean hasArray = filled.stream().anyMatch(column -> type(column) instanceof ArrayType);
        if (filled.size() != (hasArray ? 1 : width)) {
            throw declared.misfit(
                    "output '" + name + "' has " + width + " values a row, for " + filled.size() + " column(s)",
                    remedy + " One ARRAY column takes all values.");
        }
    }

    /** The outputs that have to be computed. */
    Set<String> names() {
        return columns.keySet();
    }

    void append(OrtSession.Result result, int rows, ColumnBuilder[] builders) throws OrtException {
        for (Map.Entry<String, OnnxValue> output : result) {
            if (output.getValue() instanceof OnnxTensor tensor) {
                appendTensor(output.getKey(), tensor, rows, builders);
            } else {
                appendMaps(output.getKey(), (OnnxSequence) output.getValue(), builders);
            }
        }
        for (int row = 0; versionColumn >= 0 && row < rows; row++) {
            builders[versionColumn].appendInternal(version);
        }
    }

    private void appendTensor(String name, OnnxTensor tensor, int rows, ColumnBuilder[] builders) throws OrtException {
        long[] shape = tensor.getInfo().getShape();
        if (rows > 1 && (shape.length == 0 || shape[0] != rows)) {
            throw declared.misfit(
                    "output '" + name + "' has the shape " + Arrays.toString(shape) + " for " + rows + " rows",
                    "Its first dimension has to count the rows.");
        }
        int width = (int) (tensor.getInfo().getNumElements() / rows);
        checkWidth(name, width);
        IntFunction<Object> cells = cells(tensor);
        int offset = 0;
        for (int column : columns.get(name)) {
            LogicalType type = type(column);
            for (int row = 0; row < rows; row++) {
                int first = row * width + offset;
                if (type instanceof ArrayType array) {
                    Object[] elements = (Object[]) Array.newInstance(
                            LogicalTypeUtils.toInternalConversionClass(array.getElementType()), width);
                    Arrays.setAll(elements, i -> convert(cells.apply(first + i), array.getElementType()));
                    builders[column].appendInternal(new GenericArrayData(elements));
                } else {
                    builders[column].appendInternal(convert(cells.apply(first), type));
                }
            }
            offset++;
        }
    }

    /** Classifiers of scikit-learn give their probabilities so, by label. */
    private void appendMaps(String name, OnnxSequence sequence, ColumnBuilder[] builders) throws OrtException {
        List<? extends OnnxValue> maps = sequence.getValue();
        try {
            for (int column : columns.get(name)) {
                MapType type = (MapType) type(column);
                for (OnnxValue map : maps) {
                    Map<Object, Object> entries = new LinkedHashMap<>();
                    ((OnnxMap) map)
                            .getValue()
                            .forEach((key, value) ->
                                    entries.put(convert(key, type.getKeyType()), convert(value, type.getValueType())));
                    builders[column].appendInternal(new GenericMapData(entries));
                }
            }
        } finally {
            maps.forEach(OnnxValue::close);
        }
    }

    private static IntFunction<Object> cells(OnnxTensor tensor) throws OrtException {
        return switch (tensor.getInfo().type) {
            case FLOAT -> tensor.getFloatBuffer()::get;
            case DOUBLE -> tensor.getDoubleBuffer()::get;
            case INT32 -> tensor.getIntBuffer()::get;
            case INT64 -> tensor.getLongBuffer()::get;
            case BOOL -> tensor.getByteBuffer()::get;
            default -> flatten(tensor.getValue()).toList()::get;
        };
    }

    private static Stream<Object> flatten(Object texts) {
        return texts instanceof Object[] array
                ? Arrays.stream(array).flatMap(OutputColumns::flatten)
                : Stream.of(texts);
    }

    private @Nullable Object convert(Object value, LogicalType type) {
        if (!(value instanceof Number number)) {
            return StringData.fromString((String) value);
        }
        if (Double.isNaN(number.doubleValue()) && type.isNullable()) {
            return null;
        }
        if (type.is(LogicalTypeRoot.INTEGER) && number.longValue() != number.intValue()) {
            throw declared.refusal("its result does not fit INT: " + number);
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> number.longValue() != 0;
            case INTEGER -> number.intValue();
            case BIGINT -> number.longValue();
            case FLOAT -> number.floatValue();
            default -> number.doubleValue();
        };
    }

    private LogicalType type(int column) {
        return declared.output().getTypeAt(column);
    }
}
