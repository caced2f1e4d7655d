package io.millrace.engine.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The state of pipelines on its way from one job to the next, in storage that all tasks share. Each task writes and reads only its own lanes.
 * Both jobs must have the same number of lanes, and the same {@linkplain TableLink links} to the pipeline.
 *
 * <p>There is a file {@code PIPELINE-PLACE-LANE} for each pipeline, stage and lane. It has a version, then pieces of blobs, each with its name and
 * length, then an empty name and a CRC32C. The blobs are those of a state folder, so that a later release can read them.
 */
public final class CarriedState {
    private static final int VERSION = 1;

    private CarriedState() {}

    /** A folder that all tasks can reach. */
    public interface Folder {
        /** Replaces a file, which others can read when the stream is closed. */
        OutputStream create(String name) throws IOException;

        InputStream open(String name) throws IOException;
    }

    /** The pipelines, by index, whose state an export writes to a folder and not to the {@link JobLog}. */
    public record Export(Folder folder, Set<Integer> pipelines) {
        boolean has(String blob) {
            return pipelines.stream().anyMatch(pipeline -> blob.startsWith(BlobNames.of(pipeline)));
        }

        /** The blobs must have no logs. */
        void write(JobPlan plan, int stage, Map<Integer, Blobs> lanes) throws IOException {
            for (int pipeline : pipelines) {
                if (plan.levelIn(pipeline, stage) < 0) {
                    continue;
                }
                for (Map.Entry<Integer, Blobs> lane : lanes.entrySet()) {
                    try (OutputStream file = folder.create(fileName(pipeline, plan, pipeline, stage, lane.getKey()))) {
                        CarriedState.write(lane.getValue(), pipeline, file);
                    }
                }
            }
        }
    }

    /** A stage has another number in the next job if the pipelines before this one have changed. */
    private static String fileName(int indexInWriter, JobPlan plan, int pipeline, int stage, int lane) {
        return indexInWriter + "-" + (stage == 0 ? 0 : plan.levelIn(pipeline, stage) + 1) + "-" + lane;
    }

    static void write(Blobs lane, int pipeline, OutputStream file) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(file), new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeInt(VERSION);
        for (String prefix :
                List.of(BlobNames.parts(pipeline), BlobNames.files(pipeline), BlobNames.sources(pipeline))) {
            for (String blob : lane.names(prefix)) {
                String name = blob.substring(BlobNames.of(pipeline).length());
                try (OutputStream pieces = StateChunk.divide((bytes, index) -> writePiece(out, name, bytes))) {
                    lane.copyTo(blob, pieces);
                }
            }
        }
        out.writeUTF("");
        out.writeInt((int) checked.getChecksum().getValue());
        out.flush();
    }

    private static void writePiece(DataOutputStream out, String name, byte[] bytes) {
        try {
            out.writeUTF(name);
            out.writeInt(bytes.length);
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Gives a task that starts without a checkpoint the state of one pipeline.
     *
     * @param indexInWriter the pipeline's index in the job that has written the folder
     */
    public static void read(Folder folder, int indexInWriter, JobPlan plan, int pipeline, int stage, BlobStore store)
            throws IOException {
        if (plan.levelIn(pipeline, stage) < 0) {
            return;
        }
        for (Map.Entry<Integer, Blobs> lane : store.byLane().entrySet()) {
            String name = fileName(indexInWriter, plan, pipeline, stage, lane.getKey());
            try (InputStream file = folder.open(name)) {
                read(file, pipeline, lane.getValue());
            } catch (IOException e) {
                throw new MillraceException(
                        ErrorCode.IO,
                        "The state of " + plan.pipeline(pipeline).name() + " cannot be read from file " + name + " in "
                                + folder + ": " + (e instanceof EOFException ? "it is incomplete" : e.getMessage()),
                        "All TaskManagers must be able to read the folder for savepoints.",
                        e);
            }
        }
    }

    static void read(InputStream file, int pipeline, Blobs lane) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(file), new CRC32C());
        DataInputStream in = new DataInputStream(checked);
        int version = in.readInt();
        if (version != VERSION) {
            throw new IOException("it has version " + version + ", which this release does not know");
        }
        byte[] bytes = new byte[StateChunk.MAX_BYTES];
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            int length = in.readInt();
            if (length < 0 || length > bytes.length) {
                throw new IOException("it is damaged");
            }
            in.readFully(bytes, 0, length);
            lane.append(BlobNames.of(pipeline) + name, bytes, length);
        }
        int expected = (int) checked.getChecksum().getValue();
        if (in.readInt() != expected) {
            throw new IOException("its checksum is wrong");
        }
    }
}
