package io.millrace.operators.lateral;

import io.millrace.data.NotNativeException;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.user.FunctionRuntime;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.RetryOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.table.connector.source.lookup.FullCachingLookupProvider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Lookups in a table made ready: everything that the instances of an operator share.
 *
 * @param tableType what a lookup gives
 * @param foundType what is left of it behind the projection
 * @param keys the key of a left row, in the order of the table's columns
 * @param preFilter left rows that do not meet it find nothing
 * @param tableFilter on what a lookup gives
 * @param projection of it, behind the filter
 * @param condition on the joined row
 * @param isFoundFirst whether what is found comes first in the joined row
 */
public record LookupPlan(
        RowType tableType,
        RowType foundType,
        Compiled<CompiledCalc> keys,
        List<LogicalType> keyTypes,
        @Nullable Compiled<CompiledFilter> preFilter,
        @Nullable Compiled<CompiledFilter> tableFilter,
        @Nullable Compiled<CompiledCalc> projection,
        @Nullable Compiled<CompiledFilter> condition,
        boolean isFoundFirst,
        Supplier<KeyLookups> lookups,
        @Nullable SharedLookupCache cache,
        ExternalCalls.Settings<Collection<RowData>> settings,
        FunctionRuntime runtime) {

    public static LookupPlan of(LookupJoin node, RowType inputType, LookupSource source, ExpressionCompiler compiler) {
        CorrelateOperator.requireInnerOrLeft(node.joinType());
        String name = "The lookup in table " + node.table().table().displayName();
        ClassLoader classLoader = compiler.functions().classLoader();
        RowType tableType = node.tableOutputType();
        int[] columns = columns(node.lookupKeys());
        List<Expression> keys = keys(node.lookupKeys(), columns, inputType);
        return new LookupPlan(
                tableType,
                foundType(tableType, node.projection()),
                compiler.compileCalc(inputType, keys, null),
                keys.stream().map(Expression::type).toList(),
                filter(compiler, inputType, node.preFilterCondition()),
                filter(compiler, tableType, all(source.remainingFilters(), node.filter())),
                projection(compiler, tableType, node.projection()),
                filter(compiler, node.outputType(), node.joinCondition()),
                false,
                RowCall.lookups(source.provider(), node.asyncOptions() != null, name, classLoader),
                SharedLookupCache.of(source.provider(), tableType, columns, classLoader),
                settings(name, node.asyncOptions(), node.retryOptions()),
                compiler.functions());
    }

    /**
     * A lookup of a delta join, which does without the connector's cache, as on Flink.
     *
     * @param inputType of the rows that give the keys
     * @param condition on these rows and those found, in the order of the tables; or null
     */
    public static LookupPlan of(
            DeltaJoin.Lookup lookup,
            RowType inputType,
            @Nullable Expression condition,
            AsyncOptions async,
            LookupSource source,
            ExpressionCompiler compiler) {
        String name = "The lookup in table " + lookup.source().table().displayName();
        if (source.provider() instanceof FullCachingLookupProvider) {
            throw new NotNativeException(name + " of a delta join through a full cache");
        }
        RowType foundType = foundType(lookup.tableType(), lookup.projection());
        RowType joinedType = lookup.looksRight()
                ? DeltaJoin.Tree.beside(inputType, foundType)
                : DeltaJoin.Tree.beside(foundType, inputType);
        List<Expression> keys = keys(lookup.lookupKeys(), columns(lookup.lookupKeys()), inputType);
        return new LookupPlan(
                lookup.tableType(),
                foundType,
                compiler.compileCalc(inputType, keys, null),
                keys.stream().map(Expression::type).toList(),
                null,
                filter(compiler, lookup.tableType(), all(source.remainingFilters(), lookup.filter())),
                projection(compiler, lookup.tableType(), lookup.projection()),
                filter(compiler, joinedType, condition),
                !lookup.looksRight(),
                RowCall.lookups(
                        source.provider(), true, name, compiler.functions().classLoader()),
                null,
                settings(name, async, null),
                compiler.functions());
    }

    private static int[] columns(Map<Integer, LookupKey> keys) {
        return keys.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    private static List<Expression> keys(Map<Integer, LookupKey> keys, int[] columns, RowType inputType) {
        List<Expression> expressions = new ArrayList<>();
        for (int column : columns) {
            expressions.add(key(keys.get(column), inputType));
        }
        return expressions;
    }

    static Expression key(LookupKey key, RowType inputType) {
        return key instanceof LookupKey.Field field
                ? new InputReference(field.index(), inputType.getTypeAt(field.index()))
                : ((LookupKey.Constant) key).value();
    }

    private static RowType foundType(RowType tableType, List<Expression> projection) {
        return projection.isEmpty()
                ? tableType
                : RowType.of(projection.stream().map(Expression::type).toArray(LogicalType[]::new));
    }

    public static @Nullable Compiled<CompiledCalc> projection(
            ExpressionCompiler compiler, RowType tableType, List<Expression> projection) {
        return projection.isEmpty() ? null : compiler.compileCalc(tableType, projection, null);
    }

    private static @Nullable Expression all(List<Expression> conditions, @Nullable Expression another) {
        List<Expression> all = new ArrayList<>(conditions);
        if (another != null) {
            all.add(another);
        }
        return ClockConditions.and(all);
    }

    public static @Nullable Compiled<CompiledFilter> filter(
            ExpressionCompiler compiler, RowType type, @Nullable Expression condition) {
        return condition == null ? null : compiler.compileFilter(type, condition);
    }

    private static ExternalCalls.Settings<Collection<RowData>> settings(
            String name, @Nullable AsyncOptions async, @Nullable RetryOptions retry) {
        boolean retries = retry != null
                && "lookup_miss".equalsIgnoreCase(retry.predicate())
                && "FIXED_DELAY".equals(retry.strategy())
                && retry.maxAttempts() != null
                && retry.fixedDelayMillis() != null;
        ExternalCalls.Retry<Collection<RowData>> again = retries
                ? new ExternalCalls.Retry<>(
                        retry.maxAttempts(),
                        retry.fixedDelayMillis(),
                        (found, failure) -> failure == null && (found == null || found.isEmpty()))
                : ExternalCalls.Retry.never();
        return async == null
                ? ExternalCalls.Settings.ofCallsThatReturnAtOnce(name, again)
                : new ExternalCalls.Settings<>(name, async.capacity(), async.timeoutMillis(), again);
    }
}
