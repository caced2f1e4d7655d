package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTreesTest {
    @TempDir
    Path directory;

    @Test
    void deletesTreesAndFilesAndIgnoresWhatIsMissing() throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("tree/a/b")).resolve("file"), "text");
        Files.createFile(directory.resolve("file"));

        FileTrees.delete(directory.resolve("tree"));
        FileTrees.delete(directory.resolve("file"));
        FileTrees.delete(directory.resolve("missing"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void neverFollowsSymbolicLinks(@TempDir Path outside) throws IOException {
        Path kept = Files.writeString(outside.resolve("kept"), "text");
        Path tree = Files.createDirectory(directory.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("to-directory"), outside);
        Files.createSymbolicLink(tree.resolve("to-file"), kept);
        Files.createSymbolicLink(tree.resolve("dangling"), outside.resolve("missing"));

        FileTrees.delete(tree);
        FileTrees.delete(Files.createSymbolicLink(directory.resolve("root"), outside));

        assertThat(directory).isEmptyDirectory();
        assertThat(kept).hasContent("text");
    }

    @Test
    void onlyTheQuietVariantHidesFailures() throws IOException {
        Path invalid = directory.resolve("x".repeat(300));
        assertThatIOException().isThrownBy(() -> FileTrees.delete(invalid));
        assertThatCode(() -> FileTrees.deleteQuietly(invalid)).doesNotThrowAnyException();

        FileTrees.deleteQuietly(Files.createDirectory(directory.resolve("tree")));
        assertThat(directory).isEmptyDirectory();
    }
}
