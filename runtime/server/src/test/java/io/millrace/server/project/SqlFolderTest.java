package io.millrace.server.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What editors do to files, and what becomes of it. */
class SqlFolderTest {
    @TempDir
    private Path directory;

    private Path orders;
    private SqlFolder folder;

    @BeforeEach
    void look() throws Exception {
        orders = Files.writeString(directory.resolve("orders.sql"), "SELECT 1");
        Files.writeString(directory.resolve("notes.txt"), "not SQL");
        Files.createDirectory(directory.resolve("old.sql"));
        folder = new SqlFolder(directory);
        assertThat(texts(folder.first())).containsExactly("orders.sql: SELECT 1");
    }

    /** What several looks tell, more than an editor needs to save. */
    private List<String> looks() {
        return java.util.stream.IntStream.range(0, 6)
                .mapToObj(i -> texts(folder.look()))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> texts(List<SqlFolder.Change> changes) {
        return changes.stream()
                .map(change -> change.file().getFileName() + ": "
                        + (change.content() == null
                                ? "gone"
                                : StandardCharsets.UTF_8.decode(change.content().duplicate())))
                .toList();
    }

    @Test
    void tellsOnceWhatWasSaved() throws Exception {
        assertThat(looks()).isEmpty();
        Files.writeString(orders, "SELECT 2");
        Files.writeString(directory.resolve("new.sql"), "SELECT 3");

        assertThat(looks()).containsExactly("new.sql: SELECT 3", "orders.sql: SELECT 2");
        assertThat(looks()).isEmpty();
    }

    @Test
    void isUntouchedOnlyWhileALookWouldFindNothing() throws Exception {
        assertThat(looks()).isEmpty();
        assertThat(folder.isUntouched())
                .as("a further write may get the same time")
                .isFalse();
        settle();
        Files.writeString(orders, "SELECT 2");
        assertThat(folder.isUntouched()).isFalse();
        settle();
        Files.writeString(directory.resolve("new.sql"), "SELECT 3");
        assertThat(folder.isUntouched()).isFalse();
        settle();
        Files.delete(directory.resolve("new.sql"));
        assertThat(folder.isUntouched()).isFalse();
    }

    private void settle() throws Exception {
        FileTime longAgo = FileTime.fromMillis(System.currentTimeMillis() - 60_000);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, longAgo);
            }
        }
        var unused = looks();
        assertThat(folder.isUntouched()).isTrue();
    }

    @Test
    void waitsForTheEndOfASave() throws Exception {
        Files.writeString(orders, "");
        assertThat(texts(folder.look())).isEmpty();
        Files.writeString(orders, "SEL");
        assertThat(texts(folder.look())).isEmpty();
        Files.writeString(orders, "SELECT 4");

        assertThat(looks()).containsExactly("orders.sql: SELECT 4");
    }

    @Test
    void anotherFileInItsPlaceIsTheSameFile() throws Exception {
        Files.delete(orders);
        assertThat(texts(folder.look())).isEmpty();
        Files.writeString(directory.resolve(".orders.sql.swp"), "an editor's own");
        Files.move(
                Files.writeString(directory.resolve("4913"), "SELECT 5"), orders, StandardCopyOption.REPLACE_EXISTING);

        assertThat(looks()).containsExactly("orders.sql: SELECT 5");
    }

    @Test
    void tellsWhatIsGoneAndWhatComesBack() throws Exception {
        Files.delete(orders);
        assertThat(looks()).containsExactly("orders.sql: gone");
        Files.writeString(orders, "SELECT 1");
        assertThat(looks()).containsExactly("orders.sql: SELECT 1");
    }

    @Test
    void reportsBothHalvesOfARenameInOneLook() throws Exception {
        Files.move(orders, directory.resolve("sales.sql"));

        assertThat(java.util.stream.IntStream.range(0, 6)
                        .mapToObj(i -> texts(folder.look()))
                        .filter(look -> !look.isEmpty()))
                .containsExactly(List.of("orders.sql: gone", "sales.sql: SELECT 1"));
    }

    @Test
    void aFileThatKeepsChangingDoesNotHoldTheOthersBackForever() throws Exception {
        Files.writeString(orders, "SELECT 2");
        List<String> told = new ArrayList<>();
        for (int look = 0; look < 20; look++) {
            Files.writeString(directory.resolve("busy.sql"), "SELECT " + look);
            told.addAll(texts(folder.look()));
        }

        assertThat(told).containsExactly("orders.sql: SELECT 2");
    }

    @Test
    void reportsTheRemovalOfARenameNoLaterThanItsNewFileWhileAnotherKeepsChanging() throws Exception {
        List<String> told = new ArrayList<>();
        for (int look = 0; look < 30; look++) {
            Files.writeString(directory.resolve("busy.sql"), "SELECT " + look);
            if (look == 15) {
                Files.copy(orders, directory.resolve("sales.sql"));
            } else if (look == 16) {
                Files.delete(orders);
            }
            told.addAll(texts(folder.look()));
        }

        assertThat(told).containsExactly("orders.sql: gone", "sales.sql: SELECT 1");
    }

    @Test
    void saysThatAFileIsNoFolder() {
        assertThatThrownBy(() -> new SqlFolder(orders).first()).hasMessageContaining("is not a folder");
    }
}
