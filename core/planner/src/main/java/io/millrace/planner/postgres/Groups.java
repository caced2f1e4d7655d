package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.anyNullable;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.ifElse;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Grouping;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.SubqueryBinder.KeySubqueries;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.GenericFunctions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.BigIntType;
import org.jspecify.annotations.Nullable;

/** The keys and aggregates of a query. The select list and HAVING read the columns that it gives them. */
final class Groups implements Aggregates.Placement {
    private record Key(Expression grouped, Column output, Value value) {}

    final KeySubqueries subqueries;

    private final Binding binding;
    private final PlanningContext context;
    /** By the expression before the grouping. */
    private final Map<Expression, Key> keys = new LinkedHashMap<>();

    private final List<Set<Key>> sets;
    private final Map<Aggregation, Column> calls = new LinkedHashMap<>();
    private final Map<List<Key>, Column> masks = new LinkedHashMap<>();

    /** The spellings that identify a row of the result in place of their keys; see {@link #keyedBySpellings}. */
    private final Map<Column, Assignment> shownKeys = new LinkedHashMap<>();

    private List<Block.Order> inputOrder = List.of();

    /** The error for the first column that was read while the query did not seem to be grouped. */
    private @Nullable Supplier<Refusal> ungrouped;

    /** @param given none for a query that only an aggregate in one of its subqueries can still make a grouped one */
    Groups(Binding binding, List<List<Field>> given, KeySubqueries subqueries) {
        this.subqueries = subqueries;
        this.binding = binding;
        this.context = binding.context;
        List<Set<Expression>> members = map(given, set -> Set.copyOf(map(set, column -> identity(column.value()))));
        this.sets = map(
                given,
                set -> new LinkedHashSet<>(
                        map(set, column -> addKey(column, binding.casts.identity(column.value()), members))));
    }

    /** One group of all rows. */
    static Groups total(Binding binding) {
        return new Groups(binding, List.of(List.of()), new KeySubqueries());
    }

    private Expression identity(Value value) {
        return binding.casts.resolved(value).expression();
    }

    private Key addKey(Field column, Value grouped, List<Set<Expression>> members) {
        return keys.computeIfAbsent(identity(column.value()), identity -> {
            boolean isInAll = members.stream().allMatch(set -> set.contains(identity));
            Column output =
                    context.column(column.name(), grouped.expression().type().copy(grouped.isNullable() || !isInAll));
            Value key = grouped.in(output);
            binding.casts.scales().passed(column.value(), output);
            if (!column.value().type().hasSpellings() || grouped.equals(column.value())) {
                return new Key(grouped.expression(), output, key);
            }
            Value spelled = spelling(key, column.value());
            if (!spelled.kind().hasSortKey() && members.size() == 1) {
                Assignment shown = context.assign(column.name(), spelled.expression());
                shownKeys.put(output, shown);
                spelled = spelled.in(shown.column());
            }
            return new Key(grouped.expression(), output, spelled);
        });
    }

    /** A group shows the least of the ways in which its rows write the key. */
    private Value spelling(Value key, Value given) {
        Value written = switch (given.kind()) {
            case ARRAY -> binding.casts.to(given, Kind.TEXT);
            case JSONB -> GenericFunctions.typed(given, given.type());
            default -> given;
        };
        Column least = calls.computeIfAbsent(
                Aggregates.unplaced("MIN", written.type(), written),
                call -> context.column("min", call.result().type()));
        return BuiltIns.onlyIf(BuiltIns.test("IS NOT NULL", key), binding.casts.to(written.in(least), given.type()));
    }

    /** Whether the query's own clauses make it a grouped one. */
    boolean isExplicit() {
        return !sets.isEmpty();
    }

    @Override
    public Value place(Aggregation given) {
        boolean countsAll = given.calls("COUNT") && !given.isDistinct() && !anyNullable(given.arguments());
        return Value.of(calls.computeIfAbsent(countsAll ? given.withArguments(List.of()) : given, call -> {
                    boolean hasValue = call.calls("SUM", "AVG", "MIN", "MAX")
                            && !anyNullable(call.arguments())
                            && call.filter().equals(TRUE)
                            && isExplicit()
                            && sets.stream().noneMatch(Set::isEmpty);
                    return context.column(
                            call.result().name(), call.result().type().copy(!hasValue && !call.isCount()));
                })
                .reference());
    }

    Groups inOrder(List<Block.Order> order) {
        inputOrder = order;
        return this;
    }

    @Override
    public List<Block.Order> inputOrder() {
        return inputOrder;
    }

    @Override
    public boolean hasAverages() {
        return true;
    }

    /** The column for a value of the rows before the grouping; null unless it is a key. */
    @Nullable
    Value key(Value value) {
        Key key = keys.get(identity(value));
        return key == null ? null : key.value;
    }

    /** A column of an outer query needs no grouping. But if it is a key, it is NULL in the sets that lack it. */
    Value outerColumn(Value column) {
        Key key = sets.size() < 2 || column.isConstant() ? null : keys.get(identity(column));
        if (key == null || sets.stream().allMatch(set -> set.contains(key))) {
            return column;
        }
        return key.value;
    }

    /** A key, or another column of a table whose primary key is grouped by. */
    Value column(Field column, List<Scope.Table> tables, Span at) {
        Value key = key(column.value());
        Supplier<Refusal> error = () -> at.error(
                "Column '" + column.name() + "' must appear in GROUP BY or be used in an aggregate function", null);
        if (key != null) {
            return key;
        } else if (!isExplicit()) {
            ungrouped = ungrouped == null ? error : ungrouped;
            return column.value();
        } else if (column.value().expression() instanceof Call merged) {
            // A column of USING is made of those of its sides.
            return Value.of(mapChildren(
                            merged,
                            side -> side instanceof Literal
                                    ? side
                                    : column(new Field(column.name(), Value.of(side)), tables, at)
                                            .expression()))
                    .padded();
        } else if (tables.stream()
                .noneMatch(table -> isGroupedByKey(table)
                        && map(table.columns(), Field::value).contains(column.value()))) {
            throw error.get();
        }
        Value value = column.value();
        if (value.kind().isScalar()
                && value.kind() != Kind.BYTEA
                && !value.isTime()
                && !context.settings().get(StructuredKeys.DEPENDENT)) {
            // As an aggregate it stays out of the view's key.
            return place(Aggregates.unplaced("MAX", value.type(), value));
        }
        Key dependent = addKey(column, column.value(), List.of());
        sets.forEach(set -> set.add(dependent));
        return dependent.value;
    }

    private boolean isGroupedByKey(Scope.Table table) {
        return !table.key().isEmpty()
                && table.key().stream()
                        .allMatch(part -> sets.stream().allMatch(set -> set.contains(keys.get(identity(part)))));
    }

    /** {@code GROUPING(…)}. */
    Value mask(List<Value> values) {
        if (values.isEmpty() || values.stream().anyMatch(value -> key(value) == null)) {
            throw new Invalid("The arguments of GROUPING must be expressions of GROUP BY", null);
        } else if (sets.size() == 1) {
            return Literals.integer(0);
        }
        Column mask = masks.computeIfAbsent(
                map(values, value -> requireNonNull(keys.get(identity(value)))),
                absent -> context.column("grouping", new BigIntType(false)));
        return Value.of(mask.reference()).castTo(Type.INT4);
    }

    List<Value> keyValues() {
        return map(keys.values(), Key::value);
    }

    /** The groups of some rows, after all clauses have been bound; the rows themselves if the query is not grouped. */
    LogicalNode over(LogicalNode input) {
        if (isEmpty()) {
            return input;
        } else if (ungrouped != null) {
            throw ungrouped.get();
        }
        Rows rows = new Rows(binding, input);
        Map<Key, Column> columns = new LinkedHashMap<>();
        keys.values().forEach(key -> columns.put(key, rows.column(key.output.name(), key.grouped)));
        Function<Collection<Key>, List<Column>> columnsOf = some -> map(some, key -> requireNonNull(columns.get(key)));
        Grouping grouping = new Grouping(
                context, List.copyOf(columns.values()), isExplicit() ? map(sets, columnsOf) : List.of(List.of()));
        List<Assignment> outputs = new ArrayList<>();
        columns.forEach((key, column) ->
                outputs.add(new Assignment(key.output, grouping.output(column).reference())));
        calls.forEach((call, output) -> outputs.add(new Assignment(
                output, grouping.add(onColumns(call, rows).withResult(context.column(output.name(), output.type()))))));
        masks.forEach((arguments, output) ->
                outputs.add(new Assignment(output, grouping.missingKeys(columnsOf.apply(arguments)))));
        Set<Integer> read = grouping.readIds();
        LogicalNode groups = new ProjectNode(
                        grouping.build(new ProjectNode(rows.node(), List.of()).over(rows.node(), read), null), outputs)
                .extend(List.copyOf(shownKeys.values()));
        return shownKeys.isEmpty() || binding.isRead() || isWindowed(input) ? groups : keyedBySpellings(groups);
    }

    /** A view that groups by jsonb or an array has that column in its key. The optimizer cannot tell that spellings are unique; this shows it. */
    private LogicalNode keyedBySpellings(LogicalNode groups) {
        List<Column> shown = map(
                keys.values(),
                key -> shownKeys.containsKey(key.output)
                        ? shownKeys.get(key.output).column()
                        : key.output);
        Column anyOrder = matching(
                        List.copyOf(calls.values()),
                        column -> Type.of(column.type()).kind().isScalar())
                .get(0);
        return new TopNNode(groups, shown, List.of(new SortKey(anyOrder, true, true)), 1, 1, null);
    }

    /** The groups of closed windows only grow, and need no key. */
    private static boolean isWindowed(LogicalNode rows) {
        return rows instanceof TimeWindowNode || rows.inputs().stream().anyMatch(Groups::isWindowed);
    }

    /** An argument is evaluated only for the rows that pass {@code FILTER}. */
    private static Aggregation onColumns(Aggregation call, Rows rows) {
        List<Expression> conditions = call.filter().equals(TRUE) ? List.of() : List.of(rows.resolve(call.filter()));
        Aggregation resolved = call.rewrite(
                value -> value.equals(call.filter()) ? rows.resolve(value) : rows.resolveWhere(value, conditions));
        Expression filter = resolved.filter();
        boolean isFiltered = !filter.equals(TRUE);
        List<Expression> arguments = map(
                resolved.arguments(),
                value -> rows.column(
                                isFiltered && !children(value).isEmpty()
                                        ? ifElse(filter, value, nullOf(value.type()))
                                        : value)
                        .reference());
        return new Aggregation(
                call.result(),
                call.function(),
                arguments,
                isFiltered ? rows.column(filter).reference() : TRUE,
                call.isDistinct(),
                false);
    }

    /** Whether nothing has made the query a grouped one so far. */
    boolean isEmpty() {
        return !isExplicit() && calls.isEmpty();
    }
}
