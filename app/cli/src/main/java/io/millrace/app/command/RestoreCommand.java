package io.millrace.app.command;

import io.millrace.app.backup.BackupRepository;
import io.millrace.app.backup.ProjectLayout;
import io.millrace.app.backup.Restore;
import io.millrace.app.backup.UnconfirmedRestore;
import io.millrace.app.control.FolderOption;
import io.millrace.app.pipeline.ResumedText;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace restore}: a project folder from a backup. */
@Command(
        name = "restore",
        description = "Restore a backup into an empty folder, and list the sinks that may get rows again.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RestoreCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "LOCATION",
            description = "Where the backups are: a folder, or s3://BUCKET/PREFIX.")
    private String location = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FOLDER",
            description = "A new or empty folder for the project. Default: the current one.")
    private @Nullable Path argument;

    @Mixin
    private FolderOption project = new FolderOption();

    @Option(names = "--backup", paramLabel = "ID", description = "Which backup. Default: the newest.")
    private @Nullable String id;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "The folder for the broker's log. Default: the one in the project's settings, else FOLDER/.millrace/broker.")
    private @Nullable Path data;

    @Option(names = "--list", description = "Only list the backups, oldest first.")
    private boolean lists;

    @Option(names = "--verify", description = "Only read the backup and verify its checksums.")
    private boolean verifies;

    @Override
    public Integer call() throws IOException {
        BackupRepository repository = new BackupRepository(location);
        if (lists) {
            return list(repository);
        }
        Restore restore = Restore.of(repository, id);
        if (verifies) {
            restore.verify();
            System.out.println("Backup " + restore.id() + " is intact.");
            return 0;
        } else if (data != null && !restore.hasLog()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "Backup " + restore.id() + " has no log for --data: the project used an external broker",
                    "Leave the option out.",
                    null);
        }
        report(restore, restore.into(folder(), () -> layout(restore)));
        return 0;
    }

    private static int list(BackupRepository repository) {
        List<String> ids = repository.ids();
        for (String each : ids) {
            try {
                Restore backup = Restore.of(repository, each);
                System.out.println(each + "   " + time(backup) + "   " + ResumedText.size(backup.bytes()));
            } catch (MillraceException e) {
                System.out.println(each + "   unreadable");
            }
        }
        if (ids.isEmpty()) {
            System.err.println("There is no backup in " + repository.location() + ".");
        }
        return ids.isEmpty() ? 1 : 0;
    }

    private static Instant time(Restore backup) {
        return backup.takenAt().truncatedTo(ChronoUnit.SECONDS);
    }

    private ProjectLayout layout(Restore restore) {
        UpCommand up = ServiceSettings.upOfAnyRelease(folder());
        return up.layout(!restore.hasLog() ? null : data != null ? data : up.configuredData());
    }

    private void report(Restore restore, ProjectLayout project) throws IOException {
        System.out.println("Restored backup " + restore.id() + " of " + time(restore) + " into " + project.folder()
                + ": " + ResumedText.size(restore.bytes()) + ", all checksums verified.");
        System.out.println(
                restore.hasLog()
                        ? "Events that arrived later are not in it. Served tables and the topics of its broker are consistent."
                        : "It has no log, because the broker is external. A pipeline that has delivered more since then waits for"
                                + " a decision.");
        List<String> effects = UnconfirmedRestore.effects(folder());
        System.out.println(
                effects.isEmpty() ? "Nothing repeats: no pipeline writes outside the log." : "Outside the backup:");
        effects.forEach(effect -> System.out.println("  " + effect));
        Path secure = ServiceSettings.upOfAnyRelease(folder()).layout(null).secure();
        if (!secure.equals(project.secure())) {
            System.out.println(
                    "The users of the backup are in " + project.secure() + ", because " + secure + " is in use.");
        }
        System.out.println((effects.isEmpty() ? "Start it" : "When the original has stopped, start it")
                + " with: millrace up " + folder() + (data == null ? "" : " --data " + data)
                + (effects.isEmpty() ? "" : " --confirm-restore"));
    }

    private Path folder() {
        return project.givenOr(argument).orElse(Path.of("."));
    }
}
