package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.run.Lanes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CarriedStateTest {
    /** Version 1, with the blob {@code source/0} of two bytes. */
    private static final byte[] STORED =
            HexFormat.of().parseHex("000000010008736f757263652f30000000027b7d00001710cddd");

    private final BlobStore store = new BlobStore(Lanes.all(2));
    private final Blobs from = store.byLane().get(0);
    private final Blobs to = store.byLane().get(1);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void thePipelineGetsItsBlobsUnderItsNewIndex() throws IOException {
        byte[] large = new byte[3 * StateChunk.MAX_BYTES + 1];
        new Random(1).nextBytes(large);
        from.put(BlobNames.parts(1) + "a", large);
        from.put(BlobNames.files(1) + "empty", new byte[0]);
        from.put(BlobNames.log(1), new byte[] {1});
        from.put(BlobNames.parts(10) + "a", new byte[] {2});
        ByteArrayOutputStream file = new ByteArrayOutputStream();

        CarriedState.write(from, 1, file);
        CarriedState.read(
                new ByteArrayInputStream(file.toByteArray()),
                (name, bytes, length) -> to.append(BlobNames.of(4) + name, bytes, length));

        assertThat(to.names("")).containsExactly("4/file/empty", "4/part/a");
        assertThat(to.open("4/part/a")).hasBinaryContent(large);
    }

    @Test
    void readsTheFirstVersion() throws IOException {
        CarriedState.read(
                new ByteArrayInputStream(STORED),
                (name, bytes, length) -> to.append(BlobNames.of(0) + name, bytes, length));

        assertThat(to.open(BlobNames.source(0, 0))).hasContent("{}");
    }

    @Test
    void noticesAnyDamage() {
        for (int at = 0; at < STORED.length; at++) {
            byte[] flipped = STORED.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : new byte[][] {flipped, Arrays.copyOf(STORED, at)}) {
                assertThatThrownBy(() -> CarriedState.read(
                                new ByteArrayInputStream(damaged),
                                (name, bytes, length) -> to.append(BlobNames.of(0) + name, bytes, length)))
                        .isInstanceOf(IOException.class);
            }
        }
    }
}
