package io.millrace.expression.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.postgres.JsonKernels;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericArrayData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the functions on bytes with their kernels, on canonical texts and on those that differ from one by a byte. */
class JsonSlicesTest {
    private static final List<String> KEYS = List.of("", "a", "b", "ab", "ä", "a long key with spaces", "\\n");
    private static final List<String> SCALARS = List.of(
            "null",
            "true",
            "false",
            "0",
            "-0",
            "-0.10",
            "10.0",
            "-10",
            "1e2",
            "\"\"",
            "\"a\\\\\\\"\"",
            "\"\\u001f\\/\"",
            "\"é€😀 and more than a word\"");
    private static final byte[] DAMAGE = "\"\\{}[],: -.01ab/eu\n\0é".getBytes(StandardCharsets.UTF_8);

    private final Random random = new Random(79);

    private String pick(List<String> texts) {
        return texts.get(random.nextInt(texts.size()));
    }

    private String json(int depth) {
        int kind = depth == 0 ? 0 : random.nextInt(4);
        if (kind == 0) {
            return pick(SCALARS);
        }
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(i -> (kind == 1 ? "" : '"' + pick(KEYS) + "\": ") + json(depth - 1))
                .collect(Collectors.joining(", ", kind == 1 ? "[" : "{", kind == 1 ? "]" : "}"));
    }

    /** It lies between bytes that would continue it. */
    private Slice sample() {
        String json = random.nextInt(4) == 0 ? json(2) : JsonKernels.canonicalJson(json(3));
        byte[] bytes = ("[" + json + pick(List.of("0", "\"", "}"))).getBytes(StandardCharsets.UTF_8);
        if (random.nextBoolean()) {
            bytes[random.nextInt(bytes.length)] = DAMAGE[random.nextInt(DAMAGE.length)];
        }
        return new Slice().set(bytes, 1, bytes.length - (random.nextInt(10) == 0 ? 2 : 1));
    }

    private static @Nullable Object outcome(Supplier<@Nullable Object> call) {
        try {
            Object result = call.get();
            return result instanceof String text ? Slice.of(text) : result;
        } catch (IllegalArgumentException | ArithmeticException e) {
            return e.getMessage();
        }
    }

    private static void assertSame(String json, Supplier<@Nullable Object> onBytes, Supplier<@Nullable Object> kernel) {
        assertThat(outcome(onBytes)).as("%s", json).isEqualTo(outcome(kernel));
    }

    @Test
    void resultsAndErrorsAreThoseOfTheKernels() {
        Slice result = new Slice();
        int canonical = 0;
        for (int i = 0; i < 20_000; i++) {
            Slice json = sample();
            String text = json.toString();
            String key = pick(KEYS);
            boolean isBinary = random.nextBoolean();
            boolean asText = random.nextBoolean();
            canonical += CanonicalJson.matches(json) ? 1 : 0;
            assertSame(text, () -> JsonSlices.canonical(json, result), () -> JsonKernels.canonicalJson(text));
            assertSame(text, () -> JsonSlices.quote(json, result), () -> JsonKernels.toJson(text, "text", ""));
            assertSame(
                    text,
                    () -> JsonSlices.member(json, Slice.of(key), isBinary, asText, result),
                    () -> JsonKernels.jsonMember(text, key, isBinary, asText));
            assertSame(
                    text,
                    () -> JsonSlices.array(new GenericArrayData(new Object[] {json.toBinaryString(), null}), result),
                    () -> JsonKernels.jsonArrayOf(Arrays.asList(text, null), "jsonb", ""));
        }
        assertThat(canonical).isBetween(5_000, 15_000);
    }
}
