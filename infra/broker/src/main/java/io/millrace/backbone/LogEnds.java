package io.millrace.backbone;

import io.millrace.base.FileTrees;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the log of each partition goes, read from its files. After a crash Kafka cuts a log at the first damaged event
 * and starts; comparing the ends before and after tells what is gone.
 *
 * <p>Only the heads of {@linkplain RecordBatches batches} are read, up to their last offset.
 */
final class LogEnds {
    private static final Logger LOG = LoggerFactory.getLogger(LogEnds.class);

    /** Kafka writes this file when it has stopped in order, and trusts its log then. */
    private static final String STOPPED_IN_ORDER = ".kafka_cleanshutdown";

    private static final String LOG_SUFFIX = ".log";
    private static final int HEAD_BYTES = RecordBatches.LAST_OFFSET_DELTA + Integer.BYTES;
    private static final int BLOCK_BYTES = 64 << 10;

    /** Bytes up to and with the length of a batch. */
    private static final int BEFORE_LENGTH_COUNTS = RecordBatches.LENGTH + Integer.BYTES;

    private final Path kafkaFolder;
    private final Map<String, End> before;

    /**
     * The end of a log.
     *
     * @param offset behind the last event whose batch has a head
     * @param segment the file of the newest events; null if there is none
     * @param readableBytes how much of it is batches
     * @param unreadableBytes what follows and is no batch
     */
    record End(long offset, @Nullable Path segment, long readableBytes, long unreadableBytes) {
        static final End NONE = new End(0, null, 0, 0);

        /** Whether nothing was cut off since: events are only ever added to a segment. */
        boolean isWhole() throws IOException {
            return unreadableBytes == 0
                    && (segment == null || (Files.exists(segment) && Files.size(segment) >= readableBytes));
        }
    }

    private LogEnds(Path kafkaFolder, Map<String, End> before) {
        this.kafkaFolder = kafkaFolder;
        this.before = before;
    }

    /** Looks at the logs before Kafka starts on them; at none if it stopped in order. */
    static LogEnds beforeStart(Path kafkaFolder) throws IOException {
        boolean isTrusted = Files.exists(kafkaFolder.resolve(STOPPED_IN_ORDER));
        return new LogEnds(kafkaFolder, isTrusted ? Map.of() : ends(kafkaFolder));
    }

    /** Whether there are logs of a broker that did not stop in order. */
    boolean hasCrashed() {
        return !before.isEmpty();
    }

    /** What Kafka has cut off since, a sentence for each partition; also logged as a warning. */
    List<String> reportLosses() throws IOException {
        if (before.isEmpty()) {
            return List.of();
        }
        List<String> losses = new ArrayList<>();
        for (Map.Entry<String, End> partition : before.entrySet()) {
            End end = partition.getValue();
            if (end.isWhole()) {
                continue;
            }
            Path folder = kafkaFolder.resolve(partition.getKey());
            End now = Files.exists(folder) ? end(folder) : End.NONE;
            boolean isServed = partition.getKey().startsWith(InternalTopics.SERVED_PREFIX);
            String fate = isServed ? " were cut off" : " are lost";
            String lost = null;
            if (now.offset() < end.offset()) {
                lost = "the events from offset " + now.offset() + " to " + (end.offset() - 1) + fate;
            } else if (end.unreadableBytes() > 0 && now.unreadableBytes() == 0) {
                lost = "the events from offset " + end.offset() + " on" + fate + " (" + end.unreadableBytes()
                        + " bytes)";
            }
            if (lost != null) {
                losses.add("The log of " + partition.getKey() + " was damaged when the broker stopped: " + lost + "."
                        + (isServed ? " Millrace restores the rows that its commit log has." : ""));
            }
        }
        losses.forEach(LOG::warn);
        return losses;
    }

    private static Map<String, End> ends(Path kafkaFolder) throws IOException {
        Map<String, End> ends = new TreeMap<>();
        for (Path folder : FileTrees.subdirectories(kafkaFolder)) {
            String name = folder.getFileName().toString();
            if (name.matches(".+-\\d+")) {
                ends.put(name, end(folder));
            }
        }
        return ends;
    }

    private static End end(Path partition) throws IOException {
        List<Path> segments = FileTrees.list(partition, LOG_SUFFIX);
        return segments.isEmpty() ? End.NONE : endOfSegment(segments.get(segments.size() - 1));
    }

    /** A segment is named after its first offset. */
    private static End endOfSegment(Path segment) throws IOException {
        String name = segment.getFileName().toString();
        long offset = Long.parseLong(name.substring(0, name.length() - LOG_SUFFIX.length()));
        try (FileChannel file = FileChannel.open(segment)) {
            long size = file.size();
            long position = 0;
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).limit(0); // bytes of the file from blockAt on
            long blockAt = 0;
            while (position + HEAD_BYTES <= size) {
                if (position + HEAD_BYTES > blockAt + block.limit()) {
                    block.clear();
                    blockAt = position;
                    while (block.hasRemaining() && file.read(block, blockAt + block.position()) >= 0) {}
                    block.flip();
                }
                int head = (int) (position - blockAt);
                int length = block.getInt(head + RecordBatches.LENGTH);
                boolean isBatch = block.get(head + RecordBatches.MAGIC) == RecordBatches.VERSION
                        && length >= HEAD_BYTES - BEFORE_LENGTH_COUNTS
                        && block.getLong(head) >= offset
                        && block.getInt(head + RecordBatches.LAST_OFFSET_DELTA) >= 0;
                if (!isBatch) {
                    break;
                }
                offset = block.getLong(head) + block.getInt(head + RecordBatches.LAST_OFFSET_DELTA) + 1;
                position += BEFORE_LENGTH_COUNTS + (long) length;
            }
            return new End(offset, segment, Math.min(position, size), Math.max(0, size - position));
        }
    }
}
