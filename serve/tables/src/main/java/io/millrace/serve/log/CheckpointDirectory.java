package io.millrace.serve.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.FolderLock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which one process keeps the files of its tables. Several processes may share a root, such as a standby and the
 * active one: each locks a numbered directory of its own, the one that was used last if it is free.
 *
 * <pre>
 * ROOT/0.lock   ROOT/0/TOPIC-HASH/manifest   ROOT/0/TOPIC-HASH/ID.segment
 * </pre>
 */
final class CheckpointDirectory implements AutoCloseable {
    private static final String LOCK = ".lock";
    private static final Duration ABANDONED = Duration.ofDays(7);
    private static final int MAX_NAME_LENGTH = 100;

    private final Path path;
    private final FolderLock lock;

    private CheckpointDirectory(Path path, FolderLock lock) {
        this.path = path;
        this.lock = lock;
    }

    static CheckpointDirectory claim(Path root) throws IOException {
        AtomicFile.createOwnerOnlyDirectories(root);
        Path real = root.toRealPath();
        List<Path> known = new ArrayList<>();
        while (Files.exists(lockOf(real.resolve(Integer.toString(known.size()))))) {
            known.add(real.resolve(Integer.toString(known.size())));
        }
        int next = known.size();
        Map<Path, Long> used = new HashMap<>();
        known.forEach(path -> used.put(path, lockOf(path).toFile().lastModified()));
        known.sort(
                Comparator.comparing((Path path) -> used.getOrDefault(path, 0L)).reversed());
        CheckpointDirectory claimed = null;
        for (Path path : known) {
            if (claimed == null) {
                claimed = tryClaim(path);
            } else if (System.currentTimeMillis() - used.getOrDefault(path, 0L) > ABANDONED.toMillis()) {
                try (CheckpointDirectory abandoned = tryClaim(path)) {
                    if (abandoned != null) {
                        FileTrees.deleteQuietly(path);
                    }
                }
            }
        }
        while (claimed == null) {
            claimed = tryClaim(real.resolve(Integer.toString(next++)));
        }
        return claimed;
    }

    private static @Nullable CheckpointDirectory tryClaim(Path path) throws IOException {
        FolderLock lock = FolderLock.tryAcquire(lockOf(path));
        return lock == null ? null : new CheckpointDirectory(path, lock);
    }

    private static Path lockOf(Path path) {
        return path.resolveSibling(path.getFileName() + LOCK);
    }

    /** The hash tells topics apart where the file system ignores case. */
    Path folderOf(String topic) {
        String name = topic.replaceAll("[^\\w.-]", "_");
        return path.resolve(name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)) + "-"
                + UUID.nameUUIDFromBytes(topic.getBytes(UTF_8)).toString().substring(0, 8));
    }

    /** The folders of all tables, served now or not. */
    List<Path> folders() throws IOException {
        return FileTrees.list(path);
    }

    /** Makes it the first choice of the next process. */
    void markUsed() throws IOException {
        // Setting the time would open the file, and closing it would release the lock.
        lock.channel().write(ByteBuffer.wrap(new byte[] {'\n'}), 0);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
