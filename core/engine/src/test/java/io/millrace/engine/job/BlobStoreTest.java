package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.run.Lanes;
import io.millrace.spill.ScratchFile;
import io.millrace.spill.SpillFile;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BlobStoreTest {
    private final BlobStore store = new BlobStore(Lanes.all(1));
    private final Blobs lane = store.byLane().get(0);

    @AfterEach
    void close() {
        store.close();
    }

    private BlobStore.Checkpoint checkpoint() {
        BlobStore.Checkpoint taken = store.checkpoint();
        taken.files().forEach(SpillFile::release);
        return taken;
    }

    @Test
    void smallBlobsDoNotKeepLargeFiles() {
        for (int round = 0; round < 20; round++) {
            lane.put("large", new byte[1 << 20]);
            lane.put("small " + round, new byte[] {(byte) round});

            assertThat(checkpoint().files().stream().mapToLong(SpillFile::size).sum())
                    .isLessThan(3 << 20);
        }
        IntStream.range(0, 20)
                .forEach(round -> assertThat(lane.open("small " + round)).hasBinaryContent(new byte[] {(byte) round}));
    }

    @Test
    void outputStaysReadableWhileItIsDelivered() {
        lane.put(BlobNames.OUTPUT + 1, new byte[2 << 20]);
        ScratchFile.Block delivered = lane.append(BlobNames.OUTPUT + 2, new byte[] {7}, 1);
        lane.remove(BlobNames.OUTPUT + 1);
        checkpoint();

        assertThat(delivered.read()).containsExactly(7);
    }

    @Test
    void anImportedFileIsStoredOnce() {
        lane.append("file/run", new byte[] {1, 2}, 2);
        lane.append("file/run", new byte[] {3}, 1);
        SpillFile file = lane.file("file/", "run");

        assertThat(checkpoint().files()).containsExactly(file);
        assertThat(StateOutput.of(out -> lane.copyTo("file/run", out)).toBytes())
                .containsExactly(1, 2, 3);
    }

    @Test
    void noticesADamagedDownload() throws IOException {
        lane.put("a", new byte[] {1, 2});
        try (BlobStore other = new BlobStore(Lanes.all(1))) {
            other.restore(
                    new ByteArrayInputStream(checkpoint().index()),
                    name -> new ByteArrayInputStream(new byte[] {1, 3}));

            assertThatThrownBy(() -> other.byLane().get(0).open("a")).hasMessageContaining("wrong checksum");
        }
    }
}
