package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.references;
import static io.millrace.optimizer.logical.Scalars.sizeOf;

import io.millrace.data.NearestName;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.SubqueryBinder.KeySubqueries;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.TypeDefinition;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.planner.postgres.value.Collations;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Matrices;
import io.millrace.planner.postgres.value.Obstacles;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.SpecialArguments;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Binds the expressions of one clause. */
final class ExpressionBinder {
    /** In nodes. Some functions repeat an operand, so nesting can double an expression again and again. */
    private static final int MAX_SIZE = 200_000;

    private static final String WINDOW = "a window";

    /** What a select list can have beyond other clauses. */
    interface SelectList {
        Map<String, Expr.Window> windows();

        WindowCalls windowCalls();

        /** The order of the rows for a window that has none; empty if any will do. */
        List<Block.Order> inputOrder();

        /** The element of an array that the query unnests. */
        Value unnest(Value array);
    }

    /** The expressions that have a meaning of their own in a clause. */
    interface SpecialForms {
        /** Null for any other expression. */
        @Nullable
        Value bind(Expr expr);
    }

    private final Binding binding;
    private final Casts casts;
    private final Scope scope;
    private final String clause;
    private final @Nullable SelectList selectList;
    private final SpecialForms specialForms;

    /** @param clause its name for messages */
    ExpressionBinder(Binding binding, Scope scope, String clause, @Nullable SelectList selectList) {
        this(binding, scope, clause, selectList, expr -> null);
    }

    ExpressionBinder(
            Binding binding, Scope scope, String clause, @Nullable SelectList selectList, SpecialForms specialForms) {
        this.specialForms = specialForms;
        this.binding = binding;
        this.casts = binding.casts;
        this.scope = scope;
        this.clause = clause;
        this.selectList = selectList;
    }

    Value bind(Expr expr) {
        Obstacles obstacles = binding.obstacles;
        return obstacles == null
                ? bound(expr)
                : obstacles.ofExpression(
                        expr,
                        () -> bound(expr),
                        new ExpressionBinder(binding, scope.ungrouped(), clause, selectList)::bind);
    }

    private Value bound(Expr expr) {
        return Invalid.at(expr.at(), () -> {
            Value key = groupKey(expr);
            Value value = key != null ? key : value(expr);

            Groups grouping = scope.grouping();
            if (grouping != null && expr instanceof Expr.Name) {
                value = grouping.outerColumn(value);
            }
            if (sizeOf(value.expression()) > MAX_SIZE) {
                throw new Invalid("This expression is too large", "Compute a part of it in a subquery.");
            }
            return value;
        });
    }

    Value condition(Expr expr) {
        return Invalid.at(expr.at(), () -> casts.implicit(bind(expr), Kind.BOOL));
    }

    List<Value> bind(List<Expr> exprs) {
        return exprs.stream().map(this::bind).toList();
    }

    /** Constants are left out. */
    List<Block.Order> order(List<Expr.SortKey> keys) {
        return keys.stream()
                .map(key -> new Block.Order(
                        Invalid.at(key.value().at(), () -> casts.sortable(bind(key.value()))),
                        -1,
                        key.isDescending(),
                        key.isNullFirst()))
                .filter(key -> !key.value().isConstant())
                .toList();
    }

    /** Any column that the rows can be ordered by. A read takes them as they come. */
    Optional<Value> anyColumn() {
        Groups groups = scope.grouping();
        return (groups != null && groups.isExplicit() ? groups.keyValues() : map(scope.columns(), Field::value))
                .stream()
                        .filter(value -> !binding.isRead() && Operators.isPlain(value.kind()))
                        .findFirst();
    }

    private @Nullable Value groupKey(Expr expr) {
        Groups grouping = scope.grouping();
        if (grouping == null
                || !grouping.isExplicit()
                || expr instanceof Expr.Name
                || !isPerRow(expr)
                || (grouping.subqueries.isEmpty() && contains(expr, Expr.Subquery.class::isInstance))) {
            return null;
        }
        Value value = ofKeys(binding, scope.grouped(null), clause, grouping.subqueries)
                .bind(expr);
        return value.isConstant() ? value : grouping.key(value);
    }

    /** For the keys of GROUP BY, and for the expressions that may repeat them. */
    static ExpressionBinder ofKeys(Binding binding, Scope scope, String clause, KeySubqueries known) {
        return ofKeys(binding, scope, clause, null, known);
    }

    static ExpressionBinder ofKeys(
            Binding binding, Scope scope, String clause, @Nullable SelectList selectList, KeySubqueries known) {
        SubqueryBinder subqueries = new SubqueryBinder(binding, scope);
        return new ExpressionBinder(binding, scope, clause, selectList, expr -> {
            if (expr instanceof Expr.Quantified test
                    && test.right() instanceof Expr.Subquery rows
                    && rows.use() == Expr.Subquery.Use.ROWS) {
                List<Value> left =
                        ofKeys(binding, scope, clause, selectList, known).operands(test);
                return known.bind(rows, test.symbol(), left, () -> subqueries.quantified(test, left, rows.query()));
            } else if (expr instanceof Expr.Call call
                    && !binding.sqlFunctions(call.name()).isEmpty()) {
                return SqlCall.of(binding, scope, ofKeys(binding, scope, clause, selectList, known), call)
                        .filter(inSql -> !inSql.returnsSet())
                        .map(inSql -> known.bind(inSql))
                        .orElse(null);
            }
            return expr instanceof Expr.Subquery subquery
                    ? known.bind(subquery, "", List.of(), () -> subqueries.value(subquery))
                    : null;
        });
    }

    private List<Value> operands(Expr.Quantified quantified) {
        Expr left = quantified.left();
        return rows().isRow(left) ? rows().values(left) : List.of(bind(left));
    }

    boolean isPerRow(Expr expr) {
        return !contains(
                expr,
                part -> part instanceof Expr.Call call
                        && (call.modifiers().over() != null || isAggregate(call) || returnsSet(call.name())));
    }

    private boolean returnsSet(String function) {
        return SetFunctions.has(function)
                || binding.sqlFunctions(function).stream()
                        .anyMatch(each -> each.definition().query().returnsSet());
    }

    static boolean contains(Expr expr, Predicate<Expr> test) {
        return test.test(expr) || expr.children().stream().anyMatch(child -> contains(child, test));
    }

    /** Whether it makes its query a grouped one. */
    boolean isAggregate(Expr expr) {
        if (!(expr instanceof Expr.Call call)
                || call.modifiers().over() != null
                || binding.isSqlFunction(call.name())) {
            return false;
        }
        return binding.javaFunction(call.name())
                .map(function -> function.kind() == FunctionKind.AGGREGATE)
                .orElse(Aggregates.has(call.name()) || call.name().equals("grouping"));
    }

    private Value value(Expr expr) {
        // A parameter comes first, so that no alias can hide it.
        Value parameter = expr instanceof Expr.Name name ? binding.parameter(name) : null;
        Value special = parameter != null ? parameter : specialForms.bind(expr);
        if (special == null && binding.catalog.isPolicy()) {
            special = new PolicyForms(binding, this).bind(expr);
        }
        if (special != null) {
            return special;
        } else if (expr instanceof Expr.Literal literal) {
            return Literals.of(literal);
        } else if (rows().isRow(expr)) {
            return rows().record(expr);
        } else if (expr instanceof Expr.Name name) {
            return scope.resolve(name);
        } else if (expr instanceof Expr.Cast cast) {
            return cast(cast);
        } else if (expr instanceof Expr.Case conditional) {
            return conditional(conditional.children());
        } else if (expr instanceof Expr.Field field) {
            return rows().isRow(field.value()) ? rows().field(field) : field(bind(field.value()), field.name());
        } else if (expr instanceof Expr.Operator operator) {
            return operator(operator);
        } else if (expr instanceof Expr.Call call) {
            return call(call);
        } else if (expr instanceof Expr.Subquery subquery) {
            return new SubqueryBinder(binding, scope).value(subquery);
        } else if (expr instanceof Expr.Quantified test) {
            return test.right() instanceof Expr.Subquery subquery && subquery.use() == Expr.Subquery.Use.ROWS
                    ? new SubqueryBinder(binding, scope).quantified(test, operands(test), subquery.query())
                    : quantified(test);
        }
        throw RowValues.misplaced(expr.at());
    }

    boolean isRow(Expr expr) {
        return rows().isRow(expr);
    }

    private RowValues rows() {
        return new RowValues(binding, scope, this);
    }

    private Value quantified(Expr.Quantified test) {
        Value left = bind(test.left());
        return binding.operators.quantified(test.symbol(), test.isAll(), left, bind(test.right()));
    }

    private Value cast(Expr.Cast cast) {
        if (cast.value() instanceof Expr.Operator array
                && array.symbol().equals("array")
                && cast.type().name().equals("array")) {
            TypeName element = cast.type().parts().get(0);
            return array.children().isEmpty()
                    ? Literals.of(List.of(), casts.resultType(cast.type()))
                    : casts.array(array.children().stream()
                            .map(this::bind)
                            .map(each -> casts.explicit(each, each.kind() == Kind.ARRAY ? cast.type() : element))
                            .toList());
        } else if (rows().isRow(cast.value()) && casts.type(cast.type()).kind() == Kind.TEXT) {
            return casts.explicit(rows().text(cast.value()), cast.type());
        }
        Value value = casts.explicit(bind(cast.value()), cast.type());
        for (TypeDefinition.Domain domain : binding.catalog.types().domains(cast.type())) {
            value = checked(value, domain);
        }
        return value;
    }

    private Value checked(Value value, TypeDefinition.Domain domain) {
        ExpressionBinder constraints = new ExpressionBinder(
                binding, Scope.EMPTY.inner(List.of(), List.of(new Field("value", value))), "a domain", null);
        List<Value> violations =
                new ArrayList<>(domain.isNotNull() ? List.of(BuiltIns.test("IS NULL", value)) : List.of());
        try {
            domain.checks().forEach(check -> violations.add(BuiltIns.test("IS FALSE", constraints.condition(check))));
        } catch (Refusal e) { // Its place is in another statement.
            throw new Invalid(
                    "A constraint of domain '" + domain.name() + "' cannot be checked: " + e.getMessage(), e.hint());
        }
        return violations.isEmpty()
                ? value
                : BuiltIns.onlyIf(
                        Value.kernel(
                                "domainCheck",
                                Type.BOOL,
                                binding.operators.connected("or", violations),
                                Literals.text(domain.name())),
                        value);
    }

    private Value conditional(List<Expr> children) {
        int last = children.size() - 1;
        List<Value> branches = new ArrayList<>(IntStream.rangeClosed(0, last)
                .filter(i -> i % 2 == 1 || i == last)
                .mapToObj(i -> bind(children.get(i)))
                .toList());
        Collections.rotate(branches, 1); // the type of ELSE counts first
        List<Value> results = new ArrayList<>(casts.unified(branches));
        Collections.rotate(results, -1);
        return Collations.derived(
                BuiltIns.choice(IntStream.rangeClosed(0, last)
                        .mapToObj(i -> i % 2 == 1 || i == last ? results.get(i / 2) : condition(children.get(i)))
                        .toArray(Value[]::new)),
                branches);
    }

    private static Value field(Value struct, String name) {
        if (!(struct.type().flink() instanceof RowType row)) {
            throw new Invalid(
                    "A value of type " + struct.type() + " has no fields",
                    struct.kind().isJson() ? "Write -> '" + name + "'." : null);
        } else if (row.getFieldIndex(name) < 0) {
            throw new Invalid("Field '" + name + "' does not exist", Binding.hintFor(name, row.getFieldNames()));
        }
        return BuiltIns.field(struct, row.getFieldIndex(name));
    }

    private Value operator(Expr.Operator operator) {
        String symbol = operator.symbol();
        List<Expr> children = operator.children();
        if ((symbol.equals("is null") || symbol.equals("is not null")) && rows().isRow(children.get(0))) {
            return rows().test(symbol, children.get(0));
        } else if (symbol.equals("=>")) {
            throw Invalid.unsupported("A named argument", "Give the arguments in their order.");
        } else if (children.isEmpty()) {
            throw new Invalid("An empty array needs a type", "For example: ARRAY[]::integer[].");
        } else if ((symbol.equals("in") || symbol.equals("is distinct from") || Operators.COMPARISONS.contains(symbol))
                && children.stream().allMatch(rows()::isRow)) {
            return binding.operators.connected(
                    "or",
                    map(
                            children.subList(1, children.size()),
                            row -> rows().compare(symbol.equals("in") ? "=" : symbol, children.get(0), row)));
        }
        if (Operators.COMPARISONS.contains(symbol) && children.stream().anyMatch(ExpressionBinder::isLogicalTime)) {
            return compareWithLogicalTime(symbol, children);
        }
        if (symbol.equals("[]")
                && children.get(0) instanceof Expr.Operator first
                && first.symbol().equals("[]")) {
            Value array = bind(first.children().get(0));
            Value row = binding.operators.apply(
                    symbol,
                    List.of(
                            Matrices.isMatrix(array) ? Matrices.rows(array) : array,
                            bind(first.children().get(1))));
            return binding.operators.apply(symbol, List.of(row, bind(children.get(1))));
        }
        return binding.operators.apply(symbol, bind(children));
    }

    private static boolean isLogicalTime(Expr expr) {
        return expr instanceof Expr.Call call
                && call.name().equals("mz_now")
                && call.arguments().isEmpty();
    }

    /** Materialize's clock is compared with a timestamp, or with milliseconds since 1970. */
    private Value compareWithLogicalTime(String symbol, List<Expr> sides) {
        boolean isFirst = isLogicalTime(sides.get(0));
        Value other = bind(sides.get(isFirst ? 1 : 0));
        Value now = call(new Expr.Call(sides.get(0).at(), "now", List.of(), Expr.Modifiers.NONE));
        if (other.kind().isNumber()) {
            Value micros = Value.kernel("timestampValue", Type.INT8, now);
            now = Value.kernel("scaled", Type.numeric(18, 3), micros, Literals.integer(3));
        }
        return binding.operators.compare(symbol, isFirst ? now : other, isFirst ? other : now);
    }

    private Value call(Expr.Call call) {
        String name = call.name();
        Expr.Window window = call.modifiers().over();
        if (window != null) {
            return binding.at(call.at(), () -> windowed(call, window));
        } else if (isAggregate(call)) {
            return grouped(call);
        } else if (name.equals("user") && (!binding.isRead() || scope.hasColumn(name))) {
            throw new Invalid(
                    "'user' is not expected here", "It is a reserved word: as a name it is written \"user\".");
        } else if (name.equals("information_schema._pg_expandarray")
                && binding.isRead()
                && selectList != null
                && call.arguments().size() == 1) {
            return numberedElement(selectList, bind(call.arguments().get(0)));
        }
        SqlCall inSql = SqlCall.of(binding, scope, this, call).orElse(null);
        if (inSql != null) {
            if (inSql.returnsSet() && selectList == null) {
                throw new Invalid(
                        name + " returns rows, and is not allowed in " + clause, "Write (SELECT " + name + "(…)).");
            }
            return inSql.returnsSet() && selectList != null ? selectList.unnest(inSql.value()) : inSql.value();
        }
        InlineFunction inline = binding.inlineFunction(name).orElse(null);
        FunctionKind kind =
                binding.javaFunction(name).map(Catalog.JavaFunction::kind).orElse(null);
        if (inline == null && kind == null) {
            Value ofSession = call.modifiers().equals(Expr.Modifiers.NONE) ? binding.ofSession(call, this) : null;
            if (ofSession != null) {
                return ofSession;
            }
            requireKnown(call);
        }
        if (!call.modifiers().equals(Expr.Modifiers.NONE)) {
            throw new Invalid(name + " is not an aggregate function", null);
        }
        List<Value> arguments = binding.seriesOperands(
                name,
                rows().arguments(name, inline == null && kind == null ? SpecialArguments.of(call) : call.arguments()));
        if (inline != null) {
            return binding.inline(inline, binding.converted(inline.name(), inline.parameters(), arguments));
        } else if (kind != null) {
            if (kind != FunctionKind.SCALAR && kind != FunctionKind.ASYNC_SCALAR) {
                throw TableFunctions.isInJava(binding, name)
                        ? new Invalid(
                                name + " returns rows, and is not allowed in " + clause, "Call it in the FROM clause.")
                        : Invalid.unsupported("This kind of function in Java", "Call it in a view in Flink's dialect.");
            }
            return Collations.derived(Value.of(binding.javaCall(name, arguments)), arguments);
        } else if (SetFunctions.has(name)) {
            if (selectList == null || name.contains("_each") || JsonRecords.FUNCTIONS.contains(name)) {
                throw new Invalid(
                        name + " returns rows, and is not allowed in " + clause, "Call it in the FROM clause.");
            }
            return selectList.unnest(SetFunctions.array(casts, name, arguments));
        }
        return Collations.derived(
                Functions.has(name) ? Functions.call(casts, name, arguments) : binding.generic.call(name, arguments),
                arguments);
    }

    /** An element {@code x} with its position {@code n}. All calls with one array in a select list give the same element. */
    private Value numberedElement(SelectList list, Value array) {
        Value size = binding.generic.call("cardinality", List.of(array));
        Value position = list.unnest(SetFunctions.array(casts, "generate_series", List.of(Literals.integer(1), size)));
        Value element = binding.operators.apply("[]", List.of(array, CatalogValues.subscript(array, position)));
        return BuiltIns.of(
                "ROW",
                Type.record(List.of("x", "n"), List.of(element.type(), position.type())),
                false,
                List.of(element, position));
    }

    private void requireKnown(Expr.Call call) {
        String name = call.name();
        if (Windows.FUNCTIONS.contains(name)) {
            throw new Invalid("The window function " + name + " needs an OVER clause", null);
        } else if (name.equals("ml_predict")) {
            throw new Invalid(
                    "This is not a valid call of ML_PREDICT",
                    "Write FROM ML_PREDICT(table, MODEL name, DESCRIPTOR(column, …)).");
        } else if (name.equals("mz_now")) {
            throw new Invalid("mz_now() can only be one side of a comparison", "Elsewhere, write now().");
        } else if (!Functions.has(name)
                && !SetFunctions.has(name)
                && !binding.generic.names().contains(name)) {
            throw call.at()
                    .error(
                            "Function '" + name + "' does not exist, or is not supported",
                            NearestName.hint(
                                    name,
                                    Binder.functionNames(),
                                    "The manual lists the functions in docs/reference/functions.md."))
                    .lacking(Refusal.Missing.FUNCTION);
        }
    }

    /** The ids of the columns that an aggregate reads, also in its subqueries. None if no other query could own it. */
    Set<Integer> columnsOf(Expr.Call aggregate) {
        Set<Integer> ids = new HashSet<>();
        if (scope.hasOuterRows()) {
            new ExpressionBinder(binding, scope.ungrouped(), "the arguments of another", null)
                    .addColumns(aggregate, ids);
        }
        return ids;
    }

    private void addColumns(Expr expr, Set<Integer> ids) {
        Scope.Located row = scope.wholeRow(expr);
        if (row != null) {
            ids.addAll(references(
                    map(row.table().columns(), column -> column.value().expression())));
        } else if (expr instanceof Expr.Name name
                && scope.knows(Binding.flinkPath(
                                name.parts().subList(0, Math.max(1, name.parts().size() - 1)))
                        .get(0))) {
            ids.addAll(references(scope.resolve(name).expression()));
        } else if (expr instanceof Expr.Subquery subquery) {
            ids.addAll(new QueryBinder(binding, scope)
                    .resolved(subquery.query())
                    .project(binding.context)
                    .node()
                    .outerIds());
        }
        expr.children().forEach(child -> addColumns(child, ids));
    }

    private Value grouped(Expr.Call call) {
        Set<Integer> read = columnsOf(call);
        Scope owner = scope.ownerOf(read);
        Groups groups = owner.grouping();
        if (groups == null) {
            throw new Invalid(
                    "An aggregate function is not allowed in "
                            + (scope.owns(read) ? clause : "this part of the query whose columns it reads"),
                    clause.equals("WHERE") ? "Use HAVING." : null);
        }
        ExpressionBinder rows = new ExpressionBinder(binding, owner.grouped(null), "the arguments of another", null);
        return call.name().equals("grouping") ? groups.mask(rows.bind(call.arguments())) : rows.aggregate(call, groups);
    }

    Value aggregate(Expr.Call call, Aggregates.Placement place) {
        Expr.Modifiers modifiers = call.modifiers();
        if (modifiers.isWithinGroup()
                && modifiers.order().stream().anyMatch(key -> bind(key.value()).kind() == Kind.INTERVAL)) {
            throw Invalid.unsupported(call.name() + " of intervals", "Order by extract(epoch FROM …).");
        }
        boolean takesInputOrder =
                Aggregates.collects(call.name()) && modifiers.order().isEmpty() && !modifiers.isDistinct();
        Aggregates aggregates = new Aggregates(
                binding,
                modifiers,
                modifiers.isWithinGroup()
                        ? zip(
                                order(modifiers.order()),
                                modifiers.order(),
                                (key, written) -> key.by(casts.resolved(bind(written.value()))))
                        : takesInputOrder ? place.inputOrder() : order(modifiers.order()),
                modifiers.filter() == null ? null : condition(modifiers.filter()),
                place);

        List<Value> arguments = call.name().equals("count") && modifiers.isDistinct()
                ? call.arguments().stream()
                        .map(each -> rows().isRow(each) ? rows().identity(each) : bind(each))
                        .toList()
                : rows().arguments(call.name(), call.arguments());
        Value result = binding.javaFunction(call.name()).isEmpty()
                ? aggregates.call(call.name(), arguments)
                : aggregates.java(binding.javaCall(call.name(), arguments));
        casts.scales().aggregated(call.name(), arguments, result);
        return modifiers.isWithinGroup() ? result : Collations.derived(result, arguments);
    }

    private Value windowed(Expr.Call call, Expr.Window window) {
        if (selectList == null) {
            throw new Invalid("A window function is not allowed in " + clause, "Compute it in a subquery.");
        }
        ExpressionBinder operands = new ExpressionBinder(binding, scope, WINDOW, null);
        Windows windows = new Windows(casts, operands, window, selectList);
        Expr.Modifiers modifiers = call.modifiers();
        if (Aggregates.has(call.name())
                || binding.javaFunction(call.name())
                        .filter(function -> function.kind() == FunctionKind.AGGREGATE)
                        .isPresent()) {
            return operands.aggregate(call, windows::over);
        } else if (!Windows.FUNCTIONS.contains(call.name())) {
            requireKnown(call);
            throw new Invalid(call.name() + " is not a window function or an aggregate function", null);
        } else if (modifiers.isDistinct()
                || modifiers.filter() != null
                || !modifiers.order().isEmpty()) {
            throw new Invalid(call.name() + " cannot have DISTINCT, ORDER BY or FILTER", null);
        }
        List<Value> arguments = operands.bind(call.arguments());
        Value result = windows.call(call.name(), arguments);
        casts.scales().aggregated(call.name(), arguments, result);
        return result;
    }
}
