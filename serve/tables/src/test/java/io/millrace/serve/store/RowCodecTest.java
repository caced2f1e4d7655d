package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.type.TypeText;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RowCodecTest {
    private final RowCodec codec = new RowCodec(new RowLayout(
            List.of("a", "b", "c", "d", "e", "f", "g", "$h"),
            Stream.of("INT", "DECIMAL(4, 2)", "DECIMAL(38, 1)", "STRING", "DOUBLE", "TIMESTAMP(3)", "BOOLEAN", "BIGINT")
                    .map(TypeText::parse)
                    .map(ValueType::of)
                    .toList(),
            7,
            List.of(0, 7)));

    @Test
    void theShortcutForPlainRowsAgreesWithTheGeneralParser() throws IOException {
        List<String> rows = List.of(
                "{\"a\":-10,\"b\":0.05,\"c\":-12345678901234567.8,\"d\":\"é,水}\",\"e\":1.0E-7,\"f\":\"2024-05-01T09:00:00.25\",\"g\":true,\"$h\":0}",
                "{\"$h\":999999999999999999,\"a\":2147483647,\"b\":-10.00,\"c\":0.0,\"d\":\"\",\"e\":\"NaN\",\"f\":null,\"g\":false}");
        byte[] alphabet = "0019-.,:}\"\\ e\né🚰".getBytes(UTF_8);
        Random random = new Random(28);
        int plain = 0;
        for (int i = 0; i < 40_000; i++) {
            byte[] row = rows.get(i % 2).getBytes(UTF_8);
            int at = random.nextInt(row.length);
            int removed = random.nextInt(2);
            int added = random.nextInt(2);
            byte[] json = new byte[row.length - removed + added];
            System.arraycopy(row, 0, json, 0, at);
            System.arraycopy(row, at + removed, json, at + added, row.length - at - removed);
            if (added > 0) {
                json[at] = alphabet[random.nextInt(alphabet.length)];
            }
            DecodedRow shortcut = codec.decodePlain(json);
            if (shortcut != null) {
                plain++;
                DecodedRow general = codec.decodeAny(json, same -> same);
                assertThat(general.isVerbatim()).as(new String(json, UTF_8)).isFalse();
                assertThat(Arrays.deepEquals(shortcut.cells(), general.cells())).isTrue();
                assertThat(shortcut.json()).isEqualTo(general.json());
            }
        }
        assertThat(plain).isBetween(10_000, 20_000);
    }
}
