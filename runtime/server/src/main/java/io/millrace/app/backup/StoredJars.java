package io.millrace.app.backup;

import io.millrace.server.catalog.storage.JobRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** The jars of deployed jobs, in {@code jars} of a state store. Only the jar that wrote a checkpoint can read it. For one thread. */
final class StoredJars implements JobRecords.Jars {
    private static final long RENEWAL_NANOS = Duration.ofHours(1).toNanos();

    private final Path root;
    private Set<String> current = Set.of();

    /** They are kept for one more change, since the catalog may not have recorded the last one. */
    private Set<String> previous = Set.of();

    private long renewalDueNanos = System.nanoTime();

    StoredJars(Path store) {
        this.root = store.resolve("jars");
    }

    @Override
    public void keep(Path folder, Set<String> names) throws IOException {
        if (names.equals(current) && System.nanoTime() - renewalDueNanos < 0) {
            return;
        }
        for (String name : names) {
            if (!Files.exists(root.resolve(name)) || !Storage.isFresh(root.resolve(name))) {
                Storage.write(root.resolve(name), Files.readAllBytes(folder.resolve(name)));
            }
        }
        renewalDueNanos = System.nanoTime() + RENEWAL_NANOS;
        if (!names.equals(current)) {
            for (String name : previous) {
                if (!names.contains(name) && !current.contains(name)) {
                    Files.deleteIfExists(root.resolve(name));
                }
            }
            previous = current;
            current = Set.copyOf(names);
        }
    }

    @Override
    public void fetch(Path folder, String name) throws IOException {
        Storage.write(folder.resolve(name), Files.readAllBytes(root.resolve(name)));
    }
}
