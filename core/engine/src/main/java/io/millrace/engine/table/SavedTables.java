package io.millrace.engine.table;

import io.millrace.base.AtomicFile;
import io.millrace.base.DiskSpace;
import io.millrace.base.FileTrees;
import io.millrace.base.Futures;
import io.millrace.dataflow.LastEvent;
import io.millrace.table.SharedTable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which shared tables outlast an orderly stop, so that the next start need not decode their logs. Each is read once. It is only a
 * cache: a table whose file is missing or damaged is read from its log.
 */
public final class SavedTables {
    private static final Logger LOG = LoggerFactory.getLogger(SavedTables.class);
    private static final String ENDING = ".table";
    private static final String UNFINISHED = ".table.new";

    /** How long a stop waits for the files. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private SavedTables() {}

    /**
     * Where the tables of a file end in their log.
     *
     * @param ends by split
     * @param lastEvents of the splits that have any
     */
    record Position(Map<String, Long> ends, Map<String, LastEvent> lastEvents) {}

    /**
     * Saves the tables that a project's pipelines read, as they are once those have ended.
     *
     * @param project the directory with the folders of the pipelines
     * @param stop ends the pipelines
     */
    public static void saveAfter(Path project, Runnable stop) {
        List<TableFollower> followers =
                TableFollower.retainAll(project.toAbsolutePath().normalize());
        try {
            stop.run();
            CompletableFuture<?>[] saved =
                    followers.stream().map(TableFollower::save).toArray(CompletableFuture<?>[]::new);
            Futures.tryGetQuietly(CompletableFuture.allOf(saved), PATIENCE);
        } finally {
            followers.forEach(TableFollower::release);
        }
    }

    /** Deletes the files that no pipeline has asked for. */
    public static void deleteAll(Path project) {
        try {
            for (String ending : List.of(ENDING, UNFINISHED)) {
                FileTrees.list(project, ending).forEach(FileTrees::deleteQuietly);
            }
        } catch (IOException e) {
            LOG.debug("Cannot list the saved tables in {}.", project, e);
        }
    }

    /** The name covers all that decides how the rows are decoded and stored. */
    static Path fileOf(TableFollower.Request request) {
        String all = List.of(
                        SharedTable.VERSION,
                        ByteOrder.nativeOrder(),
                        request.identity(),
                        request.log().type())
                .toString();
        return request.directory().resolve(UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)) + ENDING);
    }

    /** Its content needs no sync: each block has a checksum, which is verified before the block is used. */
    static void write(Path file, SortedMap<String, SharedTable> tables, Map<String, LastEvent> lastEvents) {
        long pageBytes =
                tables.values().stream().mapToLong(SharedTable::diskBytes).sum();
        if (!hasRoom(file, pageBytes)) {
            return;
        }
        Path unfinished = Path.of(file + ".new");
        try {
            try (DataOutputStream out = new DataOutputStream(new LZ4FrameOutputStream(
                    Files.newOutputStream(unfinished),
                    LZ4FrameOutputStream.BLOCKSIZE.SIZE_256KB,
                    LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE,
                    LZ4FrameOutputStream.FLG.Bits.BLOCK_CHECKSUM))) {
                out.writeLong(pageBytes);

                for (Map.Entry<String, SharedTable> table : tables.entrySet()) {
                    out.writeLong(table.getValue().end());
                    writeLastEvent(lastEvents.get(table.getKey()), out);
                    table.getValue().write(out);
                }
            }
            AtomicFile.rename(unfinished, file);
        } catch (IOException e) {
            LOG.info(
                    "The next start reads a table from its topic, because {} cannot be written: {}",
                    file,
                    e.toString());
            FileTrees.deleteQuietly(unfinished);
        }
    }

    private static boolean hasRoom(Path beside, long bytes) {
        DiskSpace space = DiskSpace.of(Objects.requireNonNull(beside.getParent()));
        return space.freeBytes() - space.reserveBytes() >= bytes;
    }

    private static void writeLastEvent(@Nullable LastEvent last, DataOutputStream out) throws IOException {
        out.writeBoolean(last != null);
        if (last != null) {
            last.write(out);
        }
    }

    /**
     * Fills new tables from a file, and deletes it.
     *
     * @return null if that fails, which leaves the tables unusable
     */
    static @Nullable Position take(Path file, SortedMap<String, SharedTable> tables) {
        try (InputStream bytes = Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE);
                DataInputStream in = new DataInputStream(new LZ4FrameInputStream(bytes))) {
            if (!hasRoom(file, in.readLong())) {
                return null; // a follower waits for room, and leaves the disk's reserve alone
            }
            Position position = new Position(new HashMap<>(), new HashMap<>());
            for (Map.Entry<String, SharedTable> table : tables.entrySet()) {
                position.ends.put(table.getKey(), in.readLong());
                if (in.readBoolean()) {
                    position.lastEvents.put(table.getKey(), LastEvent.read(in));
                }
                table.getValue().read(in);
            }
            return position;
        } catch (IOException | RuntimeException e) { // LZ4 reports a damaged header with the latter
            LOG.info("A table is read from its topic, because {} cannot be used: {}", file, e.toString());
            return null;
        }
    }
}
