package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.concat;

import io.millrace.plan.type.CatalogType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.Optional;

/** Values of the {@linkplain CatalogType catalog's types}, and calls of the functions that read the catalog. */
public final class CatalogValues {
    /** The operator for a function that the executor of reads has. It takes the name and the arguments. */
    public static final String CALL = "CATALOG_CALL";

    private CatalogValues() {}

    public static Value call(String function, Type result, List<Value> arguments) {
        return BuiltIns.of(CALL, result, true, concat(List.of(Literals.text(function)), arguments));
    }

    /** The object id for a name; empty unless the type is one such as {@code regclass}. */
    static Optional<Value> lookUp(Value name, Type type) {
        return ofNames(type).map(own -> call(own.code() + "_id", type, List.of(name)));
    }

    /** The name for an object id of such a type. Any other value stays. */
    public static Value shown(Value value) {
        return ofNames(value.type())
                .map(own -> call(own.code() + "_name", Type.TEXT, List.of(value)))
                .orElse(value);
    }

    private static Optional<CatalogType> ofNames(Type type) {
        return CatalogType.of(type).filter(own -> own.isShownAsName() && type.kind() != Kind.ARRAY);
    }

    static boolean isVector(Value array) {
        return array.type().equals(CatalogType.INT2VECTOR.type());
    }

    /** The subscript of the element at a position that counts from 1. */
    public static Value subscript(Value array, Value position) {
        return isVector(array) ? BuiltIns.strict("-", Type.INT4, position, Literals.integer(1)) : position;
    }

    /** The reverse of {@link #subscript}. */
    static Value position(Value array, Value subscript) {
        return isVector(array) ? BuiltIns.strict("+", subscript.type(), subscript, Literals.integer(1)) : subscript;
    }
}
