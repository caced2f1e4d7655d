package io.millrace.connect.commits;

import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes the export of an earlier process: each partition gets the committed rows beyond its end. It can be repeated after a crash. */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    /** A broker that has just started becomes the leader of its partitions a moment later. */
    private static final long LEADER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final LocalLog log;
    private final Map<String, ReservedTopic> topics = new HashMap<>();

    private Recovery(LocalLog log) {
        this.log = log;
    }

    /** Exports and deletes all files of the commit log. The thread must not be interrupted. */
    static void run(LocalLog log) throws IOException {
        List<CommitFile> files = CommitFile.openAll(log.folder());
        try {
            if (!files.isEmpty()) {
                new Recovery(log).export(files);
            }
            // Oldest first, so that no older marker can follow a newer one.
            while (!files.isEmpty()) {
                files.get(0).delete();
                files.remove(0);
            }
        } finally {
            files.forEach(CommitFile::release);
        }
    }

    private void export(List<CommitFile> files) throws IOException {
        List<Commit> commits = new ArrayList<>();
        for (CommitFile file : files) {
            file.sync();
            long unreadable = CommitFormat.readCommits(file, this::find, commits);
            if (unreadable > 0) {
                // Only a prefix of the log is consistent.
                LOG.warn(
                        "The last {} bytes of {} are incomplete or damaged. Pipelines deliver the epochs from there on again.",
                        unreadable,
                        file.path());
                break;
            }
        }
        find(InternalTopics.EPOCHS, log.topicId(InternalTopics.EPOCHS));
        Export export = new Export(log);
        export.write(commits, topic -> true);
        export.writeMarkers();
        export.sync();
    }

    private @Nullable ReservedTopic find(String name, Uuid id) throws IOException {
        long startNanos = System.nanoTime();
        while (id.equals(log.topicId(name)) && !id.equals(Uuid.ZERO_UUID)) {
            ReservedTopic topic = topics.computeIfAbsent(name, missing -> ReservedTopic.open(log, name));
            if (topic != null) {
                return topic;
            } else if (System.nanoTime() - startNanos > LEADER_TIMEOUT_NANOS) {
                throw new IOException("the broker does not serve topic " + name);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        return null;
    }
}
