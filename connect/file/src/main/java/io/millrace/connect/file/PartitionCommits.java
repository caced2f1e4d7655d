package io.millrace.connect.file;

import io.millrace.connect.TableOptions;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.connector.file.table.FileSystemConnectorOptions;
import org.apache.flink.connector.file.table.PartitionCommitPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Says of partitions that they are complete, by an empty file in each ({@code _SUCCESS}). A partition that gets rows after
 * that is said to be complete once more. Those that an earlier run has left without a file wait again; since when, only a
 * pipeline that outlives its process knows.
 */
final class PartitionCommits {
    /** These mean something only where the time of a partition counts. */
    static final List<ConfigOption<?>> OF_PARTITION_TIME = List.of(
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_WATERMARK_TIME_ZONE,
            FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_KIND,
            FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_TIMESTAMP_FORMATTER,
            FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_TIMESTAMP_PATTERN);

    /** These mean something only where partitions are committed. */
    private static final List<ConfigOption<?>> OF_COMMITS = List.of(
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_POLICY_KIND,
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_TRIGGER,
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_DELAY,
            FileSystemConnectorOptions.SINK_PARTITION_COMMIT_SUCCESS_FILE_NAME);

    private final CommitTrigger trigger;
    private final List<String> keys;
    private final String fileName;

    /** Directories with rows that no file speaks for yet, and the clock when they got the first of them. */
    private final SortedMap<String, Long> waiting = new TreeMap<>();

    private PartitionCommits(CommitTrigger trigger, List<String> keys, String fileName) {
        this.trigger = trigger;
        this.keys = keys;
        this.fileName = fileName;
    }

    /** Null if a table does not ask for it. */
    static @Nullable PartitionCommits of(TableOptions options) {
        List<String> keys = options.table().partitionKeys();
        String policies = options.find(FileSystemConnectorOptions.SINK_PARTITION_COMMIT_POLICY_KIND)
                .orElse(null);
        if (keys.isEmpty() || policies == null) {
            refuse(options);
            return null;
        }
        if (!Arrays.stream(policies.split(",")).allMatch(PartitionCommitPolicy.SUCCESS_FILE::equalsIgnoreCase)) {
            throw options.notNative(
                    FileSystemConnectorOptions.SINK_PARTITION_COMMIT_POLICY_KIND.key(),
                    "The only policy is 'success-file'.");
        }
        return new PartitionCommits(
                CommitTrigger.of(options),
                keys,
                options.get(FileSystemConnectorOptions.SINK_PARTITION_COMMIT_SUCCESS_FILE_NAME));
    }

    /** For a table of which no partitions are committed. */
    private static void refuse(TableOptions options) {
        String hint = "It needs PARTITIONED BY, and 'sink.partition-commit.policy.kind' = 'success-file'.";
        options.notNative(OF_COMMITS, hint);
        options.notNative(OF_PARTITION_TIME, hint);
    }

    /** Fails if a partition could never be complete: then nothing is to be written to it. */
    void check(String directory) {
        trigger.check(directory);
    }

    /** Partitions have got rows in an epoch with that clock. Returns those that did not wait before. */
    List<String> add(Collection<String> directories, long nowMillis) {
        return directories.stream()
                .filter(directory -> waiting.putIfAbsent(directory, nowMillis) == null)
                .toList();
    }

    /** Partitions wait since an earlier process. */
    void resume(Map<String, Long> since) {
        waiting.putAll(since);
    }

    /** The partitions that are complete now; they do not wait any more. */
    List<String> takeComplete(long watermarkMillis, long nowMillis) {
        List<String> complete = new ArrayList<>();
        waiting.forEach((directory, sinceMillis) -> {
            if (trigger.isComplete(directory, sinceMillis, watermarkMillis, nowMillis)) {
                complete.add(directory);
            }
        });
        waiting.keySet().removeAll(complete);
        return complete;
    }

    /** All that wait: nothing more comes. */
    List<String> takeAll() {
        List<String> all = List.copyOf(waiting.keySet());
        waiting.clear();
        return all;
    }

    void commit(Path partition) throws IOException {
        Files.write(partition.resolve(fileName), new byte[0]);
    }

    /** The partitions of a table that have no file yet. */
    List<String> incomplete(Path table) throws IOException {
        try (Stream<Path> found = Files.find(table, keys.size(), (path, attributes) -> attributes.isDirectory())) {
            return found.filter(path -> !Files.exists(path.resolve(fileName)))
                    .map(path -> table.relativize(path) + "/")
                    .filter(this::isPartition)
                    .sorted()
                    .toList();
        }
    }

    private boolean isPartition(String directory) {
        if (!List.copyOf(Partitioning.values(directory).keySet()).equals(keys)) {
            return false;
        }
        try {
            trigger.check(directory);
            return true;
        } catch (MillraceException e) {
            return false; // not of this table: its rows would have been refused
        }
    }
}
