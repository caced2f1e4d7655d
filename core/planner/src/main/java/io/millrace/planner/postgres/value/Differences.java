package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.postgres.Kernel;
import io.millrace.planner.postgres.syntax.Span;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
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

    private Map<Difference, Span> found = new EnumMap<>(Difference.class);
    private final Deque<Span> open = new ArrayDeque<>();
    private Span last = new Span(0, 0);

    /** Expressions whose text has one scale here, and one for each row in PostgreSQL. */
    private Set<Expression> rescaled = new HashSet<>();

    private Set<Expression> floatSums = new HashSet<>();
    private Set<Expression> jsonOfRows = new HashSet<>();

    /** In the body of a function, the outermost call. */
    private @Nullable Span call;

    /** For the body of a function, whose differences are those of its call. */
    public void reportTo(Differences caller, Span place) {
        call = caller.call == null ? place : caller.call;
        found = caller.found;
        rescaled = caller.rescaled;
        floatSums = caller.floatSums;
        jsonOfRows = caller.jsonOfRows;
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
            rescaled.add(converted.expression());
        }
    }

    /** A value becomes text, or a part of a text. */
    void printed(Value value) {
        Type scalar = value.type().scalar();
        if (value.isConstant()) {
            return;
        } else if (scalar.kind() == Kind.NUMERIC) {
            boolean isFree = scalar.precision() == Type.MAX_DIGITS && scalar.scale() >= Type.FREE_SCALE;
            noteIf(isFree, Difference.FREE_SCALE_AS_TEXT);
            noteIf(!isFree && hasPart(value.expression(), rescaled::contains), Difference.ONE_SCALE_AS_TEXT);
            noteIf(scalar.equals(MONEY), Difference.MONEY);
        } else if (scalar.kind().isFloat()) {
            noteIf(
                    hasPart(
                            value.expression(),
                            part -> floatSums.contains(part) || TRANSCENDENTAL.contains(kernelOf(part))),
                    Difference.FLOAT_AS_TEXT);
        } else if (scalar.kind() == Kind.JSON) {
            noteIf(hasPart(value.expression(), jsonOfRows::contains), Difference.JSON_LINE_BREAKS);
        }
    }

    void divided(Value dividend) {
        noteIf(dividend.type().equals(MONEY), Difference.MONEY);
    }

    /** The call of a scalar function, or of one that returns rows. */
    public void called(String function, List<Value> arguments) {
        if (CUTTING.contains(function) && !arguments.isEmpty()) {
            noteIf(
                    hasPart(arguments.get(0).expression(), Differences::multipliesQuotient),
                    Difference.ROUNDED_QUOTIENT);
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

    /** The call of an aggregate function. */
    public void aggregated(String function, List<Value> arguments, Value result) {
        if (arguments.isEmpty()) {
            return;
        }
        Value value = arguments.get(0);
        if (FLOAT_SUMS.contains(function) && value.kind().isFloat()) {
            floatSums.add(result.expression());
        } else if (FLOAT_SUMS.contains(function) && !function.equals("sum") && !function.equals("avg")) {
            noteIf(value.type().equals(Type.NUMERIC), Difference.LARGE_VARIANCE);
        } else if (function.equals("json_agg") && (value.kind() == Kind.JSON || value.kind() == Kind.ARRAY)) {
            jsonOfRows.add(result.expression()); // a row arrives as json
        }
    }

    private static boolean multipliesQuotient(Expression value) {
        return (operator(value).equals("*") || kernelOf(value).equals("numericMultiply"))
                && hasPart(value, part -> kernelOf(part).equals("numericDivide"));
    }

    /** It looks neither into conditions, nor below a function that rounds. */
    private static boolean hasPart(Expression value, Predicate<Expression> test) {
        return test.test(value)
                || (!FIXING_SCALE.contains(kernelOf(value))
                        && Type.of(value.type()).kind() != Kind.BOOL
                        && children(value).stream().anyMatch(part -> hasPart(part, test)));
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
