package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.SourceCoverage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileNotesTest {
    private final FileNotes notes = new FileNotes();
    private final Map<String, Long> positions = new HashMap<>();

    @TempDir
    private Path folder;

    private String split(int file) {
        return folder.resolve(file + ".csv").toString();
    }

    private void read(int files) {
        for (int file = 0; file < files; file++) {
            notes.put(split(file), new FileNote(9, file, 9, 0, 3, 9, true));
            positions.put(split(file), 3L);
        }
    }

    @Test
    void onlyTheLatestDeletedFilesKeepTheirNotes() throws IOException {
        read(5_000);
        positions.put(split(1), 2L); // the state lacks its last row

        assertThat(notes.forgetDeleted(Set.of(split(0)), positions)).hasSize(4_998 - FileNotes.DELETED_NOTES_KEPT);

        assertThat(FileNotes.parse(notes.text()))
                .hasSize(FileNotes.DELETED_NOTES_KEPT + 2)
                .containsKeys(split(0), split(1), split(4_999));
        FileNotes afterRestart = new FileNotes();
        afterRestart.recall(notes.text(), true);
        assertThat(afterRestart.hasForgotten(split(2))).isTrue();
        assertThat(afterRestart.hasForgotten(split(0))).isFalse();
        assertThat(afterRestart.hasForgotten(split(5_000))).isFalse();
        assertThat(afterRestart.text()).isEqualTo(notes.text());
    }

    @Test
    void aNewerFileWithThePathOfAForgottenOneGetsAnotherSplit() throws IOException {
        read(3_000);
        notes.markDeleted(Set.of());
        notes.forgetDeleted(Set.of(), positions);
        Path newer = Files.writeString(Path.of(split(1)), "new");
        Path restored = Files.setLastModifiedTime(Files.writeString(Path.of(split(2)), "old"), FileTime.fromMillis(0));

        notes.readmitIfNewer(newer);
        notes.readmitIfNewer(restored);

        assertThat(notes.hasForgotten(notes.splitOf(newer))).isFalse();
        assertThat(notes.hasForgotten(notes.splitOf(restored))).isTrue();
    }

    @Test
    void forgottenFilesStillBelongToTheHistory() {
        read(3_000);
        SourceCoverage before = new SourceCoverage(notes.text(), Map.of(), List.of());
        notes.forgetDeleted(Set.of(), positions);
        SourceCoverage after = new SourceCoverage(notes.text(), Map.of(), List.of());
        FileNotes onlyLatest = new FileNotes();
        FileNotes.parse(notes.text()).forEach(onlyLatest::put);

        assertThat(FileHistory.includes(after, before)).isTrue();
        assertThat(FileHistory.includes(before, after)).isTrue();
        assertThat(FileHistory.includes(new SourceCoverage(onlyLatest.text(), Map.of(), List.of()), after))
                .isFalse();
    }

    @Test
    void aFewDeletedFilesChangeNothing() {
        read(100);
        String before = notes.text();

        assertThat(notes.forgetDeleted(Set.of(), positions)).isEmpty();
        assertThat(notes.text()).isEqualTo(before);
    }

    @Test
    void theSecondFormatOpens() {
        String text = "files 2\0" + "TJprZQSwHJA=" + "\0" + "9 1 9 0 3 9 1\0/in/b.csv";

        assertThat(FileNotes.deleted(text).contains("/in/a.csv")).isTrue();
        assertThat(FileNotes.parse(text)).containsOnlyKeys("/in/b.csv");
    }

    @Test
    void theFirstFormatOpens() {
        assertThat(FileNotes.parse("files 1\0" + "9 1 9 0 3 9 1\0/in/b.csv")).containsOnlyKeys("/in/b.csv");
    }

    @Test
    void theThirdFormatKnowsDeletedFilesAndTheirSuccessors() throws IOException {
        Path file = Files.writeString(Path.of(split(0)), "third");
        notes.recall(
                "files 3\0\0" + "9 1 9 0 3 9 1 deleted\0" + file + "\0" + "9 2 9 0 3 9 1 deleted\0" + file + "//2",
                true);
        assertThat(notes.readmit(file)).isTrue();
        assertThat(notes.splitOf(file)).isEqualTo(file + "//3");
    }

    @Test
    void aSuccessorThatWasOpenedAfterTheSnapshotIsNoChange() throws IOException {
        read(1);
        Files.writeString(Path.of(split(0)), "second");
        assertThatThrownBy(() -> new FileNotes().recall(notes.text(), true)).isInstanceOf(ChangedInputException.class);

        FileNotes afterCrash = new FileNotes();
        afterCrash.register(split(0) + "//2");
        afterCrash.recall(notes.text(), true);
        assertThat(afterCrash.splitOf(Path.of(split(0)))).endsWith("//2");
    }
}
