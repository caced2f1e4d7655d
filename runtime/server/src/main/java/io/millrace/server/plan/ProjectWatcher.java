package io.millrace.server.plan;

import io.millrace.app.pipeline.EarlierScripts;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.project.SqlFolder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the files of a project, and reports which pipelines have changed, including those that depend on a changed file. */
public final class ProjectWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ProjectWatcher.class);

    private final Project project;
    private final SqlFolder folder;
    private final RemotePipelines elsewhere;
    private final ProjectPlans plans;
    private final RetainedLayers layout;

    private final Consumer<SqlFolder.Change> onFileChange;
    private final Map<String, ProjectFile> files = new TreeMap<>();
    private final Map<String, Reported> reported = new LinkedHashMap<>();
    private final Queue<SqlFolder.Change> unreported = new ArrayDeque<>();

    private FunctionFolder functions;

    /** Whether files have changed since the pipelines were last reported. */
    private boolean isOutdated;

    /**
     * A pipeline is new or may have another plan, or it is gone.
     *
     * @param isInOtherFile whether its own file is unchanged
     */
    public record Change(Pipeline pipeline, boolean isGone, boolean isInOtherFile) {}

    private record Reported(Pipeline pipeline, Object fingerprint) {}

    /** @param plans gets every new catalog */
    public ProjectWatcher(
            Project project, RemotePipelines elsewhere, ProjectPlans plans, Consumer<SqlFolder.Change> onFileChange) {
        this.project = project;
        this.folder = new SqlFolder(project.folder());
        this.functions = FunctionFolder.of(project.folder());
        this.elsewhere = elsewhere;
        this.plans = plans;
        this.layout = new RetainedLayers(project, plans.runtime(), elsewhere);
        this.onFileChange = onFileChange;
    }

    /**
     * All pipelines, each after those that it reads.
     *
     * @throws MillraceException if there is no such folder
     */
    public List<Change> first() {
        folder.first().forEach(this::take);
        return update();
    }

    /** Repeats {@link #first}, after some files have been written. */
    public List<Change> firstWith(Set<String> paths) {
        folder.readNow(paths).forEach(this::take);
        reported.clear();
        return update();
    }

    /**
     * What has changed since the last call that succeeded; pipelines that are gone come first, since others may take their tables.
     */
    public List<Change> look() {
        return report(folder.look());
    }

    /** See {@link SqlFolder#isUntouched}. */
    public boolean isUntouched() {
        return !isOutdated && folder.isUntouched();
    }

    /** The same without waiting for an editor to finish. */
    public List<Change> lookAtOnce() {
        return report(folder.lookAtOnce());
    }

    /** The same for the files that DDL has just changed. */
    public List<Change> lookAt(Set<String> paths) {
        return report(folder.readNow(paths));
    }

    private List<Change> report(List<SqlFolder.Change> read) {
        unreported.addAll(read);
        while (!unreported.isEmpty()) {
            take(unreported.element());
            unreported.remove();
            isOutdated = true;
        }
        if (!isOutdated
                && plans.remoteFiles().equals(remoteFiles())
                && plans.hosted().equals(elsewhere.hosted())) {
            return List.of();
        }
        isOutdated = true;
        Map<String, Reported> before = new LinkedHashMap<>(reported);
        try {
            List<Change> changes = update();
            isOutdated = false;
            return changes;
        } finally {
            if (isOutdated) {
                reported.clear();
                reported.putAll(before);
            }
        }
    }

    /**
     * A command has changed a pipeline, so layers that were kept for its state or for that of its readers may no longer be. Returns whether
     * the next {@link #look} has to decide that.
     */
    public boolean reconsiderLayers() {
        layout.forgetOutcomes();
        isOutdated |= !layout.notes().isEmpty();
        return isOutdated;
    }

    /** See {@link RetainedLayers#notes}. */
    public Map<String, String> notes() {
        return layout.notes();
    }

    public boolean exists(ProjectFile file) {
        return files.containsKey(file.path());
    }

    private Set<String> remoteFiles() {
        Set<String> remote = new HashSet<>(files.keySet());
        remote.removeIf(path -> !elsewhere.hasFile(ProjectFiles.pipelineName(path)));
        return remote;
    }

    private void take(SqlFolder.Change change) {
        if (change.file().equals(folder.functions())) {
            functions = FunctionFolder.of(project.folder());
            return;
        }
        String path = ProjectFiles.relative(project.folder(), change.file());
        ByteBuffer content = change.content();
        if (!elsewhere.hasFile(ProjectFiles.pipelineName(path))) {
            onFileChange.accept(change);
        }
        if (content == null) {
            files.remove(path);
        } else {
            files.put(path, ProjectFile.read(path, () -> decode(change.file(), content), project.variables()));
        }
    }

    private List<Change> update() {
        Map<String, String> running = new HashMap<>();
        reported.forEach((name, each) ->
                running.put(name, each.pipeline().file().source().name()));
        ProjectCatalog written = new ProjectCatalog(
                List.copyOf(files.values()),
                functions,
                project.variables(),
                new ProjectCatalog.Options(
                        project.runFolders(), this::hasStateAsOnePipeline, layout.storedVersions(running)));

        Set<String> remote = remoteFiles();
        Map<String, RemotePipelines.Hosted> hosted = elsewhere.hosted();
        ProjectCatalog catalog = layout.adapt(written);
        plans.use(catalog, remote, hosted);
        Map<String, Pipeline> local = new LinkedHashMap<>();
        catalog.pipelines().stream()
                .filter(each -> !plans.isRemote(each))
                .forEach(each -> local.put(each.name(), each));
        List<Change> changes = new ArrayList<>();
        Map<String, Boolean> isBroken = new HashMap<>();
        for (Reported before : List.copyOf(reported.values())) {
            Pipeline pipeline = before.pipeline();
            // A typo can hide a statement, so nothing ends until its file is right again.
            boolean stays = local.containsKey(pipeline.name())
                    || (!plans.isRemote(pipeline)
                            && !pipeline.statements().isEmpty()
                            && isBroken.computeIfAbsent(pipeline.file().path(), this::hasError));
            if (!stays) {
                reported.remove(pipeline.name());
                changes.add(new Change(pipeline, true, false));
            }
        }
        for (Pipeline pipeline : local.values()) {
            Reported now = new Reported(pipeline, catalog.fingerprint(pipeline));
            Reported before = reported.put(pipeline.name(), now);
            if (before == null || !before.fingerprint().equals(now.fingerprint())) {
                SqlFile source = pipeline.file().source();
                changes.add(new Change(
                        pipeline,
                        false,
                        before != null && before.pipeline().file().source().equals(source)));
            }
        }
        return changes;
    }

    /** A file whose planning fails unexpectedly counts as wrong. Its supervisors report that, and other files are not held up. */
    private boolean hasError(String path) {
        try {
            return plans.hasError(path);
        } catch (RuntimeException e) {
            LOG.warn("{} could not be planned.", path, e);
            return true;
        }
    }

    private boolean hasStateAsOnePipeline(ProjectFile file) {
        Script script = file.script();
        String pipeline = ProjectFiles.pipelineName(file.path());
        return script != null
                && Files.isDirectory(project.states().root().resolve(pipeline))
                && EarlierScripts.load().ranAsOnePipeline(project.states(), pipeline, script);
    }

    private static SqlFile decode(Path file, ByteBuffer content) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(content.duplicate())
                    .toString();
            return new SqlFile(file.toString(), text);
        } catch (CharacterCodingException e) {
            throw new MillraceException(ErrorCode.USAGE, "File " + file + " is not UTF-8 text", null, e);
        }
    }
}
