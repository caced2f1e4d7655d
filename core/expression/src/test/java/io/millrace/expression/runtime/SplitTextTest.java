package io.millrace.expression.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.flink.table.runtime.functions.SqlFunctionUtils;
import org.junit.jupiter.api.Test;

class SplitTextTest {
    @Test
    void givesThePartsThatFlinkGivesInAnyOrder() {
        Random random = new Random(4);
        SplitText parts = new SplitText((byte) '/');
        Slice text = new Slice();
        Slice result = new Slice();
        for (int i = 0; i < 20_000; i++) {
            StringBuilder written = new StringBuilder();
            for (int length = random.nextInt(60); length > 0; length--) {
                written.append("/.0aä/".charAt(random.nextInt(6)));
            }
            byte[] bytes = ("/" + written + "//").getBytes(StandardCharsets.UTF_8);
            parts.of(text.set(bytes, 1, bytes.length - random.nextInt(3)));
            for (int calls = 0; calls < 4; calls++) {
                int index = random.nextInt(12) - 1;
                Slice part = parts.part(index, result);
                assertThat(part == null ? null : part.toString())
                        .as("%s part %d", text, index)
                        .isEqualTo(SqlFunctionUtils.splitIndex(text.toString(), "/", index));
            }
        }
    }
}
