package io.millrace.connect.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.ByteSearch;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DigitsTest {
    @Test
    void countsTheDigitsBeforeAnyOtherByte() {
        for (int other = 0; other < 256; other++) {
            if (other >= '0' && other <= '9') {
                continue;
            }
            for (int at = 0; at < Digits.PER_WORD; at++) {
                byte[] text = "95090959".getBytes(StandardCharsets.US_ASCII);
                text[at] = (byte) other;
                assertThat(Digits.count(ByteSearch.word(text, 0)))
                        .as("byte %d at %d", other, at)
                        .isEqualTo(at);
            }
        }
        assertThat(Digits.count(word("01234567"))).isEqualTo(8);
        assertThat(Digits.count(word("99999999"))).isEqualTo(8);
    }

    @Test
    void givesTheNumberOfTheFirstDigits() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            int count = 1 + random.nextInt(8);
            String digits = String.format("%08d", random.nextInt(100_000_000)).substring(8 - count);
            String behind = ",}.e\"é 99".substring(random.nextInt(4));
            assertThat(Digits.value(word(digits + behind), count)).isEqualTo(Integer.parseInt(digits));
        }
    }

    @Test
    void knowsWordsOfNumbersBelowTen() {
        assertThat(Digits.areBelowTen(0x0909090909090909L)).isTrue();
        for (int at = 0; at < Digits.PER_WORD; at++) {
            for (long value : new long[] {10, 0x7F, 0x80, 0xFF}) {
                assertThat(Digits.areBelowTen(value << (at * Byte.SIZE))).isFalse();
            }
        }
    }

    private static long word(String text) {
        return ByteSearch.word(text.getBytes(StandardCharsets.UTF_8), 0);
    }
}
