package io.millrace.bench.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowDigestTest {
    private static RowDigest of(List<?>... rows) {
        RowDigest digest = RowDigest.EMPTY;
        for (List<?> row : rows) {
            digest = digest.with(row);
        }
        return digest;
    }

    @Test
    void orderAndTrailingZerosDoNotCount() {
        assertThat(of(List.of(new BigDecimal("10.50")), List.of("b")))
                .isEqualTo(of(List.of("b"), List.of(new BigDecimal("10.5"))));
    }

    @Test
    void valuesNullsAndDuplicatesDo() {
        assertThat(List.of(
                        of(List.of("a", "1"), List.of("b", "2")),
                        of(List.of("a", "2"), List.of("b", "1")),
                        of(List.of("a", "1"), List.of("a", "1")),
                        of(List.of("b", "2"), List.of("b", "2")),
                        of(List.of("a", "null")),
                        of(List.of("an", "ull")),
                        of(Arrays.asList("a", null))))
                .doesNotHaveDuplicates();
    }
}
