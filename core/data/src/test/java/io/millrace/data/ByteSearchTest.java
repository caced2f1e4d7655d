package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteSearchTest {
    @Test
    void findsTheFirstOfTwoBytesBetweenAnyBounds() {
        Random random = new Random(3);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            for (int at = 0; at < bytes.length; at++) {
                // Neighbours of what is looked for, and the same with a high bit, are what a word could take for it.
                bytes[at] = (byte) (random.nextInt(5) + (random.nextBoolean() ? 0x80 : 0));
            }
            int start = random.nextInt(bytes.length + 1);
            int end = start + random.nextInt(bytes.length - start + 1);
            byte first = (byte) random.nextInt(3);
            byte second = (byte) (random.nextInt(3) + 0x80);
            assertThat(ByteSearch.indexOfEither(bytes, start, end, first, second))
                    .isEqualTo(slowIndexOf(bytes, start, end, first, second));
            assertThat(ByteSearch.indexOf(bytes, start, end, second))
                    .isEqualTo(slowIndexOf(bytes, start, end, second, second));
        }
    }

    private static int slowIndexOf(byte[] bytes, int start, int end, byte first, byte second) {
        for (int i = start; i < end; i++) {
            if (bytes[i] == first || bytes[i] == second) {
                return i;
            }
        }
        return end;
    }

    @Test
    void flagsEveryEqualByteAndNoOther() {
        assertThat(ByteSearch.equalBytes(0x2F2E_2F30_AF2F_002FL, ByteSearch.repeated('/')))
                .isEqualTo(0x8000_8000_0080_0080L);
    }
}
