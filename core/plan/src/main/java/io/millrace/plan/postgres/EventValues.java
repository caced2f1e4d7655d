package io.millrace.plan.postgres;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.TableColumn;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.IntType;

/** Turns the text that an event has for a {@code uuid}, an {@code interval} and their like into the stored form. */
public final class EventValues {
    private EventValues() {}

    /** Empty if a column needs no conversion: its table has no format, and so no events, or the functions of its type read any spelling. */
    public static Optional<Expression> canonical(CatalogTable.Definition table, String column, Expression value) {
        boolean isArray = value.type() instanceof ArrayType;
        return TextType.of(isArray ? value.type().getChildren().get(0) : value.type())
                .filter(type -> type.length() > 0
                        || Set.of(
                                        TextType.Family.UUID,
                                        TextType.Family.INTERVAL,
                                        TextType.Family.INET,
                                        TextType.Family.CIDR)
                                .contains(type.family()))
                .filter(type ->
                        table.options().containsKey("format") || table.options().containsKey("value.format"))
                .filter(type -> table.columns().stream()
                        .noneMatch(each -> each instanceof TableColumn.Computed
                                && each.name().equals(column)))
                .map(type -> new Call(
                        new FunctionIdentifier.SystemFunction(
                                Kernel.of(isArray ? "eventValues" : "eventValue", value.type())
                                        .plannedName()),
                        List.of(value, new Literal(type.tag(), new IntType(false))),
                        value.type()));
    }

    /** Whether an expression is such a conversion. It keeps a key unique, because the key is one of values and not of spellings. */
    public static boolean isConversion(Expression value) {
        return value instanceof Call call
                && Kernel.of(call.function())
                        .filter(kernel -> kernel.method().getName().startsWith("eventValue"))
                        .isPresent();
    }
}
