package io.millrace.server.running;

import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableState;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.supervisor.Supervisor;
import io.millrace.server.supervisor.SupervisorState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tells whether the tables of some pipelines have the rows of the SQL in the project's files. Thread-safe. */
public final class RunningSql {
    private final ProjectPipelineFactory factory;
    private final Function<String, @Nullable Supervisor> supervisors;

    public RunningSql(ProjectPipelineFactory factory, Function<String, @Nullable Supervisor> supervisors) {
        this.factory = factory;
        this.supervisors = supervisors;
    }

    /** Whether none of them has an edit that has failed, waits, catches up or was rolled back. */
    boolean runTheirFiles(Set<String> pipelines) {
        return pipelines.stream().allMatch(this::runsItsFile);
    }

    private boolean runsItsFile(String name) {
        ProjectPlans plans = factory.plans();
        RemotePipelines.Hosted deployed = plans.hosted().get(name);
        if (deployed != null) {
            return !deployed.isSwitching()
                    && plans.sourceOf(name, deployed.script()).isPresent();
        }
        Supervisor supervisor = supervisors.apply(name);
        if (supervisor == null) {
            return false;
        }
        SupervisorState state = factory.redefinitions().isPostponed(name) ? null : supervisor.stateAfterOrders();
        return state != null
                && state.fileProblem() == null
                && state.waiting() == null
                && !state.isBack()
                && isShown(factory, supervisor, state);
    }

    /** Whether a pipeline runs one version, and readers see its rows. */
    public static boolean isShown(ProjectPipelineFactory factory, Supervisor supervisor, SupervisorState state) {
        PlannedScript main = state.main();
        return (state.phase() == PipelineStatus.State.RUNNING || state.phase() == PipelineStatus.State.FINISHED)
                && state.next() == null
                && !supervisor.isChanging()
                && main != null
                && factory.shows(supervisor.name(), main);
    }

    /** Waits some seconds for their tables to be current, and to agree with each other; returns whether they do. */
    boolean awaitRows(Set<String> pipelines) {
        ServedTables served = factory.servedTables();
        Map<String, ServedTable> byTopic = new HashMap<>();
        pipelines.stream()
                .flatMap(name -> factory.plans().catalog().pipeline(name).stream())
                .flatMap(pipeline -> pipeline.writes().stream())
                .flatMap(table -> served.find(table).stream())
                .forEach(table -> byTopic.put(table.descriptor().topic(), table));
        try {
            served.read(List.copyOf(byTopic.values()), true).moments().values().forEach(TableMoment::requireAnswer);
            return ProjectReads.atOnePoint(factory.graph().timeline().read(byTopic.keySet()), byTopic) != null
                    && byTopic.values().stream().allMatch(table -> table.state().word() == TableState.Word.CURRENT);
        } catch (MillraceException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
