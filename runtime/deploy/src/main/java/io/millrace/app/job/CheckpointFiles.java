package io.millrace.app.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.BlobStore;
import io.millrace.spill.SpillFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.SnapshotType.SharingFilesStrategy;
import org.apache.flink.runtime.state.AsyncSnapshotCallable;
import org.apache.flink.runtime.state.CheckpointStateOutputStream;
import org.apache.flink.runtime.state.CheckpointStreamFactory;
import org.apache.flink.runtime.state.CheckpointedStateScope;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle.HandleAndLocalPath;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.PlaceholderStreamStateHandle;
import org.apache.flink.runtime.state.SnapshotResult;
import org.apache.flink.runtime.state.StateUtil;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.util.function.ThrowingConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts the files of a task's {@link BlobStore} into Flink's checkpoints, with the handles that Flink's RocksDB backend has for its own files.
 * Flink then shares them between checkpoints, deletes them, and gives them to the right tasks after a rescaling. Used by the task's thread.
 */
final class CheckpointFiles {
    private final BlobStore store;
    private final KeyGroupRange lanes;
    private final UUID backend = UUID.randomUUID();

    /** By name, the files of the last checkpoint that is known to be complete, as far as they are still in use. */
    private final Map<String, StreamStateHandle> confirmed = new HashMap<>();

    /** False after a checkpoint has begun without them, since the JobManager may not keep them then. */
    private boolean canReuse = true;

    /** Only this one can confirm files. An earlier one may have been replaced by a checkpoint that has uploaded them again. */
    private @Nullable Upload newest;

    CheckpointFiles(BlobStore store, KeyGroupRange lanes) {
        this.store = store;
        this.lanes = lanes;
    }

    /** Downloads what the store's lanes need. */
    void restore(Collection<KeyedStateHandle> handles) throws IOException {
        for (KeyedStateHandle each : handles) {
            if (!(each instanceof IncrementalRemoteKeyedStateHandle handle)) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "Another job has written the checkpoint from which this one is to start",
                        "Start it with 'millrace start', or move it with 'millrace deploy'.",
                        null);
            }
            Map<String, StreamStateHandle> files = new HashMap<>();
            handle.getSharedState().forEach(file -> files.put(file.getLocalPath(), file.getHandle()));
            confirmed.putAll(files);
            handle.getPrivateState().forEach(file -> files.put(file.getLocalPath(), file.getHandle()));
            try (InputStream index = handle.getMetaDataStateHandle().openInputStream()) {
                store.restore(
                        index,
                        name -> Objects.requireNonNull(files.get(name), name).openInputStream());
            }
        }
    }

    /** Takes the store's present state. The result uploads it, on any thread. */
    AsyncSnapshotCallable<SnapshotResult<KeyedStateHandle>> snapshot(
            long id, SharingFilesStrategy sharing, CheckpointStreamFactory storage) {
        BlobStore.Checkpoint content = store.checkpoint();
        confirmed
                .keySet()
                .retainAll(Stream.concat(content.files().stream().map(SpillFile::name), content.evicted().stream())
                        .collect(Collectors.toSet()));
        if (sharing == SharingFilesStrategy.NO_SHARING) {
            return new Upload(id, content, false, CheckpointedStateScope.EXCLUSIVE, storage);
        }
        canReuse &= sharing == SharingFilesStrategy.FORWARD_BACKWARD;
        Upload upload = new Upload(id, content, canReuse, CheckpointedStateScope.SHARED, storage);
        newest = upload;
        return upload;
    }

    void completed(long id) {
        if (newest != null && newest.id == id) {
            confirmed.putAll(newest.uploaded);
            canReuse = true;
            store.evict(confirmed.keySet());
        }
    }

    private final class Upload extends AsyncSnapshotCallable<SnapshotResult<KeyedStateHandle>> {
        private final long id;
        private final BlobStore.Checkpoint content;
        private final Map<String, StreamStateHandle> earlier = Map.copyOf(confirmed);
        private final boolean reuses;
        private final CheckpointedStateScope scope;
        private final CheckpointStreamFactory storage;
        private final Map<String, StreamStateHandle> uploaded = new ConcurrentHashMap<>();

        Upload(
                long id,
                BlobStore.Checkpoint content,
                boolean reuses,
                CheckpointedStateScope scope,
                CheckpointStreamFactory storage) {
            this.id = id;
            this.content = content;
            this.reuses = reuses;
            this.scope = scope;
            this.storage = storage;
        }

        @Override
        protected SnapshotResult<KeyedStateHandle> callInternal() throws IOException {
            try {
                List<HandleAndLocalPath> files = new ArrayList<>();
                for (SpillFile file : content.files()) {
                    files.add(HandleAndLocalPath.of(handleOf(file.name(), file::copyTo), file.name()));
                }
                for (String name : content.evicted()) {
                    files.add(HandleAndLocalPath.of(handleOf(name, out -> copyEarlier(name, out)), name));
                }
                StreamStateHandle index = write(CheckpointedStateScope.EXCLUSIVE, out -> out.write(content.index()));
                long bytes = index.getStateSize()
                        + uploaded.values().stream()
                                .mapToLong(StreamStateHandle::getStateSize)
                                .sum();
                boolean isShared = scope == CheckpointedStateScope.SHARED;
                return SnapshotResult.of(new IncrementalRemoteKeyedStateHandle(
                        backend, lanes, id, isShared ? files : List.of(), isShared ? List.of() : files, index, bytes));
            } catch (IOException | RuntimeException e) {
                uploaded.values().forEach(StateUtil::discardStateObjectQuietly);
                throw e;
            }
        }

        /** An aborted checkpoint deletes its files, except for placeholders. */
        private StreamStateHandle handleOf(String name, ThrowingConsumer<OutputStream, IOException> bytes)
                throws IOException {
            StreamStateHandle known = earlier.get(name);
            if (known != null && reuses) {
                return new PlaceholderStreamStateHandle(known.getStreamStateHandleID(), known.getStateSize(), false);
            }
            StreamStateHandle written = write(scope, bytes);
            uploaded.put(name, written);
            return written;
        }

        private void copyEarlier(String name, OutputStream out) throws IOException {
            try (InputStream in =
                    Objects.requireNonNull(earlier.get(name), name).openInputStream()) {
                in.transferTo(out);
            }
        }

        private StreamStateHandle write(CheckpointedStateScope where, ThrowingConsumer<OutputStream, IOException> bytes)
                throws IOException {
            CheckpointStateOutputStream out = storage.createCheckpointStateOutputStream(where);
            snapshotCloseableRegistry.registerCloseable(out);
            bytes.accept(out);
            if (!snapshotCloseableRegistry.unregisterCloseable(out)) {
                throw new IOException("Checkpoint " + id + " has been aborted");
            }
            return Objects.requireNonNull(out.closeAndGetHandle(), "no file is empty");
        }

        @Override
        protected void cleanupProvidedResources() {
            content.files().forEach(SpillFile::release);
        }
    }
}
