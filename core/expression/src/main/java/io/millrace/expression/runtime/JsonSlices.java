package io.millrace.expression.runtime;

import io.millrace.plan.postgres.JsonKernels;
import java.util.Arrays;
import org.apache.flink.table.data.ArrayData;
import org.jspecify.annotations.Nullable;

/** Some of the {@link JsonKernels} on bytes. Each calls its kernel for input that is not {@linkplain CanonicalJson canonical}. */
public final class JsonSlices {
    public static final Slice NULL = Slice.of("null");

    private static final Slice QUOTE = Slice.of("\"");
    private static final Slice COMMA = Slice.of(", ");
    private static final Slice OPEN = Slice.of("[");
    private static final Slice CLOSE = Slice.of("]");

    private JsonSlices() {}

    public static Slice canonical(Slice json, Slice result) {
        return CanonicalJson.matches(json)
                ? result.set(json, json.start(), json.end())
                : result.set(JsonKernels.canonicalJson(json.toString()));
    }

    public static Slice quote(Slice text, Slice result) {
        return CanonicalJson.unescaped(text.bytes(), text.start(), text.end()) == text.end()
                ? result.setBuffer(0).append(QUOTE).append(text).append(QUOTE)
                : result.set(JsonKernels.toJson(text.toString(), "text", ""));
    }

    /** {@link JsonKernels#jsonArrayOf} for elements of type {@code jsonb}. */
    public static Slice array(ArrayData elements, Slice result) {
        Slice element = new Slice();
        result.setBuffer(0).append(OPEN);
        for (int i = 0; i < elements.size(); i++) {
            result.append(i == 0 ? Slice.EMPTY : COMMA)
                    .append(elements.isNullAt(i) ? NULL : canonical(element.set(elements.getString(i)), element));
        }
        return result.append(CLOSE);
    }

    public static @Nullable Slice member(Slice json, Slice key, boolean isBinary, boolean asText, Slice result) {
        byte[] text = json.bytes();
        int end = json.end();
        if (!CanonicalJson.matches(json) || text[json.start()] != '{') {
            return parsedMember(json, key, isBinary, asText, result);
        }
        int at = json.start() + 1;
        while (at < end - 1) {
            int keyEnd = CanonicalJson.unescaped(text, at + 1, end);
            int value = keyEnd + "\": ".length();
            int valueEnd = CanonicalJson.value(text, value, end, 0);
            if (!Arrays.equals(text, at + 1, keyEnd, key.bytes(), key.start(), key.end())) {
                at = valueEnd + COMMA.length();
            } else if (!asText || text[value] != '"') {
                return asText && text[value] == 'n' ? null : result.set(json, value, valueEnd);
            } else {
                return CanonicalJson.unescaped(text, value + 1, end) == valueEnd - 1
                        ? result.set(json, value + 1, valueEnd - 1)
                        : parsedMember(json, key, isBinary, asText, result);
            }
        }
        return null;
    }

    private static @Nullable Slice parsedMember(Slice json, Slice key, boolean isBinary, boolean asText, Slice result) {
        String member = JsonKernels.jsonMember(json.toString(), key.toString(), isBinary, asText);
        return member == null ? null : result.set(member);
    }
}
