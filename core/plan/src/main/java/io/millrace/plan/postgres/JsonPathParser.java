package io.millrace.plan.postgres;

import io.millrace.plan.postgres.JsonPath.Condition;
import io.millrace.plan.postgres.JsonPath.Items;
import io.millrace.plan.postgres.JsonPath.Step;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Reads an SQL/JSON path. It lacks {@code datetime}, {@code keyvalue}, and levels after {@code .**}. */
final class JsonPathParser {
    private static final int MAX_TOKENS = 500;
    private static final Pattern TOKEN = Pattern.compile(
            "\\$?\"(?:[^\"\\\\]|\\\\.)*+\"|\\d+(?:\\.\\d+)?(?:[eE][+-]?\\d+)?|\\$?[\\p{L}_][\\p{L}\\w]*|[=!<>]=|<>|&&|\\|\\||\\*\\*|\\S");

    private final String text;
    private final Deque<String> tokens = new ArrayDeque<>();
    private final boolean isLax;
    private int filters;
    private int subscripts;

    private JsonPathParser(String text) {
        this.text = text;
        TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
        require(tokens.size() <= MAX_TOKENS);
        this.isLax = accept("lax") || !accept("strict");
    }

    static JsonPath parse(String text) {
        JsonPathParser parser = new JsonPathParser(text);
        Items root = parser.disjunction();
        parser.require(parser.tokens.isEmpty());
        return new JsonPath(root, parser.isLax);
    }

    private IllegalArgumentException invalid() {
        return new IllegalArgumentException(
                "the JSON path '" + TextKernels.left(text, 200) + "' is not valid, or not supported");
    }

    private void require(boolean condition) {
        if (!condition) {
            throw invalid();
        }
    }

    private boolean is(String... any) {
        return !tokens.isEmpty() && List.of(any).contains(tokens.element());
    }

    private boolean accept(String token) {
        return is(token) && tokens.remove(token);
    }

    private String take() {
        require(!tokens.isEmpty());
        return tokens.remove();
    }

    private String name(String token) {
        require(token.matches("(?s)[\\p{L}_\"].*"));
        return token.startsWith("\"") ? JsonValue.parse(token).string() : token;
    }

    private Condition condition(Items items) {
        require(items instanceof Condition);
        return (Condition) items;
    }

    private Items inParentheses() {
        require(accept("("));
        Items inner = disjunction();
        require(accept(")"));
        return inner;
    }

    private Items disjunction() {
        Items left = conjunction();
        return accept("||") ? JsonPath.connected(condition(left), true, condition(disjunction())) : left;
    }

    private Items conjunction() {
        Items left = predicate();
        return accept("&&") ? JsonPath.connected(condition(left), false, condition(conjunction())) : left;
    }

    private Items predicate() {
        if (accept("!")) {
            Condition operand = condition(predicate());
            return (Condition) context -> Optional.ofNullable(operand.test(context))
                    .map(holds -> !holds)
                    .orElse(null);
        } else if (accept("exists")) {
            return JsonPath.exists(inParentheses());
        }
        Items left = sum();
        if (is("==", "!=", "<>", "<", "<=", ">", ">=")) {
            String symbol = take().replace("!=", "<>");
            return JsonPath.anyPair(left, sum(), (one, other) -> JsonPath.compare(one, symbol, other));
        } else if (accept("starts")) {
            require(accept("with"));
            return ofStrings(left, primary(), String::startsWith);
        } else if (accept("like_regex")) {
            Items pattern = primary();
            String flags = accept("flag") ? name(take()) : "";
            require(flags.matches("i?"));
            return ofStrings(left, pattern, (value, regex) -> PatternKernels.regexpLike(value, regex, flags));
        } else if (accept("is")) {
            require(accept("unknown"));
            Condition operand = condition(left);
            return (Condition) context -> operand.test(context) == null;
        }
        return left;
    }

    private static Condition ofStrings(Items left, Items right, BiPredicate<String, String> test) {
        return JsonPath.anyPair(
                left,
                right,
                (one, other) -> one.is("string") && other.is("string")
                        ? Optional.of(test.test(one.string(), other.string()))
                        : Optional.empty());
    }

    private Items sum() {
        Items value = product();
        while (is("+", "-")) {
            value = JsonPath.arithmetic(value, take(), product());
        }
        return value;
    }

    private Items product() {
        Items value = path();
        while (is("*", "/", "%")) {
            value = JsonPath.arithmetic(value, take(), path());
        }
        return value;
    }

    private static Items then(Items items, Step step) {
        return (context, out) -> items.find(context, item -> step.apply(context, item, out));
    }

    private Items path() {
        if (is("+", "-")) {
            Step sign = JsonPath.numeric(take().equals("-") ? BigDecimal::negate : UnaryOperator.identity());
            return then(path(), sign);
        }
        Items items = primary();
        boolean mayBeMissing = isLax;
        while (is(".", "[", "?")) {
            String symbol = take();
            mayBeMissing |= is("**");
            items = then(
                    items,
                    symbol.equals(".")
                            ? accessor(mayBeMissing)
                            : symbol.equals("[") ? subscript(mayBeMissing) : filter());
        }
        return items;
    }

    private Items primary() {
        if (is("(")) {
            return inParentheses();
        }
        String token = take();
        if (token.equals("$")) {
            return (context, out) -> out.accept(context.document());
        } else if (token.equals("@") && filters > 0) {
            return (context, out) -> out.accept(context.current());
        } else if (token.equals("last") && subscripts > 0) {
            return (context, out) -> out.accept(JsonValue.parse(String.valueOf(context.last())));
        } else if (token.startsWith("$")) {
            String variable = name(token.substring(1));
            return (context, out) ->
                    out.accept(Optional.ofNullable(context.variables().member(variable))
                            .orElseThrow(() -> new IllegalArgumentException(
                                    "the JSON path's variable '" + variable + "' has no value")));
        }
        require(token.matches("(?s)true|false|null|[\\d\"].*"));
        JsonValue constant = JsonValue.parse(token);
        return (context, out) -> out.accept(constant);
    }

    private Step filter() {
        filters++;
        Condition condition = condition(inParentheses());
        filters--;
        return JsonPath.filter(condition);
    }

    private Step subscript(boolean mayBeMissing) {
        List<List<Items>> ranges = new ArrayList<>();
        subscripts++;
        for (boolean hasMore = !accept("*"); hasMore; hasMore = accept(",")) {
            Items from = sum();
            ranges.add(List.of(from, accept("to") ? sum() : from));
        }
        subscripts--;
        require(accept("]"));
        return JsonPath.elements(ranges, mayBeMissing);
    }

    private Step accessor(boolean mayBeMissing) {
        if (is("*", "**")) {
            return take().equals("*") ? JsonPath.member(null, mayBeMissing) : JsonPath::descendants;
        }
        String name = name(take());
        if (!accept("(")) {
            return JsonPath.member(name, mayBeMissing);
        }
        require(accept(")"));
        return switch (name) {
            case "type" -> (context, item, out) -> out.accept(JsonValue.parse(JsonValue.quote(item.type())));
            case "size" ->
                (context, item, out) -> {
                    JsonPath.require(mayBeMissing || item.is("array"), "it is not an array");
                    if (context.isLax() || item.is("array")) {
                        out.accept(JsonValue.parse(String.valueOf(
                                item.is("array") ? item.children().size() : 1)));
                    }
                };
            case "abs" -> JsonPath.numeric(BigDecimal::abs);
            case "floor" -> JsonPath.numeric(NumberKernels::numericFloor);
            case "ceiling" -> JsonPath.numeric(NumberKernels::numericCeil);
            case "double" ->
                JsonPath.unwrapping((context, item, out) -> out.accept(item.is("number") ? item : parsedNumber(item)));
            default -> throw invalid();
        };
    }

    private static JsonValue parsedNumber(JsonValue item) {
        JsonPath.require(
                item.is("string") && item.string().strip().matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d\\d?)?"),
                "it is not a number");
        return JsonValue.parse(new BigDecimal(item.string().strip(), new MathContext(15))
                .stripTrailingZeros()
                .toPlainString());
    }
}
