package io.millrace.spill;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpillingListTest {
    private static final int ITEM_BYTES = 1 << 16;

    private int spilled;

    private final SpillingList.Codec<String> lines = new SpillingList.Codec<>() {
        @Override
        public byte[] encode(List<String> items) {
            spilled += items.size();
            return String.join("\n", items).getBytes(UTF_8);
        }

        @Override
        public List<String> decode(byte[] bytes) {
            return new String(bytes, UTF_8).lines().toList();
        }
    };

    /** Four items make a block. */
    @ParameterizedTest
    @CsvSource({"0, 3, 0", "3, 3, 0", "5, 3, 0", "7, 3, 4", "21, 3, 16", "9, 0, 8"})
    void givesItsItemsInOrderWhereverTheyAre(int count, int inMemory, int onDisk) {
        List<String> items =
                IntStream.range(0, count).mapToObj(i -> "item " + i).toList();
        try (SpillingList<String> list = new SpillingList<>(lines, (long) inMemory * ITEM_BYTES)) {
            items.forEach(item -> list.add(item, ITEM_BYTES));

            assertThat(spilled).isEqualTo(onDisk);
            assertThat(list.size()).isEqualTo(count);
            assertThat(list.fitsInMemory()).isEqualTo(count <= inMemory);
            assertThat(list).containsExactlyElementsOf(items);
            assertThat(list).as("again").containsExactlyElementsOf(items);
        }
    }
}
