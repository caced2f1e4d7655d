package io.millrace.app.backup;

import io.millrace.backbone.BrokerFiles;
import io.millrace.backbone.WritePause;
import io.millrace.base.AtomicFile;
import io.millrace.server.catalog.storage.CatalogKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The files of a project at one moment, as a crash at that moment would have left them.
 *
 * <p>Writes to the embedded broker are paused, and its files are listed twice. They only grow, so equal listings prove that the log did not
 * change in between: transactions, compaction and retention are all seen at the same instant. The state of the pipelines is pinned between
 * the two listings. So it has the record of every epoch that is in the log, and has read and delivered nothing that is not.
 *
 * @param pauseMillis the longest time for which writes were paused
 */
record ProjectImage(List<PinnedFiles.Entry> files, long pauseMillis) {
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The folders of {@code .millrace} that hold definitions. */
    private static final List<String> DEFINITIONS = List.of("columns", "deployed");

    /** @param pins keeps the files readable until it is closed */
    static ProjectImage take(ProjectLayout project, PinnedFiles pins, JobStates jobs) throws IOException {
        var unused = project.format().read(); // a later format may have files that are not known here
        // With an external broker, a job and its checkpoints outlive this machine together with the log.
        try (JobStates.Paused paused = (project.data() == null ? JobStates.SKIP : jobs).pause()) {
            ProjectImage image = take(project, pins, paused);
            if (!paused.effects().isEmpty()) {
                Path note = RestoreEffects.jobsFile(project);
                AtomicFile.write(note, String.join("\n", paused.effects()));
                image.files()
                        .addAll(pins.pinFolder(
                                project.marks(),
                                ProjectLayout.FILES + ".millrace/",
                                (path, name, isFolder) -> path.equals(note),
                                name -> true,
                                name -> false));
            }
            return image;
        }
    }

    private static ProjectImage take(ProjectLayout project, PinnedFiles pins, JobStates.Paused jobs)
            throws IOException {
        Path data = project.data();
        ProjectImage core =
                data == null ? new ProjectImage(states(project, pins), 0) : logAndStates(project, data, pins);
        // Before the files, so that it claims no DDL which they lack.
        List<PinnedFiles.Entry> revision = pins.pinFolder(
                project.marks().resolve("catalog"),
                ProjectLayout.FILES + ".millrace/catalog/",
                ProjectImage::isFinished,
                name -> true,
                name -> false);
        // These are taken later: newer SQL is only an edit, and files that a sink has written are only ahead.
        List<PinnedFiles.Entry> files = pins.pinFolder(
                project.folder(),
                ProjectLayout.FILES,
                (path, name, isFolder) -> isProjectFile(project, path, name, isFolder),
                name -> name.startsWith(".") && !name.endsWith(".swp"), // the journals and open files of sinks
                name -> name.startsWith(".epochs="));
        for (String name : DEFINITIONS) {
            files.addAll(PinnedFiles.scan(
                    project.marks().resolve(name),
                    ProjectLayout.FILES + ".millrace/" + name + "/",
                    (path, file, isFolder) ->
                            isFinished(path, file, isFolder) && !jobs.isRecord().test(file)));
        }
        files.addAll(PinnedFiles.scan(project.secure(), ProjectLayout.SECURE, ProjectImage::isFinished));
        files.addAll(pins.pinFolder(
                project.home(),
                data == null ? ProjectLayout.FILES + ".millrace/" : ProjectLayout.LOG,
                (path, name, isFolder) -> path.equals(project.protection())
                        || path.equals(project.timeZone())
                        || path.equals(project.format().file())
                        || name.equals(CatalogKey.FILE),
                name -> true,
                name -> false));
        files.addAll(revision);
        files.addAll(core.files());
        return new ProjectImage(files, core.pauseMillis());
    }

    private static boolean isFinished(Path unused, String name, boolean isFolder) {
        return isFolder ? !name.startsWith(".") : !name.endsWith(".tmp");
    }

    private static boolean isProjectFile(ProjectLayout project, Path path, String name, boolean isFolder) {
        if (!isFolder) {
            return true;
        }
        return !name.startsWith(".")
                && !name.equals("lost+found")
                && !path.equals(project.data())
                && !path.equals(project.secure())
                && !Files.exists(path.resolve(BackupRepository.MARKER))
                && !Files.exists(path.resolve(StateStore.MARKER));
    }

    private static ProjectImage logAndStates(ProjectLayout project, Path data, PinnedFiles pins) throws IOException {
        // Opens the files ahead, so that the pause only has to list them.
        var unused = pins.pin(log(data));
        var unusedToo = states(project, pins);
        long beganNanos = System.nanoTime();
        WritePause pause = WritePause.begin(data);
        try (pause) {
            List<PinnedFiles.Entry> before = log(data);
            for (int attempt = 0; attempt < 3 || System.nanoTime() - beganNanos < MAX_PAUSE_NANOS; attempt++) {
                List<PinnedFiles.Entry> files = pins.pin(before);
                List<PinnedFiles.Entry> states = states(project, pins);
                List<PinnedFiles.Entry> after = log(data);
                if (files != null && before.equals(after)) {
                    files.addAll(states);
                    return new ProjectImage(files, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
                }
                before = after;
            }
        }
        throw new PinnedFiles.ChangedException("the log in " + data + " kept changing while writes were paused");
    }

    private static List<PinnedFiles.Entry> log(Path data) throws IOException {
        Path kafka = BrokerFiles.kafkaFolder(data);
        return PinnedFiles.scan(
                kafka,
                ProjectLayout.LOG + kafka.getFileName() + "/",
                (path, name, isFolder) -> BrokerFiles.isNeeded(name, isFolder));
    }

    private static List<PinnedFiles.Entry> states(ProjectLayout project, PinnedFiles pins) throws IOException {
        List<PinnedFiles.Entry> files = new ArrayList<>();
        for (Map.Entry<String, Path> pipeline : Storage.list(project.states()).entrySet()) {
            if (Files.isDirectory(pipeline.getValue())) {
                files.addAll(StateFiles.pin(pins, pipeline.getValue(), ProjectLayout.STATE + pipeline.getKey() + "/"));
            }
        }
        return files;
    }
}
