package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A job hands its state back to whichever release takes it, so these bytes and names are a stored format. */
class StateChunkTest {
    @Test
    void readsAChunkOfTheFirstRelease() {
        StateChunk chunk = StateChunk.decode(ByteBuffer.wrap(
                HexFormat.of().parseHex("00000001" + "0000000f" + "00000002" + "00000001" + "61" + "0708")));

        assertThat(List.of(chunk.stage(), chunk.lane(), chunk.index())).containsExactly(1, 15, 2);
        assertThat(chunk.blob()).isEqualTo("a");
        assertThat(chunk.bytes()).containsExactly(7, 8);
    }

    @Test
    void blobsKeepTheirNames() {
        assertThat(List.of(BlobNames.CHECKPOINT, BlobNames.source(1, 2), BlobNames.parts(1), BlobNames.files(1)))
                .containsExactly("checkpoint", "1/source/2", "1/part/", "1/file/");
    }

    @Test
    void dividesABlobIntoPiecesThatFitIntoARecord() throws IOException {
        List<Integer> sizes = new ArrayList<>();
        try (OutputStream out = StateChunk.divide((bytes, index) -> sizes.add(index, bytes.length))) {
            out.write(new byte[3]);
            out.write(new byte[2 * StateChunk.MAX_BYTES]);
        }

        assertThat(sizes).containsExactly(StateChunk.MAX_BYTES, StateChunk.MAX_BYTES, 3);
    }
}
