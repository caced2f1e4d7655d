package io.millrace.connect.file;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Lineage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Remembers, in an object beside the files of a table, the last epoch that they have, and the last of those that are on their way. If a
 * process ends in between, the next one makes the files of just these epochs again, under the same names.
 */
final class ObjectEpochs {
    private static final String FORMAT = "objects 1";

    private final Path path;
    private final String id;
    private volatile long done;
    private volatile long announced;

    private ObjectEpochs(Path path, String id, long done, long announced) {
        this.path = path;
        this.id = id;
        this.done = done;
        this.announced = announced;
    }

    static ObjectEpochs read(Path table, Lineage lineage) throws IOException {
        Path path = CommitRecords.path(table, lineage);
        String id = String.valueOf(path.getFileName())
                .substring(".epochs=".length())
                .replace('=', '-');
        String text;
        try {
            text = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return new ObjectEpochs(path, id, 0, 0);
        }
        String[] words = text.strip().split(" ", -1);
        if (words.length != 4 || !text.startsWith(FORMAT + " ")) {
            throw new MillraceException(
                            ErrorCode.DATA,
                            "unfinished files of the table were written by a release whose format this one cannot read",
                            "Start that release.",
                            null)
                    .with("path", path);
        }
        return new ObjectEpochs(path, id, Long.parseLong(words[2]), Long.parseLong(words[3]));
    }

    /** For the names of files. */
    String id() {
        return id;
    }

    long done() {
        return done;
    }

    long announced() {
        return announced;
    }

    /** Files with the rows of all epochs up to this one are about to appear. */
    void announce(long epoch) throws IOException {
        if (epoch != announced) {
            write(done, epoch);
            announced = epoch;
        }
    }

    /** They are there. */
    void done(long epoch) throws IOException {
        write(epoch, epoch);
        done = epoch;
    }

    private void write(long nowDone, long nowAnnounced) throws IOException {
        Files.write(path, (FORMAT + " " + nowDone + " " + nowAnnounced + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
