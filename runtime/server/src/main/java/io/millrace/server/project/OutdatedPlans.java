package io.millrace.server.project;

import io.millrace.app.pipeline.InputDeclarations;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlError;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Knows the pipelines whose tables come from an {@linkplain PipelineStates#isOutdated outdated} plan, or from SQL that this release refuses. Thread-safe. */
public final class OutdatedPlans {
    private final ProjectPlans plans;
    private final PipelineStates states;
    private final Notices notices;

    /** By pipeline: what this release has made of its file. */
    private final Map<String, PlannedScript> inFiles = new ConcurrentHashMap<>();

    private final Map<String, PipelineStatus.Problem> faults = new ConcurrentHashMap<>();

    public OutdatedPlans(ProjectPlans plans, PipelineStates states, Notices notices) {
        this.states = states;
        this.plans = plans;
        this.notices = notices;
    }

    public void planned(String pipeline, PlannedScript ofFile) {
        PlannedScript before = inFiles.put(pipeline, ofFile);
        if (before != null
                && plans.refusalOf(before) != null
                && plans.refusalOf(ofFile) == null
                && ofFile.runsLike(before)) {
            faults.remove(pipeline); // accepted SQL has the plan that runs, so no other version will be shown
        }
    }

    /** Readers see the tables of this version from now on. */
    public void shown(String pipeline, PlannedScript version) {
        PipelineStatus.Problem fault = version.revision().isOlder() ? findFault(pipeline, version) : null;
        if (fault == null) {
            faults.remove(pipeline);
        } else if (faults.put(pipeline, fault) == null) {
            notices.say(pipeline, "warning: " + fault.message() + ".\nhint: " + fault.hint());
        }
    }

    private PipelineStatus.@Nullable Problem findFault(String pipeline, PlannedScript version) {
        SqlError refusal = plans.refusalOf(version);
        if (refusal != null) {
            return new PipelineStatus.Problem(
                    describe(pipeline, "this release refuses its SQL. " + refusal.getMessage()),
                    Objects.requireNonNullElse(refusal.hint(), "Change the query."),
                    System.currentTimeMillis(),
                    null);
        }
        return freshPlan(pipeline, version)
                .filter(fresh -> states.isOutdated(pipeline, version, fresh))
                .map(fresh -> new PipelineStatus.Problem(
                        describe(pipeline, "this release plans its SQL differently"),
                        "It is rebuilt, unless that needs a decision or it was rolled back; see 'millrace plan'. 'millrace apply "
                                + pipeline + " --keep-state' accepts its rows as right.",
                        System.currentTimeMillis(),
                        null))
                .orElse(null);
    }

    private static String describe(String pipeline, String cause) {
        return pipeline + " runs a plan of an earlier release that can give wrong rows: " + cause;
    }

    /** Keeps an outdated plan, and serves its rows as right. */
    public void accept(String pipeline, PlannedScript version) {
        freshPlan(pipeline, version).ifPresent(fresh -> {
            states.accept(pipeline, version, fresh);
            faults.remove(pipeline);
        });
    }

    /** This release's plan for the SQL of a version; empty if there is none. */
    public Optional<PlannedScript> freshPlan(String pipeline, PlannedScript version) {
        return plans.refusalOf(version) != null
                ? Optional.empty()
                : ofSameSql(pipeline, version).or(() -> fromStoredSql(version));
    }

    private Optional<PlannedScript> ofSameSql(String pipeline, PlannedScript version) {
        return Optional.ofNullable(inFiles.get(pipeline))
                .filter(ofFile -> ofFile.sql().equals(version.sql()));
    }

    /** After a rollback, and while an edit waits, the file has other SQL. */
    private Optional<PlannedScript> fromStoredSql(PlannedScript version) {
        try {
            String sql = InputDeclarations.sqlWithThoseOf(version, version);
            return Optional.of(plans.runtime().replan(version, sql));
        } catch (MillraceException e) {
            return Optional.empty(); // the stored text is made from tokens, so this says nothing about the query
        }
    }

    /** Null unless the rows that readers see may be wrong. */
    public PipelineStatus.@Nullable Problem fault(String pipeline) {
        return faults.get(pipeline);
    }

    /** Fails if a pipeline would have no plan to start from scratch with. */
    public void requirePlannable(String pipeline, PlannedScript version) {
        SqlError refusal = plans.refusalOf(version);
        if (refusal != null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    pipeline + " cannot be reset, because this release refuses its SQL. " + refusal.getMessage(),
                    refusal.hint(),
                    refusal);
        }
    }

    public void forget(String pipeline) {
        inFiles.remove(pipeline);
        faults.remove(pipeline);
    }
}
