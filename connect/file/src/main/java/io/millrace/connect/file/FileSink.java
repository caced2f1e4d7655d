package io.millrace.connect.file;

import io.millrace.connect.ErrorTable;
import io.millrace.connect.RefusedRows;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.FileFinisher;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Part files in a directory, or in a directory a partition. Rows are written when their epoch is committed, to files that no
 * reader takes yet ({@link PartFile}). A file is published when it is full or old, when its partition is complete, and when
 * the input ends. What a killed process leaves, the next one of the same pipeline takes up.
 *
 * <p>Whether files are old and partitions complete is looked at every {@code sink.rolling-policy.check-interval}. Flink
 * looks at partitions at its checkpoints; epochs are far too short for that, each would leave a file behind.
 *
 * <p>The engine may close a sink while the commit thread is still in it, so its methods exclude each other.
 */
final class FileSink implements Sink {
    /**
     * @param type of the rows
     * @param header what every file begins with
     * @param finisher makes files of their lines; null: they are it
     * @param commits null if nothing is said of partitions that are complete
     * @param maxBytes of a file
     * @param rolloverMillis age at which a file is published
     * @param checkMillis time from one look at ages and partitions to the next
     */
    record Settings(
            Path directory,
            RowType type,
            Partitioning partitioning,
            Supplier<Encoder> encoders,
            byte[] header,
            @Nullable FileFinisher finisher,
            @Nullable PartitionCommits commits,
            long maxBytes,
            long rolloverMillis,
            long checkMillis) {}

    private final Settings settings;
    private final @Nullable PartitionCommits commits;
    private final PartFiles files;
    private final RefusedRows refused = new RefusedRows();

    /** Partitions that have got rows since time advanced last: only then is it known when that was. */
    private final TreeSet<String> written = new TreeSet<>();

    private long nextLookMillis = Long.MIN_VALUE;
    private boolean closed;

    FileSink(Settings settings) {
        this.settings = settings;
        this.commits = settings.commits();
        this.files = new PartFiles(settings.directory(), settings.header(), settings.finisher());
    }

    @Override
    public synchronized void open() throws Exception {
        Path directory = settings.directory();
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw failure("directory cannot be created", directory, e);
        }
        if (!Files.isWritable(directory)) {
            throw new MillraceException(
                            ErrorCode.IO,
                            "directory cannot be written to",
                            "Check the option 'path' and the permissions.",
                            null)
                    .with("path", directory);
        }
        if (commits != null) {
            written.addAll(commits.incomplete(directory));
        }
    }

    @Override
    public synchronized OptionalLong resume(Lineage lineage) {
        try {
            long epoch = files.resume(lineage);
            if (commits != null) {
                commits.resume(files.waiting());
            }
            return OptionalLong.of(epoch);
        } catch (IOException e) {
            throw failure("files of an earlier run cannot be recovered", settings.directory(), e);
        }
    }

    @Override
    public SinkWriter createWriter() {
        return new PartitionedWriter(settings);
    }

    @Override
    public synchronized CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        if (closed) {
            throw new IllegalStateException("the sink is closed");
        } else if (files.has(epoch)) {
            return DELIVERED;
        }
        SortedMap<String, List<byte[]>> lines = PartitionedWriter.byDirectory(staged);
        PartitionedWriter.refused(staged).forEach(refused::add);
        try {
            written.addAll(files.write(epoch, lines));
            files.publish(files.full(lines.keySet(), settings.maxBytes()));
            files.syncIfDue();
        } catch (IOException e) {
            throw failure("file cannot be written", settings.directory(), e);
        }
        return DELIVERED;
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public long timeIntervalMillis() {
        return settings.checkMillis();
    }

    @Override
    public synchronized void advanceTime(long watermarkMillis, long processingTimeMillis) {
        try {
            if (!written.isEmpty()) {
                files.writtenAt(processingTimeMillis, written);
                if (commits != null) {
                    files.waits(commits.add(written, processingTimeMillis), processingTimeMillis);
                }
                written.clear();
            }
            if (nextLookMillis == Long.MIN_VALUE) {
                nextLookMillis = processingTimeMillis + settings.checkMillis();
            } else if (processingTimeMillis >= nextLookMillis) {
                nextLookMillis = processingTimeMillis + settings.checkMillis();
                look(watermarkMillis, processingTimeMillis);
            }
        } catch (IOException e) {
            throw failure("file cannot be published", settings.directory(), e);
        }
    }

    private void look(long watermarkMillis, long nowMillis) throws IOException {
        files.publish(files.old(nowMillis - settings.rolloverMillis()));
        if (commits != null) {
            complete(commits, commits.takeComplete(watermarkMillis, nowMillis));
        }
        files.syncIfDue();
    }

    /** Publishes what there is of partitions, and then only says that they are complete. */
    private void complete(PartitionCommits by, List<String> partitions) throws IOException {
        files.publish(partitions);
        for (String directory : partitions) {
            by.commit(settings.directory().resolve(directory));
            files.completed(directory);
        }
    }

    @Override
    public synchronized void finish() {
        try {
            files.publish(files.all());
            if (commits != null) {
                complete(commits, commits.takeAll());
            }
        } catch (IOException e) {
            throw failure("file cannot be published", settings.directory(), e);
        }
    }

    /** Rows that are committed are safe, so they are published also when the pipeline is stopped. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            files.close();
        } catch (IOException e) {
            throw failure("file cannot be closed", settings.directory(), e);
        }
    }

    private static MillraceException failure(String what, Path path, IOException cause) {
        ErrorTable.Entry error = FileErrors.ofDisk(cause);
        return error.failure(
                        error.code() == ErrorCode.EXHAUSTED ? "the disk is full" : what + ": " + words(cause), cause)
                .with("path", path);
    }

    /** Why a file system refused, without the names of classes. */
    static String words(IOException cause) {
        if (cause instanceof FileSystemException refusal && refusal.getReason() == null) {
            if (refusal instanceof NoSuchFileException) {
                return "there is no " + refusal.getFile();
            } else if (refusal instanceof AccessDeniedException) {
                return "no permission for " + refusal.getFile();
            } else if (refusal instanceof FileAlreadyExistsException) {
                return refusal.getFile() + " is a file";
            }
        }
        return String.valueOf(cause.getMessage());
    }
}
