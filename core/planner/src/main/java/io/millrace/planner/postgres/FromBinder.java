package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.readsOnly;

import io.millrace.base.SearchPath;
import io.millrace.optimizer.build.LookupTable;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.TemporalJoinNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Obstacles;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Binds a FROM clause. */
final class FromBinder {
    private final Binding binding;
    private final Scope outer;
    private final JoinBinder joins;
    private final boolean needsElementOrder;
    private final List<Block.Order> elementOrder = new ArrayList<>();
    private List<Block.Order> subqueryOrder = List.of();

    /** In a read, the orders of the items after the first. */
    private final List<Block.Order> laterOrders = new ArrayList<>();

    private int items;
    private boolean isOnlyItem;

    /** @param needsElementOrder whether the query uses {@link #elementOrder} */
    FromBinder(Binding binding, Scope outer, boolean needsElementOrder) {
        this.binding = binding;
        this.outer = outer;
        this.joins = new JoinBinder(binding, outer);
        this.needsElementOrder = needsElementOrder;
    }

    From bind(List<Source> sources) {
        isOnlyItem = sources.size() == 1 && !(sources.get(0) instanceof Source.Join);
        if (isOnlyItem && sources.get(0) instanceof Source.Derived only) {
            return ordered(new QueryBinder(binding, outer).resolved(only.query()), "", only.alias(), only.at());
        }
        From all = From.NONE;
        for (Source source : sources) {
            From before = all;
            all = Invalid.at(source.at(), () -> before.plus(after(before, source, before)));
        }
        return all;
    }

    /** A query that is all of the clause keeps its order. */
    private From ordered(Block query, String name, Source.Alias alias, Span at) {
        Block block = renamed(query.nestedInOrder(binding), alias, at);
        subqueryOrder =
                map(block.order(), key -> new Block.Order(key.value(), -1, key.isDescending(), key.isNullFirst()));
        return From.of(Objects.requireNonNullElse(alias.name(), name), block, List.of(), From.Plain.TABLE);
    }

    /** The order in which an aggregate collects the rows. */
    List<Block.Order> collectedOrder() {
        return concat(subqueryOrder, laterOrders);
    }

    /** A query as an item. Only a read keeps its order. */
    private Block nested(Block query) {
        if (!binding.isRead()) {
            return query.nested(binding);
        }
        Block block = query.nestedInOrder(binding);
        List<Block.Order> order = map(
                block.order(), key -> new Block.Order(key.value().padded(), -1, key.isDescending(), key.isNullFirst()));
        if (items == 1) {
            subqueryOrder = order;
        } else {
            laterOrders.addAll(order);
        }
        return block;
    }

    /** The ORDER BY of a subquery that is the only item, or in a read the first. */
    List<Block.Order> subqueryOrder() {
        return subqueryOrder.isEmpty() ? subqueryOrder : collectedOrder();
    }

    /** For each function that returns rows, a value that ascends with them. */
    List<Block.Order> elementOrder() {
        return elementOrder;
    }

    /**
     * The names of a source, with the rows of its cross join with the items before it. Tables are joined from left to right where that means the same.
     *
     * @param visible what a lateral item can use
     */
    private From after(From before, Source source, From visible) {
        if (source instanceof Source.Join join && !JoinBinder.padsLeft(JoinBinder.type(join))) {
            return join(before, join, visible);
        }
        From item = item(source, visible);
        return Invalid.at(source.at(), () -> {
            if (!before.tables().isEmpty()) {
                return item.withRows(
                        () -> binding.at(source.at(), () -> joins.node(JoinType.INNER, before, item, TRUE)));
            } else if (item.pairing() instanceof From.Versioned) {
                throw JoinBinder.noLeftRow();
            }
            return item;
        });
    }

    private From join(From before, Source.Join join, From visible) {
        From left = after(before, join.left(), visible);
        From right = item(join.right(), join.isAsof() ? From.NONE : visible.visibleWith(left));
        return binding.at(join.at(), () -> joins.bind(join, left, right));
    }

    private From item(Source source, From visible) {
        Obstacles obstacles = binding.obstacles;
        return obstacles == null
                ? boundItem(source, visible)
                : obstacles.ofTable(() -> boundItem(source, visible), () -> From.NONE);
    }

    private From boundItem(Source source, From visible) {
        items += source instanceof Source.Join ? 0 : 1;
        return binding.at(source.at(), () -> {
            if (source instanceof Source.Join join) {
                return join(From.NONE, join, visible);
            } else if (source instanceof Source.Table table) {
                return table(table, visible);
            } else if (source instanceof Source.Derived derived) {
                Scope scope = derived.isLateral() ? outer.inner(visible.tables(), visible.columns()) : outer;
                return derived(
                        new QueryBinder(binding, scope).resolved(derived.query()), "", derived.alias(), source.at());
            } else if (source instanceof Source.Match match) {
                return derived(new MatchBinder(binding, outer, match).bind(), "", match.alias(), source.at());
            } else if (source instanceof Source.Prediction call) {
                return derived(
                        TableFunctions.prediction(
                                binding,
                                call,
                                relation(call.table().parts(), call.table().at())),
                        Field.nameOf(call.table()),
                        call.alias(),
                        source.at());
            }
            return function((Source.Function) source, visible);
        });
    }

    private ExpressionBinder expressions(From visible, String clause) {
        return new ExpressionBinder(binding, outer.inner(visible.tables(), visible.columns()), clause, null);
    }

    private From derived(Block query, String name, Source.Alias alias, Span at) {
        return From.of(
                Objects.requireNonNullElse(alias.name(), name),
                renamed(nested(query), alias, at),
                List.of(),
                From.Plain.TABLE);
    }

    private static Block renamed(Block block, Source.Alias alias, Span at) {
        return block.withColumns(Field.renamed(block.columns(), alias.columns(), at));
    }

    /** A table, a view or a query of a WITH clause. */
    Block relation(List<String> path, Span at) {
        CommonTable common = outer.commonTable(path);
        if (common != null) {
            return common.read();
        }
        Statement.CreateAs view =
                binding.catalog.expandedView(Binding.flinkPath(path)).orElse(null);
        if (view != null) {
            Block query = binding.catalog.inView(
                    Binding.flinkPath(path),
                    () -> new QueryBinder(binding.forView(view), Scope.EMPTY).resolved(view.query()));
            return query.withColumns(Field.renamed(query.columns(), view.columns(), at))
                    .nestedInOrder(binding);
        }
        Catalog.Table table = binding.table(path, at);
        Relation rows = table.rows().get();
        List<Field> columns = zip(
                table.type().getFields(),
                rows.columns(),
                (field, column) -> new Field(field.getName(), Value.of(column, field.getType())));
        return new Block(rows.node(), columns).inheriting(table.order()).nested(binding);
    }

    /** No common table hides a relation whose name was written with its schema. */
    private static List<String> inPublic(List<String> written, List<String> path) {
        return written.size() > 1 && path.size() == 1 ? List.of(SearchPath.PUBLIC, path.get(0)) : path;
    }

    private From table(Source.Table source, From visible) {
        boolean isCommon = outer.commonTable(source.path()) != null;
        List<String> found = isCommon ? source.path() : binding.tablePath(source.path());
        List<String> path = isCommon ? found : inPublic(source.path(), binding.withRights(found));
        Catalog.Table table = !isCommon
                        && binding.catalog.expandedView(Binding.flinkPath(path)).isEmpty()
                ? binding.table(path, source.at())
                : null;
        Value time = source.asOf() == null
                ? null
                : expressions(visible, "FOR SYSTEM_TIME").bind(source.asOf());
        Block named = relation(path, source.at());
        Block rows = named.order().isEmpty() ? named : nested(named);
        From.Pairing pairing =
                time == null ? From.Plain.TABLE : new From.Versioned(join -> versioned(join, time, rows));
        return From.of(
                Objects.requireNonNullElse(source.alias().name(), found.get(found.size() - 1)),
                renamed(rows, source.alias(), source.at()),
                table == null
                        ? List.of()
                        : map(
                                table.key(),
                                name -> rows.values().get(table.type().getFieldIndex(name))),
                pairing);
    }

    private LogicalNode versioned(JoinNode join, Value time, Block table) {
        boolean isNow = time.origin() == Value.Origin.PROCESSING_TIME;
        LookupTable found = isNow ? binding.catalog.asLookups(join.right()).orElse(null) : null;
        return found != null
                ? new LookupJoinNode(join.type(), join.left(), found.rows(), join.condition(), found.lookups(), null)
                : new TemporalJoinNode(
                        join.type(),
                        join.left(),
                        join.right(),
                        join.condition(),
                        isNow ? List.of() : eventTimes(join, time, table));
    }

    private List<Column> eventTimes(JoinNode join, Value time, Block versions) {
        if (!time.isTime() || !readsOnly(time.expression(), join.left().ids())) {
            throw JoinBinder.noLeftRow();
        }
        List<Value> found = matching(
                versions.values(), value -> value.origin() == Value.Origin.EVENT_TIME && value.kind() == time.kind());
        if (found.size() != 1) {
            throw new Invalid(
                    "A temporal join needs one event time in the versioned table, of the same type as that of the left table",
                    "Declare a WATERMARK and a PRIMARY KEY for that table.");
        }
        return List.of(
                new Rows(binding, join.left()).column(time.expression()),
                new Rows(binding, join.right()).column(found.get(0).expression()));
    }

    private From function(Source.Function source, From visible) {
        Expr.Call call = source.call();
        String name = Objects.requireNonNullElse(source.alias().name(), call.name());
        ExpressionBinder expressions = expressions(visible, "the FROM clause");
        Block inSql = SqlCall.of(binding, outer.inner(visible.tables(), visible.columns()), expressions, call)
                .flatMap(function -> function.asTable(source, localName(name)))
                .orElse(null);
        if (inSql != null) {
            return isOnlyItem
                    ? ordered(inSql, name, source.alias(), source.at())
                    : derived(inSql, name, source.alias(), source.at());
        } else if (TimeWindows.isCalled(binding, source)) {
            if (call.arguments().isEmpty() || !(call.arguments().get(0) instanceof Expr.Name table)) {
                throw new Invalid(
                        "The first argument of " + call.name() + " is the name of a table, a view or a WITH query",
                        null);
            }
            return derived(
                    new TimeWindows(binding, source, expressions).over(relation(table.parts(), table.at())),
                    Field.nameOf(table),
                    source.alias(),
                    source.at());
        } else if (SetFunctions.has(call.name()) || TableFunctions.isInJava(binding, call.name())) {
            Block rows = SetFunctions.has(call.name())
                    ? elements(source, name, expressions)
                    : TableFunctions.inJava(binding, source, name, expressions);
            return From.of(name, renamed(rows, source.alias(), source.at()), List.of(), From.Plain.CALL);
        }
        Rows one = new Rows(binding, ValuesNode.ONE_ROW);
        List<Field> value =
                List.of(new Field(localName(name), one.resolve(binding.casts.resolved(expressions.bind(call)))));
        return derived(
                new Block(
                        one.node(),
                        source.hasOrdinality()
                                ? append(value, new Field("ordinality", Literals.of(1L, Type.INT8)))
                                : value),
                name,
                source.alias(),
                source.at());
    }

    private static String localName(String function) {
        return function.substring(function.indexOf('.') + 1);
    }

    private Block elements(Source.Function source, String name, ExpressionBinder expressions) {
        Expr.Call call = source.call();
        Value array = SetFunctions.array(
                binding.casts, call.name(), binding.seriesOperands(call.name(), expressions.bind(call.arguments())));
        boolean isOrdered = !collectedOrder().isEmpty();
        boolean isNumbered = (needsElementOrder || isOrdered) && !SetFunctions.ascends(call);
        Unnest rows = Unnest.of(binding, array, source.hasOrdinality() || isNumbered);

        if (needsElementOrder || isOrdered) {
            (isOrdered ? laterOrders : elementOrder)
                    .add(Block.Order.ascending((isNumbered ? rows.ordinality() : rows.element()).padded()));
        }
        List<Field> columns = JsonRecords.FUNCTIONS.contains(call.name())
                ? JsonRecords.columns(binding.casts, source.alias(), rows.element())
                : array.type().element().kind() == Kind.STRUCT
                        ? rows.fields()
                        : SetFunctions.columns(call.name(), name, rows.element());
        return new Block(
                rows.relation().node(),
                source.hasOrdinality() ? append(columns, new Field("ordinality", rows.ordinality())) : columns);
    }
}
