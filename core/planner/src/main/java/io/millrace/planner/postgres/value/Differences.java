package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.Column;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.postgres.Kernel;
import io.millrace.planner.postgres.syntax.Span;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Difference}s of one statement while it is bound, each at its first place. */
public final class Differences {
    private static final Type MONEY = Type.numeric(19, 2);
    private static final Set<String> FIXING_SCALE =
            Set.of("numericRound", "numericTrunc", "numericFloor", "numericCeil");
    private static final Set<String> CUTTING = Set.of("floor", "ceil", "ceiling", "trunc");
    private static final Set<String> TRANSCENDENTAL = Set.of(
            "floatExp",
            "floatLn",
            "floatLog",
            "floatPower",
            "floatCbrt",
            "sin",
            "cos",
            "tan",
            "asin",
            "acos",
            "atan",
            "atan2");
    private static final Set<String> EXTRACTING = Set.of(
            "substring",
            "regexp_match",
            "regexp_matches",
            "regexp_replace",
            "regexp_substr",
            "regexp_count",
            "regexp_split_to_array",
            "regexp_split_to_table");
    private static final Set<String> FLOAT_SUMS =
            Set.of("sum", "avg", "variance", "var_samp", "var_pop", "stddev", "stddev_samp", "stddev_pop");
    private static final Set<String> KEEPING_TRAITS =
            Set.of("sum", "min", "max", "array_agg", "lag", "lead", "first_value", "last_value", "nth_value");

    /** A property of a value that becomes a difference only in some uses. It passes to the values that are computed from it. */
    private enum Trait {
        /** It has one scale here, and one for each row in PostgreSQL. */
        RESCALED,
        QUOTIENT,
        MULTIPLIED_QUOTIENT,
        /** A floating-point number whose last digit can differ. */
        INEXACT,
        JSON_OF_ROWS,
        MONEY
    }

    private Map<Difference, Span> found = new EnumMap<>(Difference.class);
    private final Deque<Span> open = new ArrayDeque<>();
    private Span last = new Span(0, 0);

    /** The traits that the form of an expression does not show. */
    private Map<Expression, Set<Trait>> ofExpressions = new HashMap<>();

    /** By the id of a column: the traits of the value that it holds. */
    private Map<Integer, Set<Trait>> ofColumns = new HashMap<>();

    /** In the body of a function, the outermost call. */
    private @Nullable Span call;

    /** For the body of a function, whose differences are those of its call. */
    public void reportTo(Differences caller, Span place) {
        call = caller.call == null ? place : caller.call;
        found = caller.found;
        ofExpressions = caller.ofExpressions;
        ofColumns = caller.ofColumns;
    }

    /** Begins an expression. */
    public void enter(Span place) {
        open.push(place);
    }

    public void leave() {
        last = open.pop();
    }

    public Map<Difference, Span> found() {
        return Collections.unmodifiableMap(found);
    }

    /** At the expression that is being bound; between two, as for a sort key, at the last one. */
    void note(Difference difference) {
        found.putIfAbsent(difference, call != null ? call : open.isEmpty() ? last : open.element());
    }

    private void noteIf(boolean holds, Difference difference) {
        if (holds) {
            note(difference);
        }
    }

    /** A value has got the common type of the branches of a {@code CASE} or a similar expression. */
    void unified(Value given, Value converted) {
        if (converted.kind() == Kind.NUMERIC
                && !given.isNull()
                && (given.kind() == Kind.NUMERIC ? given.type().scale() : 0)
                        < converted.type().scale()) {
            add(converted.expression(), Set.of(Trait.RESCALED));
        }
    }

    /** A cast has given a numeric a scale, which it then has in PostgreSQL too. */
    void scaled(Value result) {
        if (result.kind() == Kind.NUMERIC && !result.isConstant()) {
            ofExpressions.put(result.expression(), isMoney(result.expression()) ? Set.of(Trait.MONEY) : Set.of());
        }
    }

    /** A query reads a value from a column, as from that of a subquery. */
    public void passed(Value value, Column column) {
        inherit(column.reference(), value);
    }

    private void inherit(Expression result, Value value) {
        Kind kind = value.type().scalar().kind();
        if (kind == Kind.NUMERIC || kind.isFloat() || kind == Kind.JSON) {
            add(result, traits(value.expression()));
        }
    }

    /** A value becomes text, or a part of a text. */
    void printed(Value value) {
        Kind kind = value.type().scalar().kind();
        if (value.isConstant()) {
            return;
        } else if (kind == Kind.NUMERIC) {
            written(value, Difference.FREE_SCALE_AS_TEXT, Difference.ONE_SCALE_AS_TEXT);
        } else if (kind.isFloat()) {
            noteIf(has(value, Trait.INEXACT), Difference.FLOAT_AS_TEXT);
        } else if (kind == Kind.JSON) {
            noteIf(has(value, Trait.JSON_OF_ROWS), Difference.JSON_LINE_BREAKS);
        }
    }

    /** A value becomes JSON, or a part of a document. */
    public void inJson(Value value) {
        if (!value.isConstant() && value.type().scalar().kind() == Kind.NUMERIC) {
            written(value, Difference.FREE_SCALE_IN_JSON, Difference.ONE_SCALE_IN_JSON);
        }
    }

    private void written(Value numeric, Difference withoutScale, Difference withSeveralScales) {
        Type scalar = numeric.type().scalar();
        if (scalar.precision() == Type.MAX_DIGITS && scalar.scale() >= Type.FREE_SCALE) {
            note(withoutScale);
        } else {
            noteIf(has(numeric, Trait.RESCALED), withSeveralScales);
            noteIf(has(numeric, Trait.MONEY), Difference.MONEY);
        }
    }

    /** An operator on two numerics. */
    void computed(String symbol, Value left, Value right) {
        if (symbol.equals("/")) {
            noteIf(has(left, Trait.MONEY), Difference.MONEY);
        } else if (symbol.equals("*") && left.type().scale() > 0 && right.type().scale() > 0) {
            noteIf(has(left, Trait.MONEY) || has(right, Trait.MONEY), Difference.MONEY);
        }
    }

    /** The call of a scalar function, or of one that returns rows. */
    public void called(String function, List<Value> arguments) {
        if (CUTTING.contains(function) && !arguments.isEmpty()) {
            noteIf(has(arguments.get(0), Trait.MULTIPLIED_QUOTIENT), Difference.ROUNDED_QUOTIENT);
        } else if (EXTRACTING.contains(function)
                && arguments.size() > 1
                && arguments.get(1).value() instanceof String pattern) {
            noteIf(Alternatives.mayOverlap(pattern), Difference.ALTERNATIVES);
        } else if (function.equals("xpath")
                && !arguments.isEmpty()
                && arguments.get(0).value() instanceof String path) {
            String step = path.substring(path.lastIndexOf('/') + 1);
            noteIf(!step.startsWith("@") && !step.endsWith(")"), Difference.XML_ATTRIBUTES);
        }
    }

    /** The call of an aggregate or window function. */
    public void aggregated(String function, List<Value> arguments, Value result) {
        if (arguments.isEmpty()) {
            return;
        }
        Value value = arguments.get(0);
        if (KEEPING_TRAITS.contains(function)) {
            inherit(result.expression(), value);
        }
        if (FLOAT_SUMS.contains(function) && value.kind().isFloat()) {
            add(result.expression(), Set.of(Trait.INEXACT));
        } else if (FLOAT_SUMS.contains(function) && !function.equals("sum") && !function.equals("avg")) {
            noteIf(value.type().equals(Type.NUMERIC), Difference.LARGE_VARIANCE);
        } else if (function.equals("json_agg") && (value.kind() == Kind.JSON || value.kind() == Kind.ARRAY)) {
            add(result.expression(), Set.of(Trait.JSON_OF_ROWS)); // a row arrives as json
        }
    }

    private boolean has(Value value, Trait trait) {
        return traits(value.expression()).contains(trait);
    }

    private void add(Expression value, Set<Trait> further) {
        Set<Trait> all = traits(value);
        if (all.addAll(further)) {
            if (value instanceof InputReference column) {
                ofColumns.put(column.index(), all);
            } else {
                ofExpressions.put(value, all);
            }
        }
    }

    /** It looks neither into conditions, nor below a function that rounds. */
    private Set<Trait> traits(Expression value) {
        Set<Trait> all = EnumSet.noneOf(Trait.class);
        Set<Trait> known =
                value instanceof InputReference column ? ofColumns.get(column.index()) : ofExpressions.get(value);
        String kernel = kernelOf(value);
        if (known != null) {
            all.addAll(known);
        } else if (value instanceof InputReference && isMoney(value)) {
            all.add(Trait.MONEY);
        } else if (!FIXING_SCALE.contains(kernel) && !value.type().is(LogicalTypeRoot.BOOLEAN)) {
            children(value).forEach(part -> all.addAll(traits(part)));
            if (TRANSCENDENTAL.contains(kernel)) {
                all.add(Trait.INEXACT);
            } else if (kernel.equals("numericDivide")) {
                all.add(Trait.QUOTIENT);
            } else if (all.contains(Trait.QUOTIENT)
                    && (operator(value).equals("*") || kernel.equals("numericMultiply"))) {
                all.add(Trait.MULTIPLIED_QUOTIENT);
            }
        }
        return all;
    }

    private static boolean isMoney(Expression value) {
        return value.type() instanceof DecimalType decimal
                && decimal.getPrecision() == MONEY.precision()
                && decimal.getScale() == MONEY.scale();
    }

    /** Empty unless it calls one. */
    private static String kernelOf(Expression value) {
        return value instanceof Call call
                ? Kernel.of(call.function())
                        .map(kernel -> kernel.method().getName())
                        .orElse("")
                : "";
    }
}
