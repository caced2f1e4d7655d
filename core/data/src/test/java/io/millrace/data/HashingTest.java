package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.apache.flink.types.variant.BinaryVariantInternalBuilder;
import org.apache.flink.types.variant.Variant;
import org.junit.jupiter.api.Test;

class HashingTest {
    private static Batch keys(int count) {
        LongColumnBuilder numbers = new LongColumnBuilder();
        BytesColumnBuilder names = new BytesColumnBuilder();
        for (int i = 0; i < count; i++) {
            numbers.append(i);
            byte[] name = ("name-" + i).getBytes(StandardCharsets.UTF_8);
            names.append(name, 0, name.length);
        }
        return Batch.of(count, numbers.build(), names.build());
    }

    /** Shards and snapshots depend on hashes: these numbers must never change. */
    @Test
    void hashesNeverChange() {
        Batch batch = keys(3);
        int[] one = new int[3];
        int[] both = new int[3];
        int[] name = new int[3];
        Hashing.hash(batch, new int[] {0}, one);
        Hashing.hash(batch, new int[] {1}, name);
        Hashing.hash(batch, new int[] {0, 1}, both);
        assertThat(one).containsExactly(0, -1976484412, 341998472);
        assertThat(name).containsExactly(-2138074533, -1521263269, 1620160603);
        assertThat(both).containsExactly(1131503128, -10514940, 1597234074);
    }

    @Test
    void equalKeysHashEquallyWhereverTheirBytesLie() {
        byte[] bytes = "xxhello, long key of many bytes".getBytes(StandardCharsets.UTF_8);
        byte[] other = "hello, long key of many bytes".getBytes(StandardCharsets.UTF_8);
        assertThat(Hashing.hashBytes(bytes, 2, bytes.length)).isEqualTo(Hashing.hashBytes(other, 0, other.length));
    }

    @Test
    void equalVariantsHashEquallyWhereverInADocumentTheyLie() throws Exception {
        Variant first = BinaryVariantInternalBuilder.parseJson("[7, [1], {\"a\": 2}]", false);
        Variant second = BinaryVariantInternalBuilder.parseJson("[{\"a\": 2}, 7]", false);
        Object[] values = {first.getElement(2), second.getElement(0), first.getElement(0), second.getElement(1)};
        int[] hashes = hashes(Batch.of(4, new ObjectColumn(values, 4)), 0);
        assertThat(hashes[0]).isEqualTo(hashes[1]).isNotEqualTo(hashes[2]);
        assertThat(hashes[2]).isEqualTo(hashes[3]);
    }

    @Test
    void shardsAreEvenlyUsed() {
        int[] hashes = new int[16_000];
        for (int[] key : new int[][] {{0}, {1}, {0, 1}}) {
            Hashing.hash(keys(hashes.length), key, hashes);
            int[] rows = new int[16];
            IntStream.of(hashes).forEach(hash -> rows[Hashing.shardOf(hash, 16)]++);
            assertThat(IntStream.of(rows)).allMatch(count -> count > 800 && count < 1_200);
        }
    }

    @Test
    void aSingleShardTakesAll() {
        assertThat(Hashing.shardOf(-1, 1)).isZero();
    }

    /** Made-up hashes show which ones are taken: those that came along, or new ones. */
    @Test
    void hashesTravelWithRows() {
        LongColumn numbers = new LongColumn(new long[] {1, 2, 3}, null, 3);
        Batch plain = Batch.of(3, numbers, numbers);
        Batch hashed = plain.withKeyHashes(new int[] {1}, new int[] {10, 20, 30});
        BatchBuilder builder = BatchBuilder.like(plain);
        builder.appendAll(hashed, new int[] {2, 0}, 0, 2);
        builder.appendAll(hashed, new int[] {0, 1}, 1, 2);
        Batch collected = builder.build();
        assertThat(hashes(collected, 1)).containsExactly(30, 10, 20);
        assertThat(hashes(collected, 0)).containsExactly(hashes(plain.gather(new int[] {2, 0, 1}, 3), 0));

        builder.appendAll(hashed, new int[] {0}, 0, 1);
        builder.appendAll(plain, new int[] {1}, 0, 1);
        builder.appendAll(hashed, new int[] {2}, 0, 1);
        assertThat(hashes(builder.build(), 1)).containsExactly(hashes(plain, 1));
    }

    private static int[] hashes(Batch batch, int keyColumn) {
        int[] hashes = new int[batch.size()];
        Hashing.hash(batch, new int[] {keyColumn}, hashes);
        return hashes;
    }
}
