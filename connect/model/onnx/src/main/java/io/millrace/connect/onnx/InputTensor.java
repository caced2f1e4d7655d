package io.millrace.connect.onnx;

import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.OnnxJavaType;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.TensorInfo;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.data.Values;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Fills one input of a model from columns, side by side in their order; an array gives all its elements. */
final class InputTensor {
    private static final long MAX_VALUES = 1 << 24;

    private final DeclaredModel declared;
    private final String name;
    private final OnnxJavaType type;
    private final long[] shape;
    private final long fixedWidth;
    private final boolean isWidthOpen;
    private final int[] columns;

    private InputTensor(DeclaredModel declared, NodeInfo node, int[] columns, String remedy) {
        this.declared = declared;
        this.name = node.getName();
        this.columns = columns;
        if (!(node.getInfo() instanceof TensorInfo tensor)
                || tensor.isScalar()
                || tensor.getShape()[0] > 1
                || Shapes.openDimensions(tensor.getShape()) > 1) {
            throw declared.misfit(
                    "input '" + name + "' does not take rows",
                    remedy + " Export it with an open first dimension, and at most one more that is open.");
        }
        this.type = tensor.type;
        this.shape = tensor.getShape();
        this.fixedWidth = Shapes.fixedWidth(shape);
        this.isWidthOpen = Shapes.openDimensions(shape) > 0;
        boolean hasArrays = false;
        for (int column : columns) {
            LogicalType given = declared.input().getTypeAt(column);
            hasArrays |= given instanceof ArrayType;
            if (!ValueKind.of(given).fitsInto(ValueKind.of(type))) {
                throw declared.misfit(
                        label(column) + " is " + given + ", and input '" + name + "' takes " + type, remedy);
            }
        }
        if (!hasArrays && !takes(columns.length)) {
            throw declared.misfit(wrongWidth(columns.length), remedy);
        }
    }

    /** A single input takes all columns; of several, each takes the column with its name. */
    static List<InputTensor> bind(DeclaredModel declared, Map<String, NodeInfo> nodes) {
        List<String> names = declared.input().getFieldNames();
        String remedy = "The file's inputs are: " + Shapes.describe(nodes.values()) + ".";
        if (nodes.size() != 1 && !nodes.keySet().equals(Set.copyOf(names))) {
            throw declared.misfit("the INPUT columns " + names + " are not named as the file's inputs", remedy);
        }
        List<InputTensor> inputs = new ArrayList<>();
        for (NodeInfo node : nodes.values()) {
            int[] columns = nodes.size() == 1
                    ? IntStream.range(0, names.size()).toArray()
                    : new int[] {names.indexOf(node.getName())};
            inputs.add(new InputTensor(declared, node, columns, remedy));
        }
        return inputs;
    }

    String name() {
        return name;
    }

    /** Whether it was exported for batches of one. */
    boolean takesOneRow() {
        return shape[0] == 1;
    }

    /** The caller closes it. */
    OnnxTensor of(Batch features) throws OrtException {
        int[] widths = new int[columns.length];
        int width = 0;
        for (int i = 0; i < columns.length; i++) {
            widths[i] = width(features.column(columns[i]), columns[i]);
            width += widths[i];
        }
        if (!takes(width)) {
            throw declared.refusal(wrongWidth(width));
        }
        if ((long) width * features.size() > MAX_VALUES) { // the operator comes back with fewer rows
            throw declared.refusal("input '" + name + "' is given more than " + MAX_VALUES + " values");
        }
        Cells cells = new Cells(features.size(), width);
        int offset = 0;
        for (int i = 0; i < columns.length; i++) {
            cells.fill(features.column(columns[i]), columns[i], offset);
            offset += widths[i];
        }
        return cells.tensor();
    }

    /** Values a row. Rows that differ in it cannot be in one tensor: the operator comes back with fewer. */
    private int width(Column values, int column) {
        if (!(declared.input().getTypeAt(column) instanceof ArrayType)) {
            return 1;
        }
        int width = 0;
        for (int row = 0; row < values.size(); row++) {
            if (values.isNull(row)) {
                throw declared.refusal(label(column) + " is NULL");
            }
            int size = ((ArrayData) ((ObjectColumn) values).get(row)).size();
            if (row > 0 && size != width) {
                throw declared.refusal(label(column) + " has arrays of several lengths");
            }
            width = size;
        }
        return width;
    }

    private boolean takes(int width) {
        return isWidthOpen ? width % fixedWidth == 0 : width == fixedWidth;
    }

    private String wrongWidth(int width) {
        return "input '" + name + "' takes " + (isWidthOpen ? "a multiple of " : "") + fixedWidth
                + " values a row, not " + width;
    }

    private String label(int column) {
        return "column '" + declared.input().getFieldNames().get(column) + "'";
    }

    /** The values of one tensor, row after row. ONNX Runtime reads numbers where they are written. */
    private final class Cells {
        private final int rows;
        private final int width;
        private final ByteBuffer numbers;
        private final String[] texts;

        Cells(int rows, int width) {
            this.rows = rows;
            this.width = width;
            boolean isText = type == OnnxJavaType.STRING;
            this.numbers = ByteBuffer.allocateDirect(isText ? 0 : rows * width * type.size)
                    .order(ByteOrder.nativeOrder());
            this.texts = new String[isText ? rows * width : 0];
        }

        void fill(Column values, int column, int offset) {
            LogicalType given = declared.input().getTypeAt(column);
            if (values instanceof DoubleColumn doubles) {
                for (int row = 0; row < rows; row++) {
                    putFraction(row * width + offset, doubles.isNull(row) ? Double.NaN : doubles.get(row));
                }
            } else if (values instanceof FloatColumn floats) {
                for (int row = 0; row < rows; row++) {
                    putFraction(row * width + offset, floats.isNull(row) ? Double.NaN : floats.get(row));
                }
            } else if (given instanceof ArrayType arrays) {
                ArrayData.ElementGetter elements = ArrayData.createElementGetter(arrays.getElementType());
                for (int row = 0; row < rows; row++) {
                    ArrayData array = (ArrayData) ((ObjectColumn) values).get(row);
                    for (int i = 0; i < array.size(); i++) {
                        put(row * width + offset + i, elements.getElementOrNull(array, i), column);
                    }
                }
            } else {
                for (int row = 0; row < rows; row++) {
                    put(row * width + offset, Values.get(values, given, row), column);
                }
            }
        }

        private void put(int cell, @Nullable Object value, int column) {
            if (ValueKind.of(type) == ValueKind.FRACTION) {
                putFraction(cell, value == null ? Double.NaN : number(value).doubleValue());
            } else if (value == null) {
                throw declared.refusal(label(column) + " has a NULL, which " + type + " cannot express");
            } else if (type == OnnxJavaType.STRING) {
                texts[cell] = value.toString();
            } else {
                putWhole(cell, number(value).longValue(), column);
            }
        }

        private void putFraction(int cell, double value) {
            if (type == OnnxJavaType.FLOAT) {
                numbers.putFloat(cell * Float.BYTES, (float) value);
            } else {
                numbers.putDouble(cell * Double.BYTES, value);
            }
        }

        private void putWhole(int cell, long value, int column) {
            if (type == OnnxJavaType.INT64) {
                numbers.putLong(cell * Long.BYTES, value);
            } else if (type == OnnxJavaType.INT32 && value == (int) value) {
                numbers.putInt(cell * Integer.BYTES, (int) value);
            } else if (type == OnnxJavaType.BOOL && (value == 0 || value == 1)) {
                numbers.put(cell, (byte) value);
            } else {
                throw declared.refusal(label(column) + " does not fit " + type + ": " + value);
            }
        }

        OnnxTensor tensor() throws OrtException {
            long[] sizes = new long[shape.length];
            Arrays.setAll(sizes, i -> shape[i] < 0 ? width / fixedWidth : shape[i]);
            sizes[0] = rows;
            OrtEnvironment environment = OrtEnvironment.getEnvironment();
            return type == OnnxJavaType.STRING
                    ? OnnxTensor.createTensor(environment, texts, sizes)
                    : OnnxTensor.createTensor(environment, numbers, sizes, type);
        }
    }

    private static Number number(Object value) {
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        return value instanceof DecimalData decimal ? decimal.toBigDecimal() : (Number) value;
    }
}
