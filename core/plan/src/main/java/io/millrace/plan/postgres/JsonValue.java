package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A value within a JSON text. It keeps its place there, since the type {@code json} returns its parts as they were written.
 *
 * @param keys of an object, as many as it has children; a key can repeat
 */
record JsonValue(String source, int start, int end, List<String> keys, List<JsonValue> children) {
    private static final int MAX_DEPTH = 500;
    private static final int MAX_EXPONENT = 20_000;
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d{1,9})?");

    static JsonValue parse(String text) {
        Reader reader = new Reader(text);
        JsonValue value = reader.value(0);
        reader.require(reader.peek() == 0 && reader.at == text.length());
        return value;
    }

    String type() {
        return switch (source.charAt(start)) {
            case '{' -> "object";
            case '[' -> "array";
            case '"' -> "string";
            case 't', 'f' -> "boolean";
            case 'n' -> "null";
            default -> "number";
        };
    }

    boolean is(String type) {
        return type().equals(type);
    }

    boolean isContainer() {
        return is("array") || is("object");
    }

    String written() {
        return source.substring(start, end);
    }

    /** The characters of a string. */
    String string() {
        return unquote(source, start, end);
    }

    BigDecimal number() {
        BigDecimal number = new BigDecimal(written());
        NumberKernels.require(Math.abs(number.scale()) < MAX_EXPONENT, "value overflows numeric format");
        return number;
    }

    /** The last of a key's values counts. */
    @Nullable
    JsonValue member(String key) {
        int index = keys.lastIndexOf(key);
        return index < 0 ? null : children.get(index);
    }

    /** The members of an object as {@code jsonb} keeps them. */
    Map<String, JsonValue> members() {
        Map<String, JsonValue> members = new TreeMap<>(JsonKernels.KEY_ORDER);
        for (int i = 0; i < keys.size(); i++) {
            members.put(keys.get(i), children.get(i));
        }
        return members;
    }

    /** The text of the value as {@code jsonb}. */
    String canonical() {
        return switch (type()) {
            case "object" -> object(members());
            case "array" -> array(children);
            case "string" -> quote(string());
            case "number" -> number().toPlainString();
            default -> written();
        };
    }

    /** As {@link #canonical}, but without trailing zeros, so that equal values have the same text. */
    String normalized() {
        return switch (type()) {
            case "object" ->
                members().entrySet().stream()
                        .map(member -> quote(member.getKey()) + ": "
                                + member.getValue().normalized())
                        .collect(Collectors.joining(", ", "{", "}"));
            case "array" -> children.stream().map(JsonValue::normalized).collect(Collectors.joining(", ", "[", "]"));
            case "number" -> number().stripTrailingZeros().toPlainString();
            default -> canonical();
        };
    }

    static String object(Map<String, JsonValue> members) {
        StringJoiner text = new StringJoiner(", ", "{", "}");
        members.forEach((key, value) -> text.add(quote(key) + ": " + value.canonical()));
        return text.toString();
    }

    static String array(List<JsonValue> elements) {
        return elements.stream().map(JsonValue::canonical).collect(Collectors.joining(", ", "[", "]"));
    }

    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            int escape = "\"\\\b\f\n\r\t".indexOf(character);
            if (escape >= 0) {
                quoted.append('\\').append("\"\\bfnrt".charAt(escape));
            } else if (character < ' ') {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(character));
            } else {
                quoted.append(character);
            }
        }
        return quoted.append('"').toString();
    }

    private static String unquote(String source, int start, int end) {
        String inner = source.substring(start + 1, end - 1);
        if (inner.indexOf('\\') < 0) {
            return inner;
        }
        StringBuilder text = new StringBuilder();
        int at = 0;
        while (at < inner.length()) {
            char character = inner.charAt(at++);
            if (character != '\\') {
                text.append(character);
            } else if (inner.charAt(at) == 'u') {
                text.append((char) HexFormat.fromHexDigits(inner, at + 1, at + 5));
                at += 5;
            } else {
                text.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(inner.charAt(at++))));
            }
        }
        if (text.codePoints().anyMatch(code -> code == 0 || Character.getType(code) == Character.SURROGATE)) {
            throw ConversionKernels.invalid("json", inner);
        }
        return text.toString();
    }

    private static final class Reader {
        private final String text;
        private int at;

        Reader(String text) {
            this.text = text;
        }

        JsonValue value(int depth) {
            char first = peek();
            int start = at;
            if (first == '{' || first == '[') {
                require(depth < MAX_DEPTH);
                return container(first == '{', depth);
            } else if (first == '"') {
                string();
            } else {
                while (at < text.length() && ",]} \t\r\n".indexOf(text.charAt(at)) < 0) {
                    at++;
                }
                String word = text.substring(start, at);
                require(word.equals("true")
                        || word.equals("false")
                        || word.equals("null")
                        || NUMBER.matcher(word).matches());
            }
            return new JsonValue(text, start, at, List.of(), List.of());
        }

        private JsonValue container(boolean isObject, int depth) {
            int start = at++;
            char close = isObject ? '}' : ']';
            List<String> keys = new ArrayList<>();
            List<JsonValue> children = new ArrayList<>();
            while (peek() != close) {
                if (!children.isEmpty()) {
                    expect(',');
                }
                if (isObject) {
                    require(peek() == '"');
                    int key = at;
                    string();
                    keys.add(unquote(text, key, at));
                    expect(':');
                }
                children.add(value(depth + 1));
            }
            at++;
            return new JsonValue(text, start, at, keys, children);
        }

        private void string() {
            at++;
            for (char character = next(); character != '"'; character = next()) {
                require(character >= ' ');
                char escaped = character == '\\' ? next() : '"';
                require("\"\\/bfnrtu".indexOf(escaped) >= 0);
                for (int digit = 0; escaped == 'u' && digit < 4; digit++) {
                    require(HexFormat.isHexDigit(next()));
                }
            }
        }

        private char next() {
            require(at < text.length());
            return text.charAt(at++);
        }

        /** The next character that is not white space; 0 at the end. */
        char peek() {
            while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
                at++;
            }
            return at < text.length() ? text.charAt(at) : 0;
        }

        private void expect(char wanted) {
            require(peek() == wanted);
            at++;
        }

        void require(boolean condition) {
            if (!condition) {
                throw ConversionKernels.invalid("json", TextKernels.left(text, 100));
            }
        }
    }
}
