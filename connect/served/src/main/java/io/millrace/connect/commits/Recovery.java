package io.millrace.connect.commits;

import io.millrace.base.FileAppend;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the export of an earlier process: each partition gets the committed rows beyond its end, and each epoch log the records that it
 * has lost. A commit whose input a power failure has taken is dropped, with all that builds on it. It can be repeated after a crash.
 */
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
        List<Commit> commits = withIntactInput(read(files));
        for (Commit commit : commits) {
            for (CommitInputs.Position input : commit.inputs().positions()) {
                log.sync(input.partition(), input.end());
            }
            FileAppend records = commit.inputs().records();
            if (records != null) {
                new FileAppend(CommitInputs.resolve(log, records.file()), records.offset(), records.bytes()).redo();
            }
        }
        for (String topic : Export.MARKER_TOPICS) {
            find(topic, log.topicId(topic));
        }
        Export export = new Export(log);
        export.write(commits, topic -> true);
        export.writeMarkers();
        export.sync();
    }

    private List<Commit> read(List<CommitFile> files) throws IOException {
        List<Commit> commits = new ArrayList<>();
        for (CommitFile file : files) {
            file.sync();
            CommitScanner.End end = CommitFormat.readCommits(file, this::find, commits);
            // A file is synced before the next one begins, and since version 2 before its rows are exported.
            boolean isLast = file.equals(files.get(files.size() - 1));
            if (end.isTorn() && (!isLast || (end.version() > 1 && isAnyTopicAhead(commits)))) {
                throw CommitScanner.lostAfterSync(file.path(), end.position());
            }
        }
        return commits;
    }

    private static boolean isAnyTopicAhead(List<Commit> commits) {
        Map<ReservedTopic, Chunk> last = new HashMap<>();
        commits.forEach(commit -> commit.chunks().forEach(chunk -> last.put(chunk.topic(), chunk)));
        return last.values().stream()
                .anyMatch(chunk -> IntStream.range(0, chunk.partitionCount())
                        .anyMatch(number -> chunk.topic().committedEnds()[number] > chunk.end(number)));
    }

    /** Each writer's commits before the first one that has read lost events, or rows of a dropped commit. */
    private List<Commit> withIntactInput(List<Commit> commits) throws IOException {
        // The input of these was synced. If damage has taken it since, their pipelines report that.
        int exported = commits.size();
        while (exported > 0 && commits.get(exported - 1).chunks().stream().noneMatch(Recovery::isExported)) {
            exported--;
        }
        List<Commit> kept = new ArrayList<>();
        Set<String> cutWriters = new HashSet<>();
        Map<TopicPartition, Long> keptEnds = new HashMap<>();
        for (Commit commit : commits) {
            String writer = commit.header().writer();
            if (kept.size() >= exported && (cutWriters.contains(writer) || !hasInput(commit, keptEnds))) {
                cutWriters.add(writer);
                continue;
            }
            kept.add(commit);
            for (Chunk chunk : commit.chunks()) {
                for (int number = 0; number < chunk.partitionCount(); number++) {
                    keptEnds.put(new TopicPartition(chunk.topic().name(), number), chunk.end(number));
                }
            }
        }
        if (kept.size() < commits.size()) {
            LOG.info(
                    "{} commits to served tables are dropped, because a power failure has taken their input.",
                    commits.size() - kept.size());
        }
        return kept;
    }

    private static boolean isExported(Chunk chunk) {
        return IntStream.range(0, chunk.partitionCount())
                .anyMatch(number -> chunk.topic().committedEnds()[number] > chunk.start(number));
    }

    /** A topic that was deleted is no loss of this kind. */
    private boolean hasInput(Commit commit, Map<TopicPartition, Long> keptEnds) throws IOException {
        for (CommitInputs.Position input : commit.inputs().positions()) {
            ReservedTopic topic = find(input.partition().topic(), input.topicId());
            if (topic != null
                    && input.end() > topic.firstOffset(input.partition().partition())
                    && input.end() > keptEnds.getOrDefault(input.partition(), 0L)) {
                return false;
            }
        }
        return true;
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
