package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.hasCall;

import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.plan.expression.Expression;
import io.millrace.planner.postgres.SubqueryBinder.KeySubqueries;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.EarlierAliases;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds one SELECT, with the ORDER BY that follows it. */
final class SelectBinder implements ExpressionBinder.SelectList {
    private final Binding binding;
    private final Casts casts;
    private final Query.Select select;
    private final List<Expr.SortKey> sortKeys;
    private final From from;
    private final boolean isGrouped;

    /** Whether a limit takes the first rows of functions such as {@code unnest}. */
    private final boolean limitsElements;

    /** The same for those of a sorted subquery. */
    private final boolean limitsSubquery;
    /** The ORDER BY of a subquery that is all of the FROM clause. */
    private final List<Block.Order> subqueryOrder;
    /** The order of the rows of such functions or such a subquery; empty unless the query uses it. */
    private final List<Block.Order> elementOrder;

    private final List<Block.Order> collectedOrder;
    private final Scope rows;
    private final WindowCalls windowCalls;
    private final List<Item> items = new ArrayList<>();

    /** The items that GROUP BY refers to, with their values before the grouping. */
    private final Map<Item, Value> groupedItems = new HashMap<>();

    private final SelectedSets sets;
    private final KeySubqueries keySubqueries = new KeySubqueries();
    private final KeySubqueries resultSubqueries = new KeySubqueries();

    /** @param column the column if it comes from a star */
    private record Item(String name, Expr expr, @Nullable Field column) {}

    /** @param isLimited whether LIMIT or OFFSET follows */
    SelectBinder(Binding binding, Scope outer, Query.Select select, List<Expr.SortKey> sortKeys, boolean isLimited) {
        this.binding = binding;
        this.casts = binding.casts;
        this.select = select;
        this.sortKeys = sortKeys;
        this.isGrouped = !select.groupingSets().isEmpty()
                || select.having() != null
                || hasCall(expressions(outer, "")::isAggregate);
        this.limitsElements = isLimited && sortKeys.isEmpty() && keepsOrder() && readsOnlyFunctions();
        FromBinder sources = new FromBinder(binding, outer, limitsElements || picksByOrder());
        this.from = sources.bind(select.from());
        this.subqueryOrder = sources.subqueryOrder();
        this.collectedOrder = sources.collectedOrder();
        this.limitsSubquery = sortKeys.isEmpty()
                && keepsOrder()
                && (binding.isRead()
                        || (isLimited && !hasCall(call -> call.modifiers().over() != null)));
        this.elementOrder = concat(picksByOrder() ? subqueryOrder : List.of(), sources.elementOrder());
        this.windowCalls = new WindowCalls(binding);
        this.rows = outer.inner(from.tables(), from.columns());
        EarlierAliases aliases = new EarlierAliases(rows::knows);
        for (Query.Item item : select.items()) {
            if (item.value() instanceof Expr.Star star) {
                rows.expand(star).forEach(column -> items.add(new Item(column.name(), star, column)));
            } else {
                Expr value = aliases.expanded(item.value());
                items.add(new Item(Field.nameOf(item), value, null));
                if (item.alias() != null) {
                    aliases.add(item.alias(), value);
                }
            }
        }
        this.sets = new SelectedSets(binding, items.stream().map(Item::expr).toList());
    }

    Block bind() {
        Expression where = condition(select.where(), rows, "WHERE");
        Groups grouping = grouping().inOrder(collectedOrder);
        Scope scope = rows.grouped(grouping);
        requireNoUseOfOrder();
        List<Field> columns = items.stream()
                .map(item -> new Field(
                        item.name,
                        binding.obstacles == null
                                ? selected(item, scope)
                                : binding.obstacles.ofColumn(item.name, () -> selected(item, scope))))
                .toList();
        List<Block.Order> order =
                (limitsElements || limitsSubquery) && (sets.isEmpty() || binding.isRead()) && grouping.isEmpty()
                        ? concat(subqueryOrder, elementOrder)
                        : sortKeys.stream()
                                .map(key -> QueryBinder.orderBy(
                                        casts, key, columns, resultValue(key.value(), columns, scope)))
                                .filter(key -> !key.value().isConstant())
                                .toList();
        List<Value> distinctOn = select.distinctOn().stream()
                .map(expr -> Invalid.at(expr.at(), () -> casts.identity(resultValue(expr, columns, scope))))
                .toList();
        Expression having = condition(select.having(), scope, "HAVING");
        LogicalNode groups = Rows.filtered(
                binding, grouping.over(Rows.filtered(binding, from.rows().get(), where)), having);
        Rows result = new Rows(binding, sets.over(windowCalls.over(groups)));
        List<Field> selected = Field.mapped(columns, result::resolve);
        List<Block.Order> sorted = map(
                order.isEmpty() || select.isDistinct() || !distinctOn.isEmpty()
                        ? order
                        : concat(order, sets.positions()),
                key -> key.by(result.resolve(key.value())));
        List<Value> keys = map(distinctOn, result::resolve);
        return deduplicated(new Block(result.node(), selected, sorted, LostOrder.NONE), keys)
                .inheriting(inheritedOrder());
    }

    private Expression condition(@Nullable Expr condition, Scope scope, String clause) {
        return condition == null
                ? TRUE
                : expressions(scope, clause).condition(condition).expression();
    }

    private Block deduplicated(Block block, List<Value> distinctOn) {
        return select.isDistinct() ? distinct(block) : distinctOn.isEmpty() ? block : firstOfEach(block, distinctOn);
    }

    private ExpressionBinder expressions(Scope scope, String clause) {
        return new ExpressionBinder(binding, scope, clause, null);
    }

    /** DISTINCT matches its expressions with those of ORDER BY. */
    private ExpressionBinder results(Scope scope, String clause) {
        return sortKeys.isEmpty()
                        || (!select.isDistinct() && select.distinctOn().isEmpty())
                ? new ExpressionBinder(binding, scope, clause, this)
                : ExpressionBinder.ofKeys(binding, scope, clause, this, resultSubqueries);
    }

    private boolean hasCall(Predicate<Expr.Call> test) {
        return Stream.of(
                        select.items().stream().map(Query.Item::value),
                        sortKeys.stream().map(Expr.SortKey::value),
                        select.distinctOn().stream(),
                        Stream.ofNullable(select.having()),
                        select.windows().values().stream().flatMap(window -> window.children().stream()))
                .flatMap(exprs -> exprs)
                .anyMatch(expr ->
                        ExpressionBinder.contains(expr, part -> part instanceof Expr.Call call && test.test(call)));
    }

    private boolean keepsOrder() {
        return !isGrouped && !select.isDistinct() && select.distinctOn().isEmpty();
    }

    private boolean readsOnlyFunctions() {
        return select.from().stream()
                .allMatch(source -> source instanceof Source.Function function
                        && binding.sqlFunctions(function.call().name()).isEmpty());
    }

    /** Whether a window or DISTINCT ON takes the input rows in the order in which they come. */
    private boolean picksByOrder() {
        return !isGrouped
                && ((!select.distinctOn().isEmpty() && sortKeys.isEmpty())
                        || hasCall(call -> Windows.usesInputOrder(call, select.windows())));
    }

    private void requireNoUseOfOrder() {
        boolean collects = hasCall(call -> Aggregates.collects(call.name())
                && call.modifiers().over() == null
                && call.modifiers().order().isEmpty()
                && !call.modifiers().isDistinct());
        if ((picksByOrder() && subqueryOrder.isEmpty())
                || (collects && collectedOrder.isEmpty() && from.lostOrder().isSorted())) {
            binding.requireKept(
                    from.lostOrder(), "in this query: within the aggregate, the window, or after DISTINCT ON");
        }
    }

    private LostOrder inheritedOrder() {
        if (!keepsOrder()) {
            return LostOrder.NONE;
        } else if (!readsOnlyFunctions()) {
            // The order of a join is arbitrary if one of its sides has none, unless PostgreSQL starts from a sorted
            // one.
            return from.tables().size() > 1 && from.lostOrder() == LostOrder.ELEMENTS
                    ? LostOrder.NONE
                    : from.lostOrder();
        }
        // An ascending series needs no order: limits and windows without one take the first column.
        Predicate<Expr.Call> isUnsorted = call -> SetFunctions.has(call.name()) && !SetFunctions.ascends(call);
        return hasCall(isUnsorted)
                        || select.from().stream().anyMatch(source -> isUnsorted.test(((Source.Function) source).call()))
                ? LostOrder.ELEMENTS
                : LostOrder.NONE;
    }

    private Groups grouping() {
        if (select.groupingSets().isEmpty()
                && (select.having() != null
                        || hasCall(call -> expressions(rows, "").isAggregate(call)
                                && rows.owns(expressions(rows, "").columnsOf(call))))) {
            return Groups.total(binding);
        }
        Map<Expr, Field> keys = new LinkedHashMap<>();
        select.groupingSets()
                .forEach(set -> set.forEach(expr -> keys.computeIfAbsent(
                        expr,
                        absent -> Invalid.at(expr.at(), () -> {
                            Field key = groupKey(expr);
                            var unused = casts.identity(key.value());
                            return key;
                        }))));
        if (select.groupingSets().size() > 1) {
            assignToItems(keys);
        }
        List<List<Field>> all =
                map(select.groupingSets(), set -> map(set, expr -> Objects.requireNonNull(keys.get(expr))));
        Set<Set<Value>> seen = new HashSet<>();
        return new Groups(
                binding,
                matching(all, set -> !select.hasDistinctSets() || seen.add(Set.copyOf(map(set, Field::value)))),
                keySubqueries);
    }

    /**
     * In grouping sets, a key belongs to an item of the select list: to the one that it names, or else to the first with its value. So a constant item
     * can be a key, and two items with one value can be two keys.
     */
    private void assignToItems(Map<Expr, Field> keys) {
        Map<Expr, Integer> owners = new HashMap<>();
        Map<Expression, NavigableSet<Integer>> ownersByValue = new HashMap<>();
        keys.forEach((expr, key) -> {
            int owner = namedItems(expr).stream().findFirst().orElseGet(() -> firstItemWith(key.value()));
            owners.put(expr, owner);
            ownersByValue
                    .computeIfAbsent(key.value().expression(), absent -> new TreeSet<>())
                    .add(owner);
        });
        keys.replaceAll((expr, key) -> {
            int owner = Objects.requireNonNull(owners.get(expr));
            int earlier = Objects.requireNonNull(ownersByValue.get(key.value().expression()))
                    .headSet(owner)
                    .size();
            if (owner < 0
                    || (earlier == 0 && (!key.value().isConstant() || groupedItems.containsKey(items.get(owner))))) {
                return key;
            }
            Value value = casts.resolved(key.value());
            // Groups tells keys apart by their expressions.
            Value own = earlier == 0
                    ? value
                    : BuiltIns.strict("COALESCE", value.type(), Collections.nCopies(earlier + 1, value));
            groupedItems.put(items.get(owner), own);
            return new Field(key.name(), own);
        });
    }

    /** Its position, or -1. */
    private int firstItemWith(Value key) {
        ExpressionBinder expressions = ExpressionBinder.ofKeys(binding, rows, "a select list", keySubqueries);
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            Value value = item.column != null
                    ? item.column.value()
                    : expressions.isPerRow(item.expr)
                                    && !ExpressionBinder.contains(item.expr, Expr.Subquery.class::isInstance)
                            ? expressions.bind(item.expr)
                            : groupedItems.get(item);
            if (value != null && value.expression().equals(key.expression())) {
                return i;
            }
        }
        return -1;
    }

    /** In GROUP BY, a name means a column of the input if there is one, and else one of the result. */
    private List<Integer> namedItems(Expr key) {
        return key instanceof Expr.Name name && rows.hasColumn(name.parts().get(0))
                ? List.of()
                : QueryBinder.positions(key, map(items, Item::name));
    }

    private Field groupKey(Expr expr) {
        ExpressionBinder expressions = ExpressionBinder.ofKeys(binding, rows, "GROUP BY", keySubqueries);
        List<Integer> found = namedItems(expr);
        if (found.isEmpty()) {
            return new Field(Field.nameOf(expr), expressions.bind(expr));
        }
        List<Value> values = found.stream()
                .map(items::get)
                .map(item -> groupedItems.computeIfAbsent(
                        item, absent -> item.column != null ? item.column.value() : expressions.bind(item.expr)))
                .toList();
        return new Field(items.get(found.get(0)).name, QueryBinder.unambiguous(values, expr));
    }

    private Value selected(Item item, Scope scope) {
        Value grouped = groupedItems.get(item);
        Groups grouping = scope.grouping();
        if (grouping != null && grouped != null) {
            return Objects.requireNonNull(grouping.key(grouped));
        } else if (item.column != null && !rows.isLocal(item.expr)) {
            return grouping == null ? item.column.value() : grouping.outerColumn(item.column.value());
        }
        return item.column != null
                ? scope.visible(item.column, item.expr.at())
                : results(scope, "a select list").bind(item.expr);
    }

    /** In ORDER BY and DISTINCT ON, a name means a column of the result if there is one. */
    private Value resultValue(Expr expr, List<Field> columns, Scope scope) {
        List<Integer> found =
                QueryBinder.positions(expr, columns.stream().map(Field::name).toList());
        return found.isEmpty()
                ? results(scope, "ORDER BY").bind(expr)
                : QueryBinder.unambiguous(
                        found.stream().map(i -> columns.get(i).value()).toList(), expr);
    }

    @Override
    public Map<String, Expr.Window> windows() {
        return select.windows();
    }

    @Override
    public WindowCalls windowCalls() {
        return windowCalls;
    }

    @Override
    public List<Block.Order> inputOrder() {
        return elementOrder;
    }

    @Override
    public Value unnest(Value array) {
        return sets.element(array);
    }

    private Block distinct(Block block) {
        Block result = block.distinct(binding);
        List<Block.Order> order = new ArrayList<>();
        for (Block.Order key : block.order()) {
            if (key.column() < 0) {
                throw new Invalid("With DISTINCT, the expressions of ORDER BY must be selected", null);
            }
            order.add(new Block.Order(
                    casts.sortable(result.values().get(key.column())),
                    key.column(),
                    key.isDescending(),
                    key.isNullFirst()));
        }
        return new Block(result.rows(), result.columns(), order, LostOrder.NONE);
    }

    /** {@code DISTINCT ON}. */
    private Block firstOfEach(Block block, List<Value> keys) {
        List<Field> all = new ArrayList<>(Field.mapped(block.columns(), casts::resolved));
        List<Integer> partition = map(matching(keys, key -> !key.isConstant()), key -> Field.position(all, key));
        List<Integer> sorted = map(block.order(), key -> Field.position(all, key.value()));
        long leading = sorted.stream().takeWhile(partition::contains).distinct().count();
        if (leading < Math.min(Set.copyOf(partition).size(), Set.copyOf(sorted).size())
                && keys.stream()
                        .allMatch(key -> Operators.isPlain(key.kind())
                                && !key.kind().isFloat()
                                && !key.type().isCollated()
                                && !casts.hasSortKey(key.type()))) {
            throw new Invalid("The expressions of DISTINCT ON must be the first ones of ORDER BY", null);
        }
        Block input = new Block(block.rows(), all, concat(block.order(), elementOrder), LostOrder.NONE)
                .nestedInOrder(binding);
        List<Value> by = map(partition, input.values()::get);
        List<Block.Order> within = matching(input.order(), key -> !by.contains(key.value()));
        Rows keyed = new Rows(binding, input.rows());
        List<SortKey> order = keyed.order(
                within.isEmpty()
                        ? List.of(Block.Order.ascending(casts.sortable((by.isEmpty() ? input.values() : by).get(0))))
                        : within);
        return new Block(
                new TopNNode(keyed.node(), keyed.keys(by), order, 1, 1, null),
                input.columns().subList(0, block.columns().size()),
                input.order().subList(0, sorted.size()),
                LostOrder.NONE);
    }
}
