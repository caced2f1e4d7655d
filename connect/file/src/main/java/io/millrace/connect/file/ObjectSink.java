package io.millrace.connect.file;

import io.millrace.base.FileTrees;
import io.millrace.base.Threads;
import io.millrace.connect.Fault;
import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Files in a place where they appear as a whole and are never added to, such as a bucket. Lines wait on this machine until a file is due.
 * After a crash their epochs run again, and those whose files were on their way make the same files again ({@link ObjectEpochs}).
 */
final class ObjectSink implements Sink {
    private static final long CLOSE_SECONDS = 2;

    /** No epoch comes for so long although all rows are wanted: then there is none. */
    private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String table;
    private final FileSink.Settings settings;
    private final Patience patience;
    private final ExecutorService uploads;
    private final RefusedRows refused = new RefusedRows();
    private @Nullable Path scratch;
    private @Nullable ObjectEpochs epochs;
    private @Nullable ObjectGroup group;

    /** Of the uploads. */
    private @Nullable Exception failure;

    /** The first epoch that may go into the next files. */
    private long first = 1;

    /** When somebody has asked for all rows since the last epoch came; 0: nobody has. */
    private long askedNanos;

    /** Since when lines wait, by the clock of epochs; Long.MAX_VALUE until that is known. */
    private long waitingSinceMillis = Long.MAX_VALUE;

    ObjectSink(String table, FileSink.Settings settings) {
        this.table = table;
        this.settings = settings;
        this.patience =
                new Patience(settings.directory().getFileSystem().provider().getScheme(), table, null, "");
        this.uploads = Executors.newSingleThreadExecutor(Threads.daemonFactory("millrace-" + table + "-files"));
    }

    @Override
    public void open() throws IOException {
        try {
            checkAccess(settings.directory());
        } catch (IOException e) {
            throw failure(e);
        }
        scratch = Files.createTempDirectory("millrace-files");
    }

    /** The bucket has to exist, and the folder need not. A user may have rights only below a prefix. */
    private static void checkAccess(Path directory) throws IOException {
        FileSystemProvider files = directory.getFileSystem().provider();
        try {
            files.checkAccess(directory.getRoot());
        } catch (AccessDeniedException ofBucket) {
            try {
                files.checkAccess(directory);
            } catch (NoSuchFileException e) {
                // It is empty.
            }
        }
    }

    private MillraceException failure(IOException cause) {
        return new MillraceException(
                        ErrorCode.IO,
                        "files cannot be written: " + FileSink.words(cause),
                        "Check the option 'path', the address of the server and the permissions.",
                        cause)
                .with("table", table);
    }

    @Override
    public OptionalLong resume(Lineage lineage) throws IOException {
        ObjectEpochs found = ObjectEpochs.read(settings.directory(), lineage);
        epochs = found;
        first = found.done() + 1;
        return OptionalLong.of(found.done());
    }

    @Override
    public boolean gathers() {
        return true;
    }

    @Override
    public SinkWriter createWriter() {
        return new PartitionedWriter(settings);
    }

    /** Whether files of a process that has crashed are still to be made again, up to an epoch that is to come. */
    private boolean isMakingAgain() {
        return epochs != null && epochs.announced() >= first;
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws IOException {
        askedNanos = 0;
        Path folder = scratch;
        if (folder == null) {
            throw new IllegalStateException("the sink is not open");
        }
        if (isMakingAgain() && epoch > epochs.announced()) {
            publish();
        }
        ObjectGroup into = group;
        if (into == null) {
            into = new ObjectGroup(folder, first, settings.header());
            group = into;
        }
        PartitionedWriter.refused(staged).forEach(refused::add);
        CompletableFuture<Void> published = into.add(epoch, PartitionedWriter.byDirectory(staged));
        if (isMakingAgain() ? epoch == epochs.announced() : into.largestBytes() >= settings.maxBytes()) {
            publish();
        }
        return published;
    }

    private void publish() {
        ObjectGroup ready = group;
        if (ready == null) {
            return;
        }
        group = null;
        waitingSinceMillis = Long.MAX_VALUE;
        first = ready.last() + 1;
        uploads.execute(() -> upload(ready));
    }

    /** One after the other, and none behind one that has failed: that would say that its rows are there. */
    private void upload(ObjectGroup ready) {
        if (failure != null) {
            ready.published().completeExceptionally(failure);
            return;
        }
        try {
            while (true) {
                try {
                    ready.upload(settings.directory(), settings.finisher(), epochs);
                    patience.answered();
                    ready.published().complete(null);
                    return;
                } catch (IOException e) {
                    if (FileErrors.ofObjectStore(e).fault() != Fault.RETRY) {
                        throw failure(e);
                    }
                    patience.noAnswer(e);
                }
            }
        } catch (InterruptedException | RuntimeException e) {
            failure = e;
            ready.published().completeExceptionally(e);
        }
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public long timeIntervalMillis() {
        return settings.rolloverMillis();
    }

    @Override
    public void advanceTime(long watermarkMillis, long processingTimeMillis) {
        if (group == null) {
            return;
        }
        waitingSinceMillis = Math.min(waitingSinceMillis, processingTimeMillis);
        if (processingTimeMillis - waitingSinceMillis >= settings.rolloverMillis()) {
            deliverGathered();
        }
    }

    /** While files are made again, the rest of their epochs is waited for; a power failure can have taken it for good. */
    @Override
    public void deliverGathered() {
        if (askedNanos == 0) {
            askedNanos = System.nanoTime();
        }
        if (!isMakingAgain() || System.nanoTime() - askedNanos > LOST_NANOS) {
            publish();
        }
    }

    @Override
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    @Override
    public void close() {
        uploads.shutdownNow();
        try {
            boolean unused = uploads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            if (scratch != null) {
                FileTrees.deleteQuietly(scratch);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
