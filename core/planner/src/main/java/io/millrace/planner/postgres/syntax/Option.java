package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Token;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** {@code 'key' = 'value'}, as in a {@code WITH} clause, a hint or a {@code SET}. */
public record Option(Token key, Token value) {
    /** All that look like one among some tokens, which need not be well-formed. */
    public static List<Option> in(List<Token> tokens) {
        return IntStream.range(2, tokens.size())
                .filter(at -> tokens.get(at - 2).isString()
                        && tokens.get(at - 1).is("=")
                        && tokens.get(at).isString())
                .mapToObj(at -> new Option(tokens.get(at - 2), tokens.get(at)))
                .toList();
    }

    /** Reads a {@code WITH} clause; none unless one is next. */
    public static List<Option> parse(Tokens in) {
        Set<String> keys = new HashSet<>();
        return !in.is("with", "(") || !in.accept("with")
                ? List.of()
                : in.inParentheses(() -> in.list(() -> {
                    Token key = in.peek();
                    if (!keys.add(in.string())) {
                        throw key.at().error("Option '" + key.value() + "' is given twice", null);
                    }
                    in.expect("=");
                    var unused = in.string();
                    return new Option(key, in.peek(-1));
                }));
    }

    /** The values by their keys, in the same order. */
    public static Map<String, String> toMap(List<Option> options) {
        Map<String, String> values = new LinkedHashMap<>();
        options.forEach(option -> values.put(option.key.value(), option.value.value()));
        return values;
    }
}
