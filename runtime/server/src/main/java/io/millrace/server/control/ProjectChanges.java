package io.millrace.server.control;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Removal;
import io.millrace.app.pipeline.RemovedStates;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangeControl;
import io.millrace.serve.pipeline.ChangeControl.History;
import io.millrace.serve.pipeline.ChangeControl.Point;
import io.millrace.serve.pipeline.ChangeControl.Version;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.change.PipelineRewind;
import io.millrace.server.change.StateExpiry;
import io.millrace.server.change.VersionChange;
import io.millrace.server.plan.ChangePlanner;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.supervisor.Supervisor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** Plans, applies and takes back changes of a running project. */
public final class ProjectChanges implements ChangeControl {
    private static final Pattern DRAFT = Pattern.compile("[\\w-]{1,100}");

    private final ProjectPipelineFactory factory;
    private final VersionChange.Context context;
    private final RemotePipelines elsewhere;
    private final StateExpiry expiry;
    private final ProjectLoop loop;
    private final Orders orders;

    /** Hands orders to the supervisors. */
    @FunctionalInterface
    public interface Orders {
        /** Waits for the order; returns the pipeline's status afterwards, or null if there is no such pipeline. */
        @Nullable
        PipelineStatus give(String name, Function<Supervisor, CompletableFuture<Void>> order);
    }

    public ProjectChanges(
            ProjectPipelineFactory factory,
            ProjectLoop loop,
            RemotePipelines elsewhere,
            StateExpiry expiry,
            Orders orders) {
        this.expiry = expiry;
        this.loop = loop;
        this.factory = factory;
        this.context = factory.changeContext();
        this.elsewhere = elsewhere;
        this.orders = orders;
    }

    /** Where files are put that are to be planned in place of a project's own. Whoever can write there can edit the project. */
    public static Path drafts(Path project) {
        return project.resolve(".millrace").resolve("drafts");
    }

    /** What the files in a folder would change in a project that does not run. */
    public static ChangePlan plan(
            PipelineRuntime runtime, Project project, RemotePipelines elsewhere, Path files, boolean comparesRows) {
        return new ChangePlanner(runtime, project, elsewhere, ChangePlanner.Server.stopped(project))
                .plan(files, comparesRows, null);
    }

    @Override
    public synchronized ChangePlan plan(@Nullable String draft, boolean comparesRows) {
        Path files = context.project().folder();
        if (draft != null) {
            if (!DRAFT.matcher(draft).matches()
                    || !Files.isDirectory(drafts(files).resolve(draft))) {
                throw new MillraceException(ErrorCode.NOT_FOUND, "There is no draft '" + draft + "'");
            }
            try {
                // The client replaces this path in errors, so both have to spell it alike.
                files = drafts(files).resolve(draft).toRealPath();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return new ChangePlanner(
                        context.runtime(),
                        context.project(),
                        elsewhere,
                        new ChangePlanner.Server(
                                factory.graph().shownVersions(),
                                factory.lifecycle().inputChanges(),
                                factory.catalog()))
                .plan(files, comparesRows, factory.starts()::awaitSnapshot);
    }

    @Override
    public long revision() {
        return loop.revisions().current();
    }

    @Override
    public long readFiles() {
        try {
            loop.readFiles().get(1, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The files cannot be read while an earlier change is not finished",
                    "See 'millrace status'.",
                    e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        return revision();
    }

    @Override
    public List<String> awaitRevision(long revision, Duration timeout) {
        return loop.revisions().awaitReached(revision, timeout);
    }

    @Override
    public @Nullable PipelineStatus applySafe(String name) {
        return order(name, supervisor -> supervisor.apply(OnChange.WAIT));
    }

    @Override
    public @Nullable PipelineStatus rollBackTo(String name, String version) {
        return order(
                name,
                supervisor -> supervisor.redecide(
                        () -> context.project().states().rollBackTo(name, script(name, supervisor), version),
                        name + " goes to version " + version + "."));
    }

    @Override
    public @Nullable String lossOfReset(String name, boolean resends) {
        PlannedScript wanted;
        try {
            wanted = factory.plans().plan(name);
        } catch (MillraceException e) {
            wanted = null; // an earlier version may run
        }
        if (elsewhere.has(name)) {
            return wanted == null ? "its sources are not known" : context.rule().lossOfReset(wanted);
        } else if (wanted != null) {
            factory.requireResettable(name, wanted, resends);
        }
        return context.rule().lossOfReset(name, wanted);
    }

    @Override
    public @Nullable PipelineStatus resetAndResend(String name) {
        return order(
                name,
                supervisor -> supervisor.change(
                        () -> factory.requireResettable(name, script(name, supervisor), true),
                        () -> factory.clear(name, script(name, supervisor), true),
                        name + " was reset, and sends all its rows again."));
    }

    @Override
    public @Nullable Rewound rewind(String name, Rewind request) {
        AtomicReference<PipelineRewind> prepared = new AtomicReference<>();
        PipelineStatus status = order(name, supervisor -> {
            Runnable prepare = () -> prepared.set(new PipelineRewind(
                    context,
                    name,
                    context.project()
                            .states()
                            .choose(name, script(name, supervisor))
                            .wanted(),
                    factory.plans().maintainedBy(name),
                    request));
            Runnable rewind = () -> {
                prepare.run(); // the last snapshot may have displaced the point
                factory.starts().forget(name);
                PipelineRewind ready = Objects.requireNonNull(prepared.get());
                ready.run();
                factory.acceptForReadersOf(ready.resentTables());
            };
            return supervisor.change(prepare, rewind, name + " was rewound.");
        });
        PipelineRewind done = prepared.get();
        if (status != null && done == null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, name + " is busy, and is rewound afterwards", "See 'millrace logs'.", null);
        }
        return status == null || done == null ? null : new Rewound(status, done.pointMillis(), done.notes());
    }

    @Override
    public @Nullable History history(String name) {
        PipelineStates states = context.project().states();
        if (!states.pipelines().contains(name)) {
            return factory.plans().catalog().pipeline(name).isEmpty() ? null : new History(List.of(), List.of(), null);
        }
        List<Point> points = new ArrayList<>();
        context.transitions().points(name).forEach(point -> points.add(0, new Point(point.millis(), point.version())));
        return new History(
                states.history(name).stream()
                        .map(each ->
                                new Version(each.id(), each.sinceMillis(), each.isCurrent(), summary(each.script())))
                        .toList(),
                points,
                removal(name));
    }

    @Override
    public List<Removed> removed() {
        List<Removed> all = new ArrayList<>();
        for (String name : new TreeSet<>(context.project().states().pipelines())) {
            try {
                Optional.ofNullable(removal(name)).ifPresent(all::add);
            } catch (MillraceException e) {
                // The history of that pipeline reports its damaged folder.
            }
        }
        return all;
    }

    private @Nullable Removed removal(String name) {
        PipelineStates states = context.project().states();
        Removal removal = new RemovedStates(states, context.transitions()).find(name);
        if (removal == null) {
            return null;
        }
        String summary = states.history(name).stream()
                .findFirst()
                .map(last -> summary(last.script()))
                .orElse("");
        return new Removed(
                name, summary, removal.sinceMillis(), expiry.expiresMillis(removal), removal.isStateDeleted());
    }

    /** Its tables and what they are made of; the SQL itself may hold passwords. */
    private static String summary(PlannedScript script) {
        return describe(script.sinks()) + " from "
                + script.sources().stream().map(PlannedTable::name).collect(Collectors.joining(", "));
    }

    private static String describe(List<PlannedTable> tables) {
        return tables.stream()
                .map(table -> table.columns().stream()
                        .map(PlannedTable.Column::name)
                        .filter(column -> !column.startsWith("$"))
                        .collect(Collectors.joining(", ", table.name() + " (", ")")))
                .collect(Collectors.joining(", "));
    }

    private @Nullable PipelineStatus order(String name, Function<Supervisor, CompletableFuture<Void>> order) {
        if (elsewhere.has(name)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    name + " runs on a cluster",
                    "Bring it back with 'millrace deploy --to here'.",
                    null);
        }
        return orders.give(name, order);
    }

    private static PlannedScript script(String name, Supervisor supervisor) {
        PlannedScript script = supervisor.script();
        if (script == null) {
            throw new MillraceException(
                    ErrorCode.USAGE, "The SQL of " + name + " cannot run as it is", "Fix the file first.", null);
        }
        return script;
    }
}
