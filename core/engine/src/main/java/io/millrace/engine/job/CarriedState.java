package io.millrace.engine.job;

import static java.util.Objects.requireNonNull;

import io.millrace.base.Json;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The state of pipelines on its way from one job to the next, in storage that all tasks share. Each task writes and reads only its own lanes.
 * Both jobs must have the same number of lanes. A source that was {@linkplain TableLink linked} must be so again.
 *
 * <p>There is a file {@code PIPELINE-PLACE-LANE} for each pipeline, stage and lane, {@code PIPELINE-journals} for the tail, and {@code
 * PIPELINE-journals-WRITER} for each of several writers. Each has a version, then pieces of blobs, each with its name and length, then an empty name
 * and a CRC32C. The blobs are those of a state folder, so that a later release can read them.
 */
public final class CarriedState {
    private static final int VERSION = 1;

    private CarriedState() {}

    /** A folder that all tasks can reach. */
    public interface Folder {
        /** Replaces a file, which others can read when the stream is closed. */
        OutputStream create(String name) throws IOException;

        InputStream open(String name) throws IOException;

        boolean has(String name) throws IOException;
    }

    /**
     * What an export writes to a folder and not to the {@link JobLog}, by index of the pipelines.
     *
     * @param folder null if there are none
     * @param replaced those of which the successor needs only the journals
     */
    public record Export(@Nullable Folder folder, Set<Integer> pipelines, Set<Integer> replaced) {
        public static final Export NOTHING = new Export(null, Set.of(), Set.of());

        /** Whether nobody needs the state of a pipeline's operators. */
        boolean discards(JobPlan plan, int pipeline) {
            return replaced.contains(pipeline)
                    || (plan.pipeline(pipeline).isCandidate() && !pipelines.contains(pipeline));
        }

        /** Whether a blob of a pipeline goes back to {@code millrace up}. */
        boolean returns(JobPlan plan, String blob) {
            return IntStream.range(0, plan.size())
                    .filter(pipeline -> pipelines.contains(pipeline) || discards(plan, pipeline))
                    .noneMatch(pipeline -> blob.startsWith(BlobNames.of(pipeline)));
        }

        /** Writes what a task has for the successor. */
        void write(JobPlan plan, int stage, Map<Integer, Blobs> lanes) throws IOException {
            if (stage < plan.stageCount()) {
                writeState(plan, stage, lanes);
                return;
            }
            for (int pipeline :
                    Stream.concat(pipelines.stream(), replaced.stream()).toList()) {
                WriterLayout layout = WriterLayout.of(plan, pipeline);
                if (stage == plan.tailStage()) {
                    Blobs tail = requireNonNull(lanes.get(0));
                    tail.put(BlobNames.writers(pipeline), Json.bytes(layout.writers()));
                    write(tail, pipeline, journalsName(pipeline));
                    continue;
                }
                for (int writer = 0; layout.writers() > 1 && writer < layout.writers(); writer++) {
                    Blobs lane = lanes.get(layout.laneOf(writer));
                    if (lane != null) {
                        write(lane, pipeline, journalsName(pipeline, writer));
                    }
                }
            }
        }

        private void write(Blobs lane, int pipeline, String name) throws IOException {
            try (OutputStream file = requireNonNull(folder).create(name)) {
                CarriedState.write(lane, pipeline, file);
            }
        }

        /** The blobs must have no logs. */
        private void writeState(JobPlan plan, int stage, Map<Integer, Blobs> lanes) throws IOException {
            for (int pipeline : pipelines) {
                if (plan.levelIn(pipeline, stage) < 0) {
                    continue;
                }
                for (Map.Entry<Integer, Blobs> lane : lanes.entrySet()) {
                    write(lane.getValue(), pipeline, fileName(pipeline, placeOf(plan, pipeline, stage), lane.getKey()));
                }
            }
        }
    }

    /** A stage has another number in the next job if the pipelines before this one have changed. */
    static int placeOf(JobPlan plan, int pipeline, int stage) {
        return stage == 0 ? 0 : plan.levelIn(pipeline, stage) + 1;
    }

    static String fileName(int indexInWriter, int place, int lane) {
        return indexInWriter + "-" + place + "-" + lane;
    }

    static String journalsName(int indexInWriter) {
        return indexInWriter + "-journals";
    }

    static String journalsName(int indexInWriter, int writer) {
        return journalsName(indexInWriter) + "-" + writer;
    }

    static void write(Blobs lane, int pipeline, OutputStream file) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(file), new CRC32C());
        DataOutputStream out = new DataOutputStream(checked);
        out.writeInt(VERSION);
        for (String prefix : List.of(
                BlobNames.parts(pipeline),
                BlobNames.files(pipeline),
                BlobNames.sources(pipeline),
                BlobNames.journals(pipeline),
                BlobNames.writers(pipeline))) {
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

    /** Receives the pieces of blobs, whose names lack the pipeline's prefix. */
    @FunctionalInterface
    interface Pieces {
        /** @param bytes valid during the call */
        void accept(String name, byte[] bytes, int length) throws IOException;
    }

    static void read(InputStream file, Pieces pieces) throws IOException {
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
            pieces.accept(name, bytes, length);
        }
        int expected = (int) checked.getChecksum().getValue();
        if (in.readInt() != expected) {
            throw new IOException("its checksum is wrong");
        }
    }
}
