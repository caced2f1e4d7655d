package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.control.Revisions;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.running.RunningSql;
import io.millrace.server.supervisor.NextVersion;
import io.millrace.server.supervisor.Supervisor;
import io.millrace.server.supervisor.SupervisorState;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Waits until pipelines run what a client has defined, and passes its decisions on. Its methods throw {@code SqlFailure}. Thread-safe. */
public final class DdlPipelines {
    private final Revisions revisions;

    private final ProjectPipelineFactory factory;
    private final Function<String, @Nullable Supervisor> supervisors;
    private final PipelineControl control;
    private final DeployedRelations deployed;

    public DdlPipelines(
            ProjectPipelineFactory factory,
            Revisions revisions,
            Function<String, @Nullable Supervisor> supervisors,
            PipelineControl control,
            RemotePipelines elsewhere) {
        this.deployed = new DeployedRelations(factory.plans(), elsewhere, revisions);
        this.factory = factory;
        this.supervisors = supervisors;
        this.control = control;
        this.revisions = revisions;
    }

    DeployedRelations deployed() {
        return deployed;
    }

    /** Waits for what a committed draft has created. Returns the warnings. */
    List<String> awaitReadable(ProjectCatalog catalog, Draft draft, Runnable checkCanceled) {
        List<String> warnings = new ArrayList<>();
        for (String table : draft.tables.keySet()) {
            var unused = factory.editable().writer(table).present();
        }
        draft.created.forEach((name, created) -> {
            Definitions.Definition definition =
                    requireNonNull(DefinitionFiles.find(catalog, created.kind(), name.text()));
            catalog.writerOf(definition.create())
                    .ifPresent(own -> warnings.addAll(awaitCaughtUp(own, name.text(), created, checkCanceled)));
            // The client's choice is about the table that it has named, and not about the history of others.
            created.readers().stream()
                    .filter(reader -> created.redefining().contains(name.text())
                            && catalog.pipeline(reader.name()).isPresent()
                            && !isStopped(reader)
                            && !factory.redefinitions().isPostponed(reader.name()))
                    .forEach(reader -> warnings.addAll(awaitRunning(reader, OnChange.WAIT, checkCanceled)));
        });
        draft.indexed.forEach(name -> factory.servedTables()
                .find(name)
                .ifPresent(table -> table.indexes().build(table.moment().columns(), () -> {
                    checkCanceled.run();
                    return true;
                })));
        return warnings;
    }

    /** Returns the warnings, when the pipeline runs the SQL of its file. */
    private List<String> awaitRunning(Pipeline pipeline, OnChange choice, Runnable checkCanceled) {
        String name = pipeline.name();
        if (factory.plans().isRemote(pipeline)) {
            return List.of(
                    name
                            + " runs on a cluster, and does not have the change yet. 'millrace status' shows whether it is being deployed.");
        }
        Problem waiting = awaitOutcome(name, checkCanceled);
        if (waiting != null && choice != OnChange.WAIT) {
            control.apply(
                    name,
                    choice == OnChange.REBUILD ? PipelineControl.Action.REBUILD : PipelineControl.Action.KEEP_STATE);
            waiting = awaitOutcome(name, checkCanceled);
        }
        if (waiting != null) {
            throw new SqlFailure(SqlState.NEEDS_DECISION, waiting.message(), waiting.hint());
        }
        return List.of();
    }

    /** Why it waits for a decision; null if it runs. */
    private @Nullable Problem awaitOutcome(String name, Runnable checkCanceled) {
        long startNanos = System.nanoTime();
        return revisions
                .await(() -> outcome(name, System.nanoTime() - startNanos > Revisions.RETRY_NANOS), checkCanceled)
                .waiting();
    }

    /** Empty while it is on its way. */
    private Optional<SupervisorState> outcome(String name, boolean isOverdue) {
        Supervisor supervisor = supervisors.apply(name);
        if (supervisor == null && isOverdue) {
            throw failure(name + " does not run", "See 'millrace logs'.");
        }
        SupervisorState state = supervisor == null ? null : supervisor.stateAfterOrders();
        if (supervisor != null && state != null) {
            if (state.waiting() != null && state.fileProblem() == null) {
                return Optional.of(state);
            }
            requireNewest(state, isOverdue);
            requireActive(state, isOverdue);
            if (RunningSql.isShown(factory, supervisor, state)) {
                return Optional.of(state);
            }
        }
        if (isOverdue) {
            requireInputs(name, new HashSet<>());
        }
        return Optional.empty();
    }

    /** Returns the warnings. Only a client that is redefining the table waits for longer than a read does. */
    private List<String> awaitCaughtUp(Pipeline pipeline, String table, Draft.Created created, Runnable checkCanceled) {
        ServedTables served = factory.servedTables();
        return revisions.await(
                () -> {
                    List<String> warnings = awaitRunning(pipeline, created.onChange(), checkCanceled);
                    try {
                        served.read(served.find(table).stream().toList(), true)
                                .moments()
                                .values()
                                .forEach(TableMoment::requireAnswer);
                        return Optional.of(warnings);
                    } catch (MillraceException e) {
                        if (e.code() == ErrorCode.DATA) {
                            return Optional.of(List.of(String.valueOf(e.getMessage())));
                        }
                        if (!created.redefining().contains(table)) {
                            return Optional.of(List.of("Table " + table + " is still catching up with its input."));
                        }
                    }
                    requireInputs(pipeline.name(), new HashSet<>());
                    return Optional.empty();
                },
                checkCanceled);
    }

    /** Whether somebody has stopped it. */
    private boolean isStopped(Pipeline pipeline) {
        Supervisor supervisor = supervisors.apply(pipeline.name());
        return supervisor != null && supervisor.status().state() == State.STOPPED;
    }

    /** A pipeline does not catch up while one before it does not run. */
    private void requireInputs(String reader, Set<String> seen) {
        for (String table : factory.plans().readByName(reader)) {
            for (String writer : factory.plans().catalog().writersOf(table)) {
                if (seen.add(writer)) {
                    Supervisor supervisor = supervisors.apply(writer);
                    SupervisorState state = supervisor == null ? null : supervisor.stateAfterOrders();
                    if (state != null) {
                        requireActive(state, true);
                    }
                    requireInputs(writer, seen);
                }
            }
        }
    }

    private static void requireNewest(SupervisorState state, boolean isOverdue) {
        requireNo(state.fileProblem(), state.name(), true);
        NextVersion next = state.next();
        requireNo(next == null ? null : next.problem(), "the new version of " + state.name(), isOverdue);
        if (state.isBack()) {
            throw failure(
                    "this version of " + state.name() + " was rolled back",
                    "Send other SQL, or go forward with 'millrace rollback " + state.name() + "'.");
        }
    }

    private static void requireActive(SupervisorState state, boolean isOverdue) {
        requireNo(state.problem(), state.name(), isOverdue);
        if (state.phase() == State.STOPPED) {
            throw failure(state.name() + " is stopped", "Run 'millrace start " + state.name() + "'.");
        }
    }

    private static void requireNo(@Nullable Problem problem, String subject, boolean isOverdue) {
        if (problem != null && (isOverdue || problem.retryAtMillis() == null)) {
            throw failure(subject + " does not run: " + problem.message(), problem.hint());
        }
    }

    private static SqlFailure failure(String reason, @Nullable String hint) {
        return new SqlFailure(SqlState.SQL_UNAVAILABLE, "the definition is saved, but " + reason, hint);
    }
}
