package io.millrace.connect.file;

import io.millrace.connect.TableOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import org.apache.flink.connector.file.table.DefaultPartTimeExtractor;
import org.apache.flink.connector.file.table.FileSystemConnectorOptions;
import org.apache.flink.connector.file.table.FileSystemConnectorOptions.PartitionCommitTriggerType;
import org.apache.flink.connector.file.table.PartitionTimeExtractor;

/** When a partition is complete: Flink's {@code sink.partition-commit.trigger}. */
sealed interface CommitTrigger {
    /**
     * @param sinceMillis the clock when the partition got its first rows
     * @param watermarkMillis how far time has come in the rows
     * @param nowMillis the clock
     */
    boolean isComplete(String directory, long sinceMillis, long watermarkMillis, long nowMillis);

    /** Fails if of such a partition it can never be told. */
    void check(String directory);

    /** Some time after its first rows; without a delay whenever it is asked. */
    record ProcessingTime(long delayMillis) implements CommitTrigger {
        @Override
        public boolean isComplete(String directory, long sinceMillis, long watermarkMillis, long nowMillis) {
            return delayMillis == 0 || nowMillis > sinceMillis + delayMillis;
        }

        @Override
        public void check(String directory) {}
    }

    /** When the watermark has passed the time that is in the name of the partition. */
    record PartitionTime(List<String> keys, PartitionTimeExtractor times, ZoneId zone, long delayMillis)
            implements CommitTrigger {
        @Override
        public boolean isComplete(String directory, long sinceMillis, long watermarkMillis, long nowMillis) {
            return watermarkMillis > timeMillis(directory) + delayMillis;
        }

        @Override
        public void check(String directory) {
            long unused = timeMillis(directory);
        }

        private long timeMillis(String directory) {
            try {
                List<String> values = List.copyOf(Partitioning.values(directory).values());
                return times.extract(keys, values).atZone(zone).toInstant().toEpochMilli();
            } catch (RuntimeException e) {
                throw new MillraceException(
                                ErrorCode.DATA,
                                "the time of a partition cannot be determined: " + e.getMessage(),
                                "Check 'partition.time-extractor.timestamp-pattern', and leave out rows that have no time.",
                                e)
                        .with("partition", directory);
            }
        }
    }

    static CommitTrigger of(TableOptions options) {
        long delayMillis = options.get(FileSystemConnectorOptions.SINK_PARTITION_COMMIT_DELAY)
                .toMillis();
        if (options.get(FileSystemConnectorOptions.SINK_PARTITION_COMMIT_TRIGGER)
                == PartitionCommitTriggerType.PROCESS_TIME) {
            options.notNative(
                    PartitionCommits.OF_PARTITION_TIME, "It needs 'sink.partition-commit.trigger' = 'partition-time'.");
            return new ProcessingTime(delayMillis);
        }
        String kind = options.get(FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_KIND);
        if (!kind.equals(PartitionTimeExtractor.DEFAULT)) {
            throw options.notNative(
                    FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_KIND.key(),
                    "Use 'default', with 'partition.time-extractor.timestamp-pattern'.");
        }
        PartitionTimeExtractor times = new DefaultPartTimeExtractor(
                options.find(FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_TIMESTAMP_PATTERN)
                        .orElse(null),
                options.find(FileSystemConnectorOptions.PARTITION_TIME_EXTRACTOR_TIMESTAMP_FORMATTER)
                        .orElse(null));
        return new PartitionTime(options.table().partitionKeys(), times, zone(options), delayMillis);
    }

    private static ZoneId zone(TableOptions options) {
        String zone = options.get(FileSystemConnectorOptions.SINK_PARTITION_COMMIT_WATERMARK_TIME_ZONE);
        try {
            return ZoneId.of(zone);
        } catch (DateTimeException e) {
            throw options.wrong(
                    "'" + zone + "' is not a valid time zone",
                    "Use a name such as 'America/Los_Angeles' or 'GMT-08:00' in sink.partition-commit.watermark-time-zone.");
        }
    }
}
