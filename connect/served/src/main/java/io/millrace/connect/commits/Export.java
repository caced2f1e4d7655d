package io.millrace.connect.commits;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileAppend;
import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogAppender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** Writes commits to their topics, and then their markers. Every step can be repeated after a failure. For one thread. */
final class Export {
    static final List<String> MARKER_TOPICS = List.of(InternalTopics.EPOCHS, InternalTopics.FEEDS);

    /** With fewer rows, leaving some out saves little, and consumers get every value. */
    private static final int MIN_COALESCED_ROWS = 4_096;

    /** About what it takes to export a row. A longer interval saves that only for rows that are coalesced. */
    private static final long ROW_NANOS = 1_000;

    /** About what the broker later spends on compacting a row. */
    private static final long CLEANER_ROW_NANOS = 2_000;

    private final LocalLog log;
    private final Encoder encoder;

    /** By topic and key. */
    private final Map<String, Map<ByteBuffer, LogWriter.Marker>> markers = new HashMap<>();

    private final Set<ReservedTopic> unsynced = new HashSet<>();

    /** The epoch logs whose records only the commit log protects. */
    private final Set<Path> epochLogs = new HashSet<>();

    /** The encoding of one chunk, which is most of the work. */
    interface Encoding {
        void run() throws IOException;
    }

    /** Runs it, perhaps on another thread, and waits for it. */
    interface Encoder {
        void run(Encoding encoding) throws IOException;
    }

    Export(LocalLog log) {
        this(log, Encoding::run);
    }

    Export(LocalLog log, Encoder encoder) {
        this.log = log;
        this.encoder = encoder;
    }

    /**
     * Makes commits visible to consumers, in each partition at one moment.
     *
     * @param commits oldest first; of one writer, unless {@code needsEveryChange} always holds
     * @return a correction to the CPU time of this call, which leaves the cost that a longer interval would save
     */
    long write(List<Commit> commits, Predicate<String> needsEveryChange) throws IOException {
        Set<ReservedTopic> topics = new HashSet<>();
        commits.forEach(commit -> commit.chunks().forEach(chunk -> topics.add(chunk.topic())));
        topics.removeIf(ReservedTopic::isDeleted);
        topics.forEach(topic -> topic.export().reset());
        unsynced.addAll(topics);
        boolean coalesces =
                isWorthCoalescing(commits) && topics.stream().noneMatch(topic -> needsEveryChange.test(topic.name()));
        long correctionNanos = 0;
        for (int first = 0; first < commits.size(); ) {
            int end = coalesces && commits.size() > 1 ? endOfRun(commits, first) : first + 1;
            List<Commit> run = commits.subList(first, end);
            Coalescing coalescing = run.size() == 1 ? null : new Coalescing(run);
            long rows = coalescing == null ? run.get(0).rows() : coalescing.keptRows();
            // With a longer interval, a single large commit would be merged with the next ones.
            boolean isMergeable = coalescing != null || (coalesces && commits.size() == 1);
            correctionNanos += rows * (isMergeable ? CLEANER_ROW_NANOS : -ROW_NANOS);
            for (Commit commit : run) {
                for (Chunk chunk : commit.chunks()) {
                    if (topics.contains(chunk.topic())) {
                        Chunk.Selection selection = coalescing == null
                                ? new Chunk.Selection(null, commit.header(), commit.endsTopic(chunk))
                                : coalescing.selection(chunk);
                        encoder.run(() -> chunk.topic().export().add(chunk, commit, selection));
                    }
                }
            }
            first = end;
        }
        for (ReservedTopic topic : topics) {
            topic.export().finish();
        }
        commits.forEach(commit -> commit.markers()
                .forEach(marker -> markers.computeIfAbsent(marker.topic(), first -> new LinkedHashMap<>())
                        .put(ByteBuffer.wrap(marker.key()), marker)));
        for (Commit commit : commits) {
            FileAppend records = commit.inputs().records();
            if (records != null) {
                epochLogs.add(records.file());
            }
        }
        return correctionNanos;
    }

    private static boolean isWorthCoalescing(List<Commit> commits) {
        Map<LoggedTable, Long> rows = new HashMap<>();
        commits.forEach(commit ->
                commit.chunks().forEach(chunk -> rows.merge(chunk.table(), (long) chunk.rows(), Long::sum)));
        return rows.entrySet().stream()
                .anyMatch(table -> table.getValue() >= MIN_COALESCED_ROWS
                        && Coalescing.appliesTo(table.getKey().layout()));
    }

    /** The end of the commits from {@code first} on that are merged; their keys have to fit into memory. */
    private static int endOfRun(List<Commit> commits, int first) {
        long rows = 0;
        long bytes = 0;
        int end = first;
        for (; end < commits.size(); end++) {
            rows += commits.get(end).rows();
            bytes += commits.get(end).sizeBytes();
            boolean fits = rows <= 2 * CommitQueue.MAX_PENDING_ROWS
                    && bytes <= Runtime.getRuntime().maxMemory() / 8;
            if (!fits || !commits.get(end).tryCoalesce()) {
                break;
            }
        }
        return Math.max(end, first + 1);
    }

    /** The disk has to have the commits first: a marker must never survive the rows that it stands for. */
    void writeMarkers() throws IOException {
        for (String topic : MARKER_TOPICS) {
            Map<ByteBuffer, LogWriter.Marker> newest = markers.get(topic);
            if (newest != null && log.partitionCount(topic) > 0) {
                writeMarkers(List.copyOf(newest.values()), appender(topic));
            }
            markers.remove(topic);
        }
    }

    private static void writeMarkers(List<LogWriter.Marker> all, LogAppender topic) {
        RecordBatchWriter batch = new RecordBatchWriter(topic.maxBatchBytes());
        for (int next = 0; next < all.size(); batch.clear()) {
            batch.use(System.currentTimeMillis(), topic.leaderEpoch());
            for (int first = next;
                    next < all.size()
                            && batch.tryAdd(
                                    next - first,
                                    System.currentTimeMillis(),
                                    all.get(next).key(),
                                    all.get(next).value(),
                                    RecordBatchWriter.headers()); ) {
                next++;
            }
            topic.produce(batch.batches());
        }
    }

    private LogAppender appender(String topic) throws IOException {
        LogAppender appender = log.appender(new TopicPartition(topic, 0));
        if (appender == null) {
            throw new IOException("the broker does not serve " + topic);
        }
        return appender;
    }

    /** Returns when the disk has all that was written, so that the commit log need not keep it. */
    void sync() throws IOException {
        for (ReservedTopic topic : List.copyOf(unsynced)) {
            if (!topic.isDeleted()) {
                topic.export().sync();
            }
            unsynced.remove(topic);
        }
        for (Path file : epochLogs) {
            try {
                AtomicFile.sync(CommitInputs.resolve(log, file));
            } catch (NoSuchFileException e) {
                // A snapshot has replaced it.
            }
        }
        epochLogs.clear();
        for (String topic : MARKER_TOPICS) {
            if (log.partitionCount(topic) > 0) {
                appender(topic).sync();
            }
        }
    }
}
