package io.millrace.server.project;

import io.millrace.app.pipeline.InputDeclarations;
import io.millrace.app.pipeline.PlanFaults;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.PlanCorrections;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlError;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Knows the pipelines whose tables come from a plan that this release corrects or refuses. Thread-safe. */
public final class OutdatedPlans {
    private final ProjectPlans plans;
    private final Notices notices;

    /** By pipeline: what this release has made of its file. */
    private final Map<String, PlannedScript> inFiles = new ConcurrentHashMap<>();

    private final Map<String, PipelineStatus.Problem> faults = new ConcurrentHashMap<>();

    public OutdatedPlans(ProjectPlans plans, Notices notices) {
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
        PipelineStatus.Problem fault = PlanFaults.isOfEarlierPlanner(version) ? findFault(pipeline, version) : null;
        if (fault == null) {
            faults.remove(pipeline);
            ofSameSql(pipeline, version)
                    .flatMap(fresh -> PlanFaults.notice(pipeline, version, fresh))
                    .ifPresent(notice -> notices.say(pipeline, notice));
        } else if (faults.put(pipeline, fault) == null) {
            notices.say(pipeline, "warning: " + fault.message() + ".\nhint: " + fault.hint());
        }
    }

    private PipelineStatus.@Nullable Problem findFault(String pipeline, PlannedScript version) {
        SqlError refusal = plans.refusalOf(version);
        if (refusal != null) {
            return new PipelineStatus.Problem(
                    PlanFaults.describe(pipeline, List.of("this release refuses its SQL. " + refusal.getMessage())),
                    Objects.requireNonNullElse(refusal.hint(), "Change the query."),
                    System.currentTimeMillis(),
                    null);
        }
        List<String> corrected = freshPlan(pipeline, version)
                .map(fresh -> PlanCorrections.between(version, fresh))
                .orElse(List.of());
        return corrected.isEmpty()
                ? null
                : new PipelineStatus.Problem(
                        PlanFaults.describe(pipeline, corrected),
                        "It is rebuilt with the corrected plan, unless that needs a decision or it was rolled back; see 'millrace plan'.",
                        System.currentTimeMillis(),
                        null);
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
