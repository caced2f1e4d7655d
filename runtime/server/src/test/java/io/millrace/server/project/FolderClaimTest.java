package io.millrace.server.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderClaimTest {
    private static final FolderClaim.Place PLACE = new FolderClaim.Place(
            17, "http://127.0.0.1:1", "127.0.0.1:2", "http://127.0.0.1:3", null, "postgresql://127.0.0.1:4/millrace");

    @TempDir
    private Path folder;

    @Test
    void isFoundFromTheFolderAndBelow() throws Exception {
        Path below = Files.createDirectories(folder.resolve("a/b"));
        try (FolderClaim claim = FolderClaim.take(folder).orElseThrow()) {
            assertThat(FolderClaim.find(folder)).isEmpty();
            claim.announce(PLACE);

            assertThat(FolderClaim.find(folder)).contains(PLACE);
            assertThat(FolderClaim.find(below)).contains(PLACE);
        }
        assertThat(FolderClaim.find(below)).isEmpty();
    }

    @Test
    void isNotTakenTwice() throws Exception {
        try (FolderClaim claim = FolderClaim.take(folder).orElseThrow()) {
            claim.announce(PLACE);

            assertThatThrownBy(() -> FolderClaim.take(folder.resolve("../" + folder.getFileName())))
                    .hasMessageContaining("are already running (process 17, http://127.0.0.1:1)");
            assertThat(FolderClaim.find(folder)).contains(PLACE);
        }
        FolderClaim.take(folder).orElseThrow().close();
    }

    /** A process that was killed leaves its files, but not its lock. */
    @Test
    void theWordOfAKilledProcessDoesNotCount() throws Exception {
        Path marks = Files.createDirectory(folder.resolve(".millrace"));
        Files.writeString(marks.resolve("up.lock"), "");
        Files.writeString(
                marks.resolve("up.json"), "{\"pid\": 17, \"url\": \"http://127.0.0.1:1\", \"broker\": \"x\"}");

        assertThat(FolderClaim.find(folder)).isEmpty();
        FolderClaim.take(folder).orElseThrow().close();
    }
}
