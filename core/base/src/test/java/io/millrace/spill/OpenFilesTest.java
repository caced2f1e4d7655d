package io.millrace.spill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
    private static final int FILES = 2_000;

    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    @DisabledOnOs(OS.WINDOWS)
    void aProcessUsesMoreSpillFilesThanItMayOpen() throws Exception {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 512 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-D" + SpillFolder.TEMPORARY_PROPERTY + "=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ManyFiles.class.getName(),
                        directory.resolve("own").toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aRetainedFileOutlivesItsFolder() throws IOException {
        Path source = Files.write(directory.resolve("cold-1"), new byte[] {7});
        SpillFile file;
        try (SpillFolder folder = new SpillFolder()) {
            folder.moveTo(directory.resolve("own"));
            file = folder.open(source);
        }
        Files.delete(source);

        byte[] read = new byte[1];
        file.read(0, read, 1);
        file.release();
        assertThat(read).containsExactly(7);
        assertThat(directory).isEmptyDirectory();
    }

    /** Writes files in a folder's own directory and in the temporary one, then appends to each, and reads all from several threads. */
    static final class ManyFiles {
        private ManyFiles() {}

        public static void main(String[] arguments) throws IOException {
            try (SpillFolder own = new SpillFolder();
                    SpillFolder temporary = new SpillFolder()) {
                own.moveTo(Path.of(arguments[0]));
                List<SpillFile> files = new ArrayList<>();
                for (int i = 0; i < FILES; i++) {
                    files.add((i % 2 == 0 ? own : temporary).create());
                    files.get(i).append(bytes(i), Integer.BYTES);
                }
                for (int i = 0; i < FILES; i++) {
                    files.get(i).append(bytes(-i), Integer.BYTES);
                }
                files.parallelStream().forEach(file -> {
                    byte[] content = new byte[2 * Integer.BYTES];
                    file.read(0, content, content.length);
                    ByteBuffer read = ByteBuffer.wrap(content);
                    int number = files.indexOf(file);
                    assertThat(List.of(read.getInt(), read.getInt())).containsExactly(number, -number);
                });
                files.forEach(SpillFile::release);
            }
        }

        private static byte[] bytes(int number) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        }
    }
}
