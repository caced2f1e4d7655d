package io.millrace.operators.aggregate;

import io.millrace.data.NotNativeException;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.SortField;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;

/** The accumulators of the aggregate functions that Flink lacks. All of them take rows back, and none depends on the order of arrival. */
final class ExtraAccumulators {
    private static final RowData.FieldGetter NO_PARAMETER = row -> null;

    private ExtraAccumulators() {}

    static Function<GroupWords, Accumulators> of(
            ExtraAggregate function, List<LogicalType> argumentTypes, LogicalType resultType) {
        ExtraAggregate.Kind kind = function.kind();
        if (kind == ExtraAggregate.Kind.NTH_VALUE) {
            throw new NotNativeException("NTH_VALUE without OVER");
        } else if (function.order().isEmpty()) {
            return groups -> new CovarianceAccumulators(kind, argumentTypes);
        }
        List<LogicalType> types =
                argumentTypes.stream().map(type -> type.copy(true)).toList();
        SortedBag.Layout layout = layout(function, types);
        Supplier<ValueBag> bags = switch (kind) {
            case ARRAY_AGG, LISTAGG -> () -> new SortedBag.Listed(layout, kind == ExtraAggregate.Kind.LISTAGG);
            case MODE -> () -> new SortedBag.Mode(layout);
            default -> () -> new SortedBag.Percentile(layout, kind == ExtraAggregate.Kind.PERCENTILE_CONT);
        };
        return groups -> ValuesAccumulators.ofAllArguments(types, resultType, bags);
    }

    /**
     * Values with equal sort keys are in their own order. The key of a percentile or a mode is also its result, so the
     * planner cannot replace an array there by a text with PostgreSQL's order, in which a NULL element is last.
     */
    private static SortedBag.Layout layout(ExtraAggregate function, List<LogicalType> types) {
        int firstKey = types.size() - function.order().size();
        List<SortField> order = new ArrayList<>();
        function.order()
                .forEach(key -> order.add(new SortField(firstKey + key.index(), key.isAscending(), key.nullIsLast())));
        boolean isArray = function.kind() == ExtraAggregate.Kind.ARRAY_AGG;
        boolean collects = isArray || function.kind() == ExtraAggregate.Kind.LISTAGG;
        if (collects) {
            order.add(new SortField(0, true, false));
        }
        int value = collects ? 0 : firstKey;
        int parameter = collects ? 1 : 0;
        return new SortedBag.Layout(
                new ValueOrder(!collects).ofRows(types, order),
                RowData.createFieldGetter(types.get(value), value),
                parameter < firstKey ? RowData.createFieldGetter(types.get(parameter), parameter) : NO_PARAMETER,
                isArray);
    }
}
