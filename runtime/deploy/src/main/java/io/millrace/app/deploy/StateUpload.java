package io.millrace.app.deploy;

import io.millrace.app.job.KafkaJobLog;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.ChunkFiles;
import io.millrace.engine.job.StateChunk;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes the chunks of the state that a job is to start from. The first ones go to its topic, and the rest to shared storage if there is any. */
final class StateUpload implements Consumer<StateChunk> {
    /** Less state is through the broker sooner than the cluster has confirmed a folder. */
    static final long TOPIC_BYTES = 4L << 20;

    private final KafkaJobLog log;
    private final String topic;
    private final String job;
    private final Supplier<@Nullable TransferFolder> folders;
    private final Consumer<String> notices;
    private final MoveProgress progress;
    private @Nullable TransferFolder folder;
    private @Nullable ChunkFiles files;
    private boolean hasProbed;
    private long bytes;
    private long count;

    /** @param folders asked at most once */
    StateUpload(KafkaJobLog log, String job, Supplier<@Nullable TransferFolder> folders, Consumer<String> notices)
            throws InterruptedException {
        this.log = log;
        this.topic = log.createImport();
        this.job = job;
        this.folders = folders;
        this.notices = notices;
        this.progress = new MoveProgress(JobSite.REAL, notices);
    }

    @Override
    public void accept(StateChunk chunk) {
        bytes += chunk.bytes().length;
        if (bytes > TOPIC_BYTES && !hasProbed) {
            hasProbed = true;
            folder = folders.get();
            files = folder == null ? null : new ChunkFiles(folder, this::send);
            notices.accept("The state of " + job + " moves through "
                    + (folder == null
                            ? "the broker, because this machine does not share the folder for savepoints with the cluster"
                            : folder)
                    + ".");
        }
        try {
            if (files == null) {
                send(chunk);
            } else {
                files.add(chunk);
            }
        } catch (IOException e) {
            throw cannotWrite(e);
        }
        progress.moved("Uploading the state of " + job, chunk.bytes().length);
    }

    private void send(StateChunk chunk) {
        try {
            log.writeChunk(topic, chunk.encode());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "The upload was interrupted", null, e);
        }
        count++;
    }

    /** Writes what is left, and returns the number of chunks in the topic. */
    long finish() {
        try {
            if (files != null) {
                files.close();
            }
        } catch (IOException e) {
            throw cannotWrite(e);
        }
        return count;
    }

    /** Null if the topic has all state. */
    @Nullable
    String location() {
        return folder == null ? null : folder.location();
    }

    private MillraceException cannotWrite(IOException cause) {
        return new MillraceException(
                ErrorCode.IO,
                "The state of " + job + " cannot be written to " + folder + ": " + cause.getMessage(),
                "It stays here. Check the space and the rights there, and deploy again.",
                cause);
    }
}
