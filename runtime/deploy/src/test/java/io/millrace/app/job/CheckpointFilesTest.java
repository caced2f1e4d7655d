package io.millrace.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.engine.job.BlobStore;
import io.millrace.engine.job.Blobs;
import io.millrace.engine.run.Lanes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.flink.runtime.checkpoint.SnapshotType.SharingFilesStrategy;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.SharedStateRegistry;
import org.apache.flink.runtime.state.SharedStateRegistryImpl;
import org.apache.flink.runtime.state.filesystem.FsCheckpointStreamFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Against Flink's own file storage and registry of shared files. The test plays the checkpoint coordinator. */
class CheckpointFilesTest {
    private static final KeyGroupRange LANES = new KeyGroupRange(0, 0);

    @TempDir
    private Path folder;

    private SharedStateRegistry registry = new SharedStateRegistryImpl();
    private BlobStore store = new BlobStore(Lanes.all(1));
    private CheckpointFiles files = new CheckpointFiles(store, LANES);
    private long id;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theLastCompleteCheckpointIsWholeThroughAbortsAndLostNotifications() throws Exception {
        Random random = new Random(1);
        KeyedStateHandle last = complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "job"));
        Map<String, String> expected = content();
        List<Long> notifications = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            put("blob " + random.nextInt(8), "step " + step);
            KeyedStateHandle taken = take(SharingFilesStrategy.FORWARD_BACKWARD, "job");
            int outcome = random.nextInt(6);
            if (outcome == 0) {
                taken.discardState(); // by the task
            } else if (outcome == 1) {
                taken.registerSharedStates(registry, id);
                taken.discardState(); // by the JobManager
            } else {
                last.discardState();
                last = complete(taken);
                expected = content();
                notifications.add(id);
            }
            while (!notifications.isEmpty() && random.nextInt(3) > 0) {
                files.completed(notifications.remove(0));
            }
            if (random.nextInt(10) == 0) {
                restore(last);
                assertThat(content()).isEqualTo(expected);
            }
        }
        complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "job"));
        assertThat(folder.resolve("job").toFile().list())
                .as("a file for each blob, and two indexes")
                .hasSize(8 + 2);
    }

    @Test
    void uploadsAFileOnceAlsoAfterAFailure() throws Exception {
        put("large", "x".repeat(100_000));
        complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "job"));
        files.completed(id);

        KeyedStateHandle second = complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "job"));
        restore(second);

        for (KeyedStateHandle later : List.of(second, take(SharingFilesStrategy.FORWARD_BACKWARD, "job"))) {
            assertThat(later.getStateSize()).isGreaterThan(100_000);
            assertThat(later.getCheckpointedSize()).isLessThan(1_000);
        }
    }

    @Test
    void savepointsAndLaterJobsDependOnNoOtherFolder() throws Exception {
        put("a", "kept");
        restore(complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "first")));
        registry = new SharedStateRegistryImpl();
        complete(take(SharingFilesStrategy.FORWARD, "second"));
        FileTrees.delete(folder.resolve("first"));
        restore(complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "second")));

        KeyedStateHandle savepoint = take(SharingFilesStrategy.NO_SHARING, "savepoint");
        FileTrees.delete(folder.resolve("second"));
        restore(savepoint);
        registry = new SharedStateRegistryImpl();
        FileTrees.delete(folder.resolve("savepoint"));
        restore(complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "third")));

        assertThat(content()).isEqualTo(Map.of("a", "kept"));
    }

    @ParameterizedTest
    @EnumSource(SharingFilesStrategy.class)
    void aLargeBlobLeavesTheLocalDiskAndStaysInCheckpoints(SharingFilesStrategy sharing) throws Exception {
        String text = "x".repeat(1 << 20);
        store.byLane().get(0).archive("large", text.getBytes(StandardCharsets.UTF_8), text.length());
        take(SharingFilesStrategy.FORWARD_BACKWARD, "job").discardState();
        complete(take(SharingFilesStrategy.FORWARD_BACKWARD, "job"));
        files.completed(id);
        assertThat(store.checkpoint().files()).isEmpty();

        take(sharing, "job").discardState();
        restore(complete(take(sharing, "job")));

        assertThat(content()).isEqualTo(Map.of("large", text));
    }

    private KeyedStateHandle take(SharingFilesStrategy sharing, String directory) throws Exception {
        var path = new org.apache.flink.core.fs.Path(folder.resolve(directory).toUri());
        return files.snapshot(++id, sharing, new FsCheckpointStreamFactory(path.getFileSystem(), path, path, 0, 4096))
                .call()
                .getJobManagerOwnedSnapshot();
    }

    private KeyedStateHandle complete(KeyedStateHandle taken) {
        taken.registerSharedStates(registry, id);
        registry.unregisterUnusedState(id);
        return taken;
    }

    private void restore(KeyedStateHandle handle) throws IOException {
        store.close();
        store = new BlobStore(Lanes.all(1));
        files = new CheckpointFiles(store, LANES);
        files.restore(List.of(handle));
    }

    private void put(String name, String text) {
        store.byLane().get(0).put(name, text.getBytes(StandardCharsets.UTF_8));
    }

    private Map<String, String> content() throws IOException {
        Blobs lane = store.byLane().get(0);
        Map<String, String> all = new TreeMap<>();
        for (String name : lane.names("")) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            lane.copyTo(name, bytes);
            all.put(name, bytes.toString(StandardCharsets.UTF_8));
        }
        return all;
    }
}
