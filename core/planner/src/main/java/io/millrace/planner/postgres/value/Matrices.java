package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.List;

/** Arrays of two dimensions. Their kind is {@link Kind#OTHER}, so the functions of arrays refuse them unless they are listed here. */
public final class Matrices {
    private Matrices() {}

    public static boolean isMatrix(Value value) {
        return value.kind() == Kind.OTHER && Type.isMatrix(value.type().logical());
    }

    public static Type typeOf(Type row) {
        if (!row.element().kind().isScalar()) {
            throw Invalid.unsupported("An array of arrays of " + row.element(), null);
        }
        return row.matrix();
    }

    /** An array as a row of a matrix. It fails if it is NULL. */
    public static Value row(Casts casts, Value array) {
        Value checked = array.isNullable() ? casts.kernelRefusingNull("matrixRow", array.type(), array) : array;
        return Value.of(
                Scalars.withType(
                        checked.expression(), checked.expression().type().copy(false)),
                array.type());
    }

    static Value of(Casts casts, List<Value> rows) {
        if (rows.stream()
                        .filter(row -> row.origin() == Value.Origin.ELEMENTS)
                        .map(row -> row.parts().size())
                        .distinct()
                        .count()
                > 1) {
            throw new Invalid("The rows of an array must have the same length", null);
        }
        return BuiltIns.of("ARRAY", typeOf(rows.get(0).type()), false, map(rows, array -> row(casts, array)));
    }

    private static Type rowType(Value matrix) {
        return matrix.type().element();
    }

    /** An array of its rows, for the first of two subscripts. */
    public static Value rows(Value matrix) {
        return Value.of(matrix.expression(), rowType(matrix).array());
    }

    /** Its elements in one dimension; any other value as it is. */
    public static Value flattened(Value value) {
        return isMatrix(value) ? kernel("matrixElements", rowType(value), value) : value;
    }

    static Value length(Value matrix, Value dimension) {
        return kernel("matrixLength", Type.INT4, matrix, dimension);
    }

    static Value text(Casts casts, Value matrix, boolean isJson) {
        Type row = rowType(matrix);
        return kernel(
                "matrixText", Type.TEXT, matrix, Literals.text(row.code()), casts.zoneFor(row), Literals.bool(isJson));
    }
}
