package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.predicate;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Obstacles;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Binds queries: WITH, set operations, VALUES, ORDER BY and LIMIT. */
final class QueryBinder {
    private final Binding binding;
    private final Casts casts;
    private final Scope scope;

    /** @param scope what the query can use of those around it */
    QueryBinder(Binding binding, Scope scope) {
        this.binding = binding;
        this.casts = binding.casts;
        this.scope = scope;
    }

    /** With a type for each column. */
    Block resolved(Query query) {
        return resolved(bind(query));
    }

    private Block resolved(Block block) {
        return block.withValues(block.values().stream().map(casts::resolved).toList());
    }

    /** A column that is a literal may still lack its type. */
    Block bind(Query query) {
        Obstacles obstacles = binding.obstacles;
        return obstacles == null
                ? bound(query)
                : obstacles.ofTable(() -> bound(query), () -> new Block(ValuesNode.ONE_ROW, List.of()));
    }

    private Block bound(Query query) {
        return binding.at(query.at(), () -> {
            if (query instanceof Query.Select select) {
                return new SelectBinder(binding, scope, select, List.of(), false).bind();
            } else if (query instanceof Query.Sorted sorted) {
                return sorted(sorted);
            } else if (query instanceof Query.SetOperation operation) {
                return combined(operation, bind(operation.left()), bind(operation.right()));
            }
            return query instanceof Query.With with
                    ? new QueryBinder(binding, CommonTable.define(binding, scope, with)).bind(with.query())
                    : values((Query.Values) query);
        });
    }

    private Block sorted(Query.Sorted sorted) {
        Long limit = count(sorted.limit());
        Long offset = count(sorted.offset());
        boolean hasOffset = offset != null && offset > 0;
        boolean isLimited = limit != null || hasOffset;
        Block block;
        if (sorted.query() instanceof Query.Select select) {
            block = new SelectBinder(binding, scope, select, sorted.order(), isLimited).bind();
        } else {
            Block rows = resolved(sorted.query()).nested(binding);
            List<String> names = rows.columns().stream().map(Field::name).toList();
            ExpressionBinder expressions =
                    new ExpressionBinder(binding, scope.inner(List.of(), rows.columns()), "ORDER BY", null);
            List<Block.Order> order = new ArrayList<>();
            for (Expr.SortKey key : sorted.order()) {
                List<Value> found = positions(key.value(), names).stream()
                        .map(rows.values()::get)
                        .toList();
                order.add(orderBy(
                        casts,
                        key,
                        rows.columns(),
                        found.isEmpty() ? expressions.bind(key.value()) : unambiguous(found, key.value())));
            }
            Rows keyed = new Rows(binding, rows.rows());
            order.replaceAll(key -> key.by(keyed.resolve(key.value())));
            block = new Block(keyed.node(), rows.columns(), order, rows.lostOrder());
        }
        if (!isLimited) {
            return block;
        } else if (block.order().isEmpty() && !block.values().stream().allMatch(Value::isConstant)) {
            binding.requireKept(block.lostOrder(), "before this LIMIT");
        }
        Block rows = resolved(block).nestedInOrder(binding).inheriting(LostOrder.NONE);
        List<SortKey> keys = new Rows(binding, rows.rows()).order(rows.order());
        long skipped = Objects.requireNonNullElse(offset, 0L);
        return rows.withRows(
                sorted.keepsTies() && limit != null && limit > 0
                        ? withTies(rows, skipped, limit)
                        : new Relation(rows.rows())
                                .limited(binding.context, keys, skipped, limit)
                                .node());
    }

    private LogicalNode withTies(Block rows, long offset, long limit) {
        WindowCalls windows = new WindowCalls(binding);
        WindowCalls.Window window = new WindowCalls.Window(List.of(), rows.order(), WindowCalls.PEERS_SO_FAR);
        Expression isWithin = predicate(
                "<=",
                windows.add(window, Aggregates.unplaced("RANK", Type.INT8)).expression(),
                bigint(offset + limit));
        Expression isAfter = offset == 0
                ? TRUE
                : predicate(
                        ">",
                        windows.add(window, Aggregates.unplaced("ROW_NUMBER", Type.INT8))
                                .expression(),
                        bigint(offset));
        return windows.over(rows.rows()).filter(and(isWithin, isAfter));
    }

    private @Nullable Long count(@Nullable Expr expr) {
        if (expr == null) {
            return null;
        }
        Value value = Invalid.at(
                expr.at(),
                () -> casts.assigned(
                        binding.withConstants(() -> new ExpressionBinder(
                                        binding, binding.callers.isEmpty() ? Scope.EMPTY : scope, "LIMIT", null)
                                .bind(expr)),
                        Type.INT8));
        Long count = (Long) value.value();
        if (!value.isConstant() || (count != null && (count < 0 || count > Integer.MAX_VALUE))) {
            throw expr.at().error("LIMIT and OFFSET must be constants from 0 to " + Integer.MAX_VALUE, null);
        }
        return count;
    }

    /** The columns of the result that a number or a plain name refers to; none for any other expression. */
    static List<Integer> positions(Expr expr, List<String> names) {
        if (expr instanceof Expr.Literal literal) {
            int position =
                    !literal.isString() && literal.text().matches("\\d{1,9}") ? Integer.parseInt(literal.text()) : 0;
            if (position < 1 || position > names.size()) {
                throw expr.at()
                        .error(
                                "A constant here must be the position of a selected column, from 1 to " + names.size(),
                                null);
            }
            return List.of(position - 1);
        }
        return expr instanceof Expr.Name name && name.parts().size() == 1
                ? IntStream.range(0, names.size())
                        .filter(i -> names.get(i).equals(name.parts().get(0)))
                        .boxed()
                        .toList()
                : List.of();
    }

    static Value unambiguous(List<Value> values, Expr reference) {
        if (values.stream().map(Value::expression).distinct().count() > 1) {
            throw reference
                    .at()
                    .error(
                            "Several selected columns are named '" + Field.nameOf(reference) + "'",
                            "Give them different names.");
        }
        return values.get(0);
    }

    static Block.Order orderBy(Casts casts, Expr.SortKey key, List<Field> columns, Value value) {
        int column =
                columns.stream().map(each -> each.value().expression()).toList().indexOf(value.expression());
        return new Block.Order(
                Invalid.at(key.value().at(), () -> casts.sortable(value)),
                column,
                key.isDescending(),
                key.isNullFirst());
    }

    Block combined(Query.SetOperation operation, Block left, Block right) {
        boolean compares = !(operation.isAll() && operation.operator().equals("UNION"));
        List<List<Value>> unified = unified(List.of(left.values(), right.values()));
        if (compares
                && operation.operator().equals("UNION")
                && unified.get(0).stream().anyMatch(value -> value.type().hasSpellings())) {
            return combined(
                            new Query.SetOperation(operation.at(), "UNION", true, operation.left(), operation.right()),
                            left,
                            right)
                    .distinct(binding);
        }
        if (compares && unified.get(0).stream().anyMatch(value -> value.type().hasSpellings())) {
            return new SpelledSets(binding)
                    .combine(operation, left.withValues(unified.get(0)), right.withValues(unified.get(1)));
        }
        List<Block> sides = zip(
                List.of(left, right),
                unified,
                (side, values) -> side.withValues(compares ? map(values, casts::groupable) : values));
        List<Value> both = zip(
                sides.get(0).values(),
                sides.get(1).values(),
                (first, second) ->
                        !compares && first.origin() == second.origin() ? first : Value.of(first.expression()));
        Relation result = setOperation(SetOperationNode.Kind.valueOf(operation.operator()), operation.isAll(), sides);
        sides.get(1).passTo(binding, result);
        return left.withValues(both)
                .reading(binding, result)
                .inheriting(compares ? LostOrder.NONE : left.lostOrder().and(right.lostOrder()));
    }

    /** @param sides the values of each column have one type */
    Relation setOperation(SetOperationNode.Kind kind, boolean isAll, List<Block> sides) {
        List<Relation> inputs = map(
                sides,
                side -> side.withValues(map(side.values(), value -> value.castTo(value.type())))
                        .project(binding.context));
        List<Column> columns = map(range(sides.get(0).columns().size()), i -> {
            Column first = inputs.get(0).columns().get(i);
            return binding.context.column(
                    first.name(),
                    first.type()
                            .copy(inputs.stream()
                                    .anyMatch(input ->
                                            input.columns().get(i).type().isNullable())));
        });
        return new Relation(new SetOperationNode(
                kind, isAll, map(inputs, Relation::node), map(inputs, Relation::columns), columns));
    }

    /** Rows whose values have the common type of their column. */
    List<List<Value>> unified(List<List<Value>> rows) {
        int width = rows.get(0).size();
        if (rows.stream().anyMatch(row -> row.size() != width)) {
            throw new Invalid("All rows must have the same number of columns", null);
        }
        List<List<Value>> columns = IntStream.range(0, width)
                .mapToObj(
                        i -> casts.unified(rows.stream().map(row -> row.get(i)).toList()))
                .toList();
        return IntStream.range(0, rows.size())
                .mapToObj(row -> columns.stream().map(column -> column.get(row)).toList())
                .toList();
    }

    private Block values(Query.Values values) {
        return values(unified(rows(values)));
    }

    List<List<Value>> rows(Query.Values values) {
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, "VALUES", null);
        return map(
                values.rows(),
                row -> new RowValues(binding, scope, expressions).values(new Expr.Operator(values.at(), "row", row)));
    }

    /** @param rows the values of each column have one type */
    Block values(List<List<Value>> rows) {
        List<Integer> positions = range(rows.get(0).size());
        Predicate<List<Value>> isLiteral = row -> row.stream().allMatch(value -> value.expression() instanceof Literal);
        List<Block> parts = new ArrayList<>();
        for (int from = 0, to; from < rows.size(); from = to) {
            List<List<Value>> literal = rows.subList(from, rows.size()).stream()
                    .takeWhile(isLiteral)
                    .toList();
            to = from + Math.max(1, literal.size());
            if (literal.isEmpty()) {
                Rows one = new Rows(binding, ValuesNode.ONE_ROW);
                List<Field> columns =
                        zip(positions, rows.get(from), (i, value) -> new Field("column" + (i + 1), one.resolve(value)));
                parts.add(new Block(one.node(), columns));
            } else {
                List<Column> columns = zip(
                        positions,
                        literal.get(0),
                        (i, first) -> binding.context.column(
                                "column" + (i + 1),
                                first.type()
                                        .ofColumn()
                                        .copy(literal.stream()
                                                .anyMatch(row -> row.get(i).isNullable()))));
                parts.add(new Block(
                        new ValuesNode(columns, map(literal, row -> map(row, value -> (Literal) value.expression()))),
                        Field.of(columns)));
            }
        }
        return parts.size() == 1
                ? parts.get(0)
                : parts.get(0).reading(binding, setOperation(SetOperationNode.Kind.UNION, true, parts));
    }
}
