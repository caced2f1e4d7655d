package io.millrace.connect.onnx;

import ai.onnxruntime.OnnxJavaType;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;

/** What columns and tensors have in common. */
enum ValueKind {
    WHOLE,
    FRACTION,
    TEXT,
    OTHER;

    /** Of an array, that of its elements. */
    static ValueKind of(LogicalType type) {
        return switch (element(type).getTypeRoot()) {
            case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT -> WHOLE;
            case FLOAT, DOUBLE, DECIMAL -> FRACTION;
            case CHAR, VARCHAR -> TEXT;
            default -> OTHER;
        };
    }

    static ValueKind of(OnnxJavaType type) {
        return switch (type) {
            case BOOL, INT32, INT64 -> WHOLE;
            case FLOAT, DOUBLE -> FRACTION;
            case STRING -> TEXT;
            default -> OTHER;
        };
    }

    static LogicalType element(LogicalType type) {
        return type instanceof ArrayType array ? array.getElementType() : type;
    }

    /** Fractions are never cut off. */
    boolean fitsInto(ValueKind target) {
        return this != OTHER && (this == target || (this == WHOLE && target == FRACTION));
    }
}
