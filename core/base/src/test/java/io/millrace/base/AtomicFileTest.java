package io.millrace.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
    @TempDir
    Path directory;

    private List<Path> entries() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void syncsTheContentThenRenamesThenSyncsTheDirectory() throws IOException {
        Path file = Files.writeString(directory.resolve("current"), "old");
        List<String> syncs = new ArrayList<>();

        AtomicFile.write(file, out -> out.write("new".getBytes(UTF_8)), path -> {
            String synced = path.equals(directory) ? "the directory" : "'" + Files.readString(path) + "'";
            syncs.add(synced + " while the target is '" + Files.readString(file) + "'");
        });

        assertThat(syncs).containsExactly("'new' while the target is 'old'", "the directory while the target is 'new'");
        assertThat(entries()).containsExactly(file);
    }

    /** The flight recorder reports each fsync that the JVM really makes. */
    @Test
    void syncsEveryDirectoryThatGainsAnEntry() throws IOException {
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            AtomicFile.write(directory.resolve("a/b/file"), "text");
            recording.stop();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .filter(path -> path.startsWith(directory))
                        .map(path -> directory.relativize(path).toString().replaceAll("\\.\\w+\\.tmp", "TEMPORARY")))
                .containsExactly("", "a", "a/b/TEMPORARY", "a/b");
    }

    @Test
    void aFailedWriteLeavesTheOldFileAndNothingElse() throws IOException {
        Path file = Files.writeString(directory.resolve("current"), "old");

        assertThatThrownBy(() -> AtomicFile.write(file, out -> {
                    out.write(new byte[100_000]);
                    throw new IllegalStateException("no more content");
                }))
                .hasMessage("no more content");
        assertThatThrownBy(() -> AtomicFile.write(file, out -> out.write(1), path -> {
                    throw new IOException("No space left on device");
                }))
                .hasMessage("No space left on device");

        assertThat(file).hasContent("old");
        assertThat(entries()).containsExactly(file);
    }

    @Test
    void contentMayCloseTheStream() throws IOException {
        Path file = directory.resolve("text.gz");
        AtomicFile.write(file, out -> {
            try (GZIPOutputStream zip = new GZIPOutputStream(out)) {
                zip.write("text".getBytes(UTF_8));
            }
        });
        try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            assertThat(in).hasContent("text");
        }
    }

    @Test
    void aSecretIsOwnerOnlyBeforeItsFirstByte() throws IOException {
        Path file = directory.resolve("secret");
        List<String> whileWriting = new ArrayList<>();

        AtomicFile.writeOwnerOnly(
                file, out -> whileWriting.add(permissions(entries().get(0))));
        AtomicFile.createOwnerOnlyDirectories(directory.resolve("a/b"));

        assertThat(whileWriting).containsExactly("rw-------");
        assertThat(permissions(file)).isEqualTo("rw-------");
        assertThat(permissions(directory.resolve("a"))).isEqualTo("rwx------");
        assertThat(permissions(directory.resolve("a/b"))).isEqualTo("rwx------");
    }

    @Test
    void otherFilesGetDefaultPermissions() throws IOException {
        AtomicFile.write(directory.resolve("atomic"), "text");
        assertThat(permissions(directory.resolve("atomic")))
                .isEqualTo(permissions(Files.createFile(directory.resolve("plain"))));
    }

    @Test
    void writesIntoALinkedDirectory() throws IOException {
        Path real = Files.createDirectory(directory.resolve("real"));
        AtomicFile.write(
                Files.createSymbolicLink(directory.resolve("link"), real).resolve("file"), "text");
        assertThat(real.resolve("file")).hasContent("text");
    }

    @Test
    void anInterruptedThreadCompletesTheWriteAndStaysInterrupted() throws IOException {
        Thread.currentThread().interrupt();
        boolean interrupted;
        try {
            AtomicFile.write(directory.resolve("file"), "größe");
        } finally {
            interrupted = Thread.interrupted();
        }
        assertThat(interrupted).isTrue();
        assertThat(Files.readString(directory.resolve("file"))).isEqualTo("größe");
    }

    @Test
    void syncingAMissingPathFails() {
        assertThatThrownBy(() -> AtomicFile.sync(directory.resolve("missing"))).isInstanceOf(NoSuchFileException.class);
    }
}
