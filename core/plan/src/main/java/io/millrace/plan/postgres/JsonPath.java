package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A compiled SQL/JSON path, and the steps that {@link JsonPathParser} builds it from. In lax mode, arrays are unwrapped, and what is missing is no error. */
record JsonPath(Items root, boolean isLax) {
    private static final int MAX_CACHED = 256;
    private static final Map<String, JsonPath> CACHE = new ConcurrentHashMap<>();

    /** @param last the last index of the array whose subscript is being evaluated */
    record Context(JsonValue document, JsonValue current, JsonValue variables, int last, boolean isLax) {}

    interface Items {
        void find(Context context, Consumer<JsonValue> out);
    }

    interface Step {
        void apply(Context context, JsonValue item, Consumer<JsonValue> out);
    }

    /** As a value, the unknown is JSON's null. */
    interface Condition extends Items {
        @Nullable
        Boolean test(Context context);

        @Override
        default void find(Context context, Consumer<JsonValue> out) {
            out.accept(JsonValue.parse(String.valueOf(test(context))));
        }
    }

    /** The document does not fit the path. Within a condition, that makes it unknown. */
    static final class MismatchException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        MismatchException(String reason) {
            super("the JSON path does not fit the value: " + reason);
        }
    }

    static JsonPath of(String text) {
        if (CACHE.size() > MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(text, JsonPathParser::parse);
    }

    /** Returns whether it ended without an error. */
    boolean search(String json, String variables, boolean isSilent, Consumer<JsonValue> out) {
        JsonValue document = JsonValue.parse(json);
        try {
            root.find(new Context(document, document, JsonValue.parse(variables), -1, isLax), out);
            return true;
        } catch (MismatchException e) {
            if (!isSilent) {
                throw e;
            }
            return false;
        }
    }

    @Nullable
    Boolean exists(String json, String variables, boolean isSilent) {
        Boolean found = exists(root)
                .test(new Context(JsonValue.parse(json), JsonValue.parse(json), JsonValue.parse(variables), -1, isLax));
        if (found == null) {
            var unused = search(json, variables, isSilent, item -> {}); // throws the error
        }
        return found;
    }

    static Condition exists(Items items) {
        return context -> {
            List<JsonValue> found = new ArrayList<>();
            try {
                items.find(context, found::add);
                return !found.isEmpty();
            } catch (MismatchException e) {
                return (context.isLax && !found.isEmpty()) ? Boolean.valueOf(true) : null;
            }
        };
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new MismatchException(otherwise);
        }
    }

    private static List<JsonValue> unwrapped(Context context, JsonValue item) {
        return context.isLax && item.is("array") ? item.children() : List.of(item);
    }

    static Step unwrapping(Step step) {
        return (context, item, out) -> unwrapped(context, item).forEach(each -> step.apply(context, each, out));
    }

    private static List<JsonValue> operands(Items items, Context context) {
        List<JsonValue> all = new ArrayList<>();
        items.find(context, item -> all.addAll(unwrapped(context, item)));
        return all;
    }

    /**
     * @param key null for all members
     * @param mayBeMissing true in lax mode and after {@code .**}
     */
    static Step member(@Nullable String key, boolean mayBeMissing) {
        return unwrapping((context, item, out) -> {
            require(
                    mayBeMissing || (item.is("object") && (key == null || item.member(key) != null)),
                    "there is no member " + Objects.toString(key, "*"));
            (key == null ? item.members().values().stream() : Stream.ofNullable(item.member(key))).forEach(out);
        });
    }

    static void descendants(Context context, JsonValue item, Consumer<JsonValue> out) {
        out.accept(item);
        (item.is("object") ? item.members().values() : item.children())
                .forEach(child -> descendants(context, child, out));
    }

    /** @param ranges the first and last index of each; none for all elements */
    static Step elements(List<List<Items>> ranges, boolean mayBeMissing) {
        return (context, item, out) -> {
            require(mayBeMissing || item.is("array"), "it is not an array");
            List<JsonValue> all = item.is("array") ? item.children() : context.isLax ? List.of(item) : List.of();
            Context inner =
                    new Context(context.document, context.current, context.variables, all.size() - 1, context.isLax);
            if (ranges.isEmpty()) {
                all.forEach(out);
            }
            for (List<Items> range : ranges) {
                long from = number(range.get(0), inner).longValue();
                long to = number(range.get(1), inner).longValue();
                require(mayBeMissing || (from >= 0 && from <= to && to < all.size()), "a subscript is out of bounds");
                LongStream.rangeClosed(Math.max(0, from), Math.min(to, inner.last))
                        .forEach(i -> out.accept(all.get((int) i)));
            }
        };
    }

    static Step filter(Condition condition) {
        return unwrapping((context, item, out) -> {
            if (Boolean.TRUE.equals(condition.test(
                    new Context(context.document, item, context.variables, context.last, context.isLax)))) {
                out.accept(item);
            }
        });
    }

    static Step numeric(UnaryOperator<BigDecimal> function) {
        return unwrapping((context, item, out) -> {
            require(item.is("number"), "it is not a number");
            out.accept(JsonValue.parse(function.apply(item.number()).toPlainString()));
        });
    }

    private static BigDecimal number(Items items, Context context) {
        List<JsonValue> found = operands(items, context);
        require(found.size() == 1 && found.get(0).is("number"), "an operand is not a single number");
        return found.get(0).number();
    }

    static Items arithmetic(Items left, String symbol, Items right) {
        return (context, out) -> {
            BigDecimal first = number(left, context);
            BigDecimal second = number(right, context);
            require(!"/%".contains(symbol) || second.signum() != 0, "division by zero");
            BigDecimal result = switch (symbol) {
                case "+" -> first.add(second);
                case "-" -> first.subtract(second);
                case "*" -> first.multiply(second);
                case "%" -> first.remainder(second);
                default -> first.divide(second, MathContext.DECIMAL64);
            };
            out.accept(JsonValue.parse(result.toPlainString()));
        };
    }

    /** Holds if it does for any pair of items. In strict mode, all pairs must be comparable. */
    static Condition anyPair(Items left, Items right, BiFunction<JsonValue, JsonValue, Optional<Boolean>> test) {
        return context -> {
            try {
                List<JsonValue> others = operands(right, context);
                Set<Optional<Boolean>> results = operands(left, context).stream()
                        .flatMap(one -> others.stream().map(other -> test.apply(one, other)))
                        .collect(Collectors.toSet());
                Boolean holds = results.contains(Optional.of(true));
                return (results.contains(Optional.<Boolean>empty()) && !(holds && context.isLax)) ? null : holds;
            } catch (MismatchException e) {
                return null;
            }
        };
    }

    /** @param symbol with {@code <>} for inequality */
    static Optional<Boolean> compare(JsonValue left, String symbol, JsonValue right) {
        if (!left.is(right.type()) || left.isContainer()) {
            return left.is("null") || right.is("null") ? Optional.of(symbol.equals("<>")) : Optional.empty();
        }
        int order = left.is("number")
                ? left.number().compareTo(right.number())
                : left.is("string")
                        ? ArrayKernels.arrayCompare(List.of(left.string()), List.of(right.string()))
                        : left.written().compareTo(right.written());
        return Optional.of(symbol.indexOf(order < 0 ? '<' : order > 0 ? '>' : '=') >= 0);
    }

    /** @param decisive true for OR, and false for AND */
    static Condition connected(Condition left, boolean decisive, Condition right) {
        return context -> {
            Boolean first = left.test(context);
            if (first != null && first == decisive) {
                return first;
            }
            Boolean second = right.test(context);
            return (second != null && second != decisive) ? first : second;
        };
    }
}
