package io.millrace.serve.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.javalin.http.Context;
import io.millrace.base.DiskSpace;
import io.millrace.base.Liveness;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineView;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The probes: {@code /health/live} returns 200 until the process needs a restart, {@code /ready} while tables can be read, and
 * {@code /health} while the server has no problem and every pipeline that should run does.
 */
final class HealthRoutes {
    private static final String STARTING = "starting";

    /** As long as a pipeline may wait before it counts as stalled. */
    private static final Duration HEALTH_GRACE = Duration.ofSeconds(10);

    /** A failover of a broker reaches all instances at once, and their tables can still be read. */
    private static final Duration READY_GRACE = Duration.ofMinutes(1);

    private final Function<Duration, @Nullable String> logProblem;
    private final Supplier<@Nullable DiskSpace> disk;
    private final Supplier<@Nullable VerifyControl> verifications;
    private final StatusSampler sampler;
    private final PipelineControl project;
    private final ServedTables tables;
    private final TopicRights rights;

    /** @param logProblem what has kept the log from being read for a given time; null if nothing does */
    HealthRoutes(
            Function<Duration, @Nullable String> logProblem,
            Supplier<@Nullable DiskSpace> disk,
            Supplier<@Nullable VerifyControl> verifications,
            StatusSampler sampler,
            PipelineControl project,
            ServedTables tables,
            TopicRights rights) {
        this.rights = rights;
        this.logProblem = logProblem;
        this.disk = disk;
        this.verifications = verifications;
        this.tables = tables;
        this.sampler = sampler;
        this.project = project;
    }

    /**
     * @param status with {@code problem}, the most serious finding
     * @param server all findings that are not about one pipeline, most serious first
     * @param pipelines those that do not run as they should
     * @param tables what reads are warned of, which includes the effects of a stop
     */
    record Health(
            String status,
            @Nullable String problem,
            List<Finding> server,
            List<Troubled> pipelines,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Warning> tables) {}

    record Warning(String table, String problem) {}

    record Finding(String status, String problem) {}

    record Troubled(
            String name,
            PipelineStatus.State state,
            @Nullable String problem) {}

    List<Route> routes() {
        return List.of(
                Route.get("/health", this::health),
                Route.get("/ready", this::ready),
                Route.get("/health/live", context -> answer(context, liveness(), List.of(), List.of())));
    }

    private static List<Finding> liveness() {
        List<Finding> findings = new ArrayList<>();
        add(findings, "needs restart", Liveness.problem());
        return findings;
    }

    /** Whether readers see whole tables. A pipeline that has failed takes nothing away from them. */
    private void ready(Context context) {
        List<Finding> findings = liveness();
        add(findings, "log unavailable", logProblem.apply(READY_GRACE));
        add(findings, STARTING, project.startup()); // before the tables are listed, since it adds some
        List<String> loading = tables.all().stream()
                .filter(table -> table.state().word() == TableState.Word.LOADING)
                .map(table -> table.descriptor().name())
                .toList();
        add(findings, STARTING, loading.isEmpty() ? null : "being read: " + String.join(", ", loading));
        answer(context, findings, List.of(), List.of());
    }

    private void health(Context context) {
        StatusSampler.Sample sample = sampler.newest();
        List<Troubled> troubled = new ArrayList<>();
        for (PipelineView pipeline : sample.pipelines()) {
            PipelineView.Summary summary = pipeline.summary();
            if (!summary.isHealthy()) {
                PipelineStatus.Problem problem = summary.problem();
                troubled.add(new Troubled(
                        summary.name(), summary.state(), problem == null ? summary.note() : problem.message()));
            }
        }
        List<Finding> findings = liveness();
        DiskSpace space = disk.get();
        String full = space == null ? null : space.problem();
        add(findings, "disk nearly full", full == null ? tables.problem() : full);
        add(findings, "log unavailable", logProblem.apply(HEALTH_GRACE));
        add(findings, "leader silent", project.leaderProblem());
        add(findings, "tables refused", project.refusedTables());
        add(findings, "changes not applied", project.problem());
        policyProblems().forEach(problem -> add(findings, "policy not valid", problem));
        VerifyControl verified = verifications.get();
        add(findings, "tables differ", verified == null ? null : verified.problem());
        add(findings, "status outdated", outdatedStatus());
        add(findings, STARTING, troubled.isEmpty() ? startup(sample) : null);
        List<Warning> warnings = tables.all().stream()
                .flatMap(table -> tables.staleness(table).stream()
                        .map(text -> new Warning(table.descriptor().name(), text)))
                .toList();
        answer(
                context,
                findings,
                troubled,
                warnings.isEmpty() || rights.of(context).mayReadAll() ? warnings : List.of());
    }

    /** A pipeline may have failed since the last sample. */
    private @Nullable String outdatedStatus() {
        Duration age = sampler.age();
        return age.compareTo(HEALTH_GRACE) < 0
                ? null
                : "the status of the pipelines could not be read for " + age.toSeconds() + " s; see the server's log";
    }

    /** An incomplete sample lacks pipelines, and would pass for one without problems. */
    private @Nullable String startup(StatusSampler.Sample sample) {
        String startup = project.startup();
        return startup == null && !sample.isComplete() ? "the status of the pipelines is not known yet" : startup;
    }

    private Stream<String> policyProblems() {
        RowPolicies policies = tables.policies();
        return Stream.concat(
                policies.problems().stream(),
                tables.all().stream()
                        .flatMap(table -> policies
                                .byTable()
                                .getOrDefault(table.descriptor().name(), List.of())
                                .stream()
                                .flatMap(policy ->
                                        tables.policyEvaluator().problem(table.descriptor(), policy).stream())));
    }

    private static void add(List<Finding> findings, String status, @Nullable String problem) {
        if (problem != null) {
            findings.add(new Finding(status, problem));
        }
    }

    private void answer(Context context, List<Finding> server, List<Troubled> troubled, List<Warning> warnings) {
        if (server.isEmpty() && troubled.isEmpty()) {
            JsonResponses.answer(context, new Health("ok", null, server, troubled, warnings));
            return;
        }
        Finding worst = server.isEmpty() ? worstOf(troubled) : server.get(0);
        Health health = new Health(worst.status(), worst.problem(), server, troubled, warnings);
        boolean mayQuoteData = !troubled.isEmpty() || project.problem() != null;
        context.status(503);
        UserRights user = rights.of(context);
        JsonResponses.answer(
                context, mayQuoteData ? rights.withholdProblems(user, health) : rights.withholdNames(user, health));
    }

    private static Finding worstOf(List<Troubled> troubled) {
        Troubled worst = troubled.stream()
                .filter(pipeline -> pipeline.state() != PipelineStatus.State.STARTING)
                .findFirst()
                .orElse(troubled.get(0));
        String problem =
                worst.name() + (worst.problem() == null ? " is " + worst.state().word() : ": " + worst.problem());
        return new Finding(worst.state() == PipelineStatus.State.STARTING ? STARTING : "pipeline failed", problem);
    }
}
