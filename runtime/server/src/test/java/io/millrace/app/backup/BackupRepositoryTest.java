package io.millrace.app.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupRepositoryTest {
    @TempDir
    private Path folder;

    private ProjectLayout project;
    private BackupRepository repository;
    private Path segment;

    @BeforeEach
    void createProject() throws IOException {
        project = layout(folder.resolve("shop"));
        repository = new BackupRepository(project.folder().resolve("backups").toString());
        segment = project.home().resolve("kafka/orders-0/00000000000000000000.log");
        byte[] events = new byte[5 << 20];
        new Random(1).nextBytes(events);
        AtomicFile.write(segment, events);
        project.format().write(ProjectFormat.CURRENT);
        for (String name : List.of(
                "a.sql",
                ".git/config",
                ".millrace/up.log",
                ".millrace/secure/users.json",
                ".millrace/broker/kafka/orders-0/00000000000000000000.index",
                ".millrace/broker/pipelines/a/1f/snapshot-1",
                ".millrace/broker/pipelines/a/1f/snapshot-9.new",
                ".millrace/broker/pipelines/a/1f/lock",
                ".millrace/broker/pipelines/a/delivered/t",
                ".millrace/broker/pipelines/a/points/p")) {
            AtomicFile.write(project.folder().resolve(name), name);
        }
    }

    private static ProjectLayout layout(Path root) {
        return new ProjectLayout(root, root.resolve(".millrace/broker"), root.resolve(".millrace/secure"));
    }

    private ProjectLayout restore(@Nullable String id, String name) {
        Path target = folder.resolve(name);
        return Restore.of(repository, id).into(target, () -> layout(target));
    }

    private static List<String> files(Path root) throws IOException {
        return PinnedFiles.scan(root, "", (path, name, isFolder) -> true).stream()
                .map(PinnedFiles.Entry::name)
                .toList();
    }

    @Test
    void storesWhatIsNewAndExpiresWhatIsOld() throws IOException {
        String first = repository.add(project, JobStates.SKIP, 2, true).id();
        Files.writeString(segment, "more", StandardOpenOption.APPEND);
        assertThat(repository.add(project, JobStates.SKIP, 2, true).writtenBytes())
                .isEqualTo((1 << 20) + 4);

        assertThat(files(restore(first, "first").folder()))
                .containsExactlyInAnyOrder(
                        "a.sql",
                        ".millrace/secure/users.json",
                        ".millrace/broker/identity",
                        ".millrace/broker/format",
                        ".millrace/broker/kafka/orders-0/00000000000000000000.log",
                        ".millrace/broker/pipelines/a/1f/snapshot-1",
                        ".millrace/broker/pipelines/a/delivered/t");
        Path relative = project.folder().relativize(segment);
        assertThat(folder.resolve("first").resolve(relative)).hasSize(5 << 20);

        Path chunks = Path.of(repository.location(), "chunks");
        int before = files(chunks).size();
        assertThat(repository.add(project, JobStates.SKIP, 2, true).writtenBytes())
                .isZero();
        assertThat(repository.ids()).hasSize(2).doesNotContain(first);
        assertThat(files(chunks)).hasSize(before - 1);
        assertThat(restore(null, "last").folder().resolve(relative)).hasSameBinaryContentAs(segment);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(chunks)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(
                        chunks.resolve(files(chunks).get(0)))))
                .isEqualTo("rw-------");
    }

    @Test
    void aNewBackupSurvivesARuleThatExpiresOldPieces() throws IOException {
        repository.add(project, JobStates.SKIP, 2, true);
        FileTime old = FileTime.from(Instant.now().minus(Storage.MAX_AGE.multipliedBy(2)));
        Collection<Path> pieces =
                Storage.list(Path.of(repository.location(), "chunks")).values();
        for (Path piece : pieces) {
            Files.setLastModifiedTime(piece, old);
        }

        repository.add(project, JobStates.SKIP, 2, true);
        for (Path piece : pieces) {
            if (!Storage.isFresh(piece)) {
                Files.delete(piece);
            }
        }

        assertThat(restore(null, "last").folder().resolve(project.folder().relativize(segment)))
                .hasSameBinaryContentAs(segment);
    }

    @Test
    void anInterruptedBackupLeavesTheEarlierOnes() throws IOException {
        String first = repository.add(project, JobStates.SKIP, 1, true).id();
        Files.writeString(project.folder().resolve("b.sql"), "b");
        Files.writeString(project.folder().resolve("c.sql"), "c");
        // A folder in the place of the second new chunk.
        Path obstacle = Path.of(repository.location(), "chunks", Storage.sha256(new byte[] {'c'}, 0, 1), "x");
        Files.createDirectories(obstacle);
        assertThatThrownBy(() -> repository.add(project, JobStates.SKIP, 1, true))
                .hasMessageContaining("failed");

        assertThat(repository.ids()).containsExactly(first);
        Restore.of(repository, null).verify();
    }

    @Test
    void aRestoreRefusesDamageAndUsedFolders() throws IOException {
        var unused = repository.add(project, JobStates.SKIP, 0, true);
        assertThatThrownBy(() -> restore(null, "shop")).hasMessageContaining("is not empty");
        assertThat(segment).exists();
        assertThatThrownBy(() -> restore("20240101-000000-000", "other")).hasMessageContaining("There is no backup");

        byte[] users = ".millrace/secure/users.json".getBytes(StandardCharsets.UTF_8);
        Files.write(
                Path.of(repository.location(), "chunks", Storage.sha256(users, 0, users.length)),
                new byte[users.length]);
        assertThatThrownBy(() -> restore(null, "other")).hasMessageContaining("users.json is damaged");
        assertThat(folder.resolve("other")).isEmptyDirectory();
    }

    @Test
    void aHalfRestoredFolderDoesNotStart() {
        var unused = repository.add(project, JobStates.SKIP, 0, true);
        Path target = folder.resolve("other");
        var unusedToo = Restore.of(repository, null).into(target, () -> {
            assertThatThrownBy(() -> Restore.requireFinished(target)).hasMessageContaining("did not finish");
            return layout(target);
        });
        Restore.requireFinished(target);
    }

    @Test
    void othersDoNotExpireTheBackupsOfAProject() {
        var unused = repository.add(project, JobStates.SKIP, 1, false);
        assertThatThrownBy(() -> repository.add(layout(folder.resolve("new")), JobStates.SKIP, 1, true))
                .hasMessageContaining("another project");
        ProjectLayout copy = restore(null, "copy");
        assertThatThrownBy(() -> repository.add(copy, JobStates.SKIP, 1, false)).hasMessageContaining("another copy");

        assertThat(repository.add(copy, JobStates.SKIP, 1, true).expired()).isEqualTo(1);
        assertThatThrownBy(() -> repository.add(project, JobStates.SKIP, 1, false))
                .hasMessageContaining("another copy");
    }

    @Test
    void aRequestCannotNameALocation() {
        try (Backups backups =
                new Backups(project, JobStates.SKIP, new Backups.Settings(null, null, 1, false), (name, text) -> {})) {
            assertThatThrownBy(() -> backups.backUp("../a.sql")).hasMessageContaining("cannot read this request");
            assertThatThrownBy(() -> backups.backUp(null)).hasMessageContaining("No location");
        }
        assertThat(Rights.ofPage("POST", "/api/backups")).isEqualTo(Role.OPERATE);
    }

    @Test
    void pinsTakeNoDescriptorsAndLeaveNoLinks() throws IOException {
        Path pipeline = Files.createDirectories(project.states().resolve("large"));
        for (int i = 0; i < 1_000; i++) {
            Files.writeString(pipeline.resolve("cold-" + i), "rows");
        }
        Path abandoned = Files.createDirectory(project.home().resolve("pinned-by-a-killed-process"));
        Pins.removeAbandoned(project.home());
        assertThat(abandoned).doesNotExist();
        Set<String> names = Storage.list(project.home()).keySet();
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long before = system.getOpenFileDescriptorCount();

        try (PinnedFiles pins = new PinnedFiles(project.home())) {
            List<PinnedFiles.Entry> pinned = StateFiles.pin(pins, pipeline, "");
            assertThat(system.getOpenFileDescriptorCount() - before).isLessThan(100);

            Pins.removeAbandoned(project.home());
            FileTrees.delete(pipeline);
            assertThat(repository.chunks().store(pinned, List.of())).hasSize(1_000);
        }
        assertThat(Storage.list(project.home())).containsOnlyKeys(names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pinnedFilesOutliveRenamesAndDeletions(boolean canLink) throws IOException {
        Path pipeline = project.states().resolve("a");
        try (PinnedFiles pins = new PinnedFiles(canLink ? project.home() : folder.resolve("missing"))) {
            List<PinnedFiles.Entry> pinned = StateFiles.pin(pins, pipeline, "");
            AtomicFile.write(pipeline.resolve("1f/snapshot-1"), "replaced");
            FileTrees.delete(pipeline.resolve("delivered"));
            ChunkStore chunks = repository.chunks();
            for (StoredFile file : chunks.store(pinned, List.of())) {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                chunks.read(file, out);
                assertThat(out.toString(StandardCharsets.UTF_8)).endsWith("pipelines/a/" + file.name());
            }
            assertThat(pinned).hasSize(2);
        }
    }

    @Test
    void readsTheFirstFormat() throws IOException {
        Path file = Files.writeString(folder.resolve("manifest"), """
                millrace copy 1 23a0b018a6845095dccb7573bdce59cd4cb5a1820c103737561e483d0e425754
                {"takenAtMillis":7,"origin":{"project":"p","copy":"c"},"hasLog":true,"files":[{"name":"project/a.sql","size":1,"modifiedMillis":5,"identity":"i","chunks":["ca97"]}]}""");
        assertThat(Document.read(file, Manifest.class))
                .isEqualTo(new Manifest(
                        7,
                        new Identity("p", "c"),
                        true,
                        List.of(new StoredFile("project/a.sql", 1, 5, "i", List.of("ca97")))));
    }
}
