package io.millrace.app.deploy;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What {@code millrace deploy} would refuse, ask about or warn of in a script, as far as that is known without a cluster. */
public final class ClusterCheck {
    private final PipelineRuntime runtime;
    private final TableTraits traits;

    public ClusterCheck(PipelineRuntime runtime) {
        this.runtime = runtime;
        this.traits = runtime.traits();
    }

    /** For the pipelines of a file in a job of the native engine; empty if the file would run as Flink SQL. */
    public Optional<List<Diagnostic>> ofHosted(List<PlannedScript> scripts, SqlPosition position) {
        if (JobLimits.obstacle(scripts, runtime) != null) {
            return Optional.empty();
        }
        List<Diagnostic> found = new ArrayList<>();
        scripts.stream()
                .flatMap(script -> JobLimits.tablesToReach(script, traits).stream())
                .flatMap(table -> unreachable(table, position).stream())
                .forEach(found::add);
        if (!scripts.isEmpty()
                && scripts.stream().allMatch(script -> runtime.brokers(script).isEmpty())) {
            found.add(
                    new Diagnostic(
                            position,
                            false,
                            "This file uses no Kafka broker, where a job of the native engine keeps its status",
                            "Deploy it while 'millrace up' runs with a broker that the cluster can reach. Otherwise it runs as Flink SQL; check that with --engine flink."));
        }
        return Optional.of(found);
    }

    private static List<Diagnostic> unreachable(PlannedTable table, SqlPosition position) {
        return UnreachableTables.problems(table, "").stream()
                .map(problem ->
                        new Diagnostic(position, false, "Only a cluster on this machine can reach " + problem, ""))
                .toList();
    }

    /** For a file that runs as Flink SQL; the findings are shown at the position. */
    public List<Diagnostic> of(PlannedScript script, SqlPosition position) {
        List<Diagnostic> found = new ArrayList<>();
        try {
            FlinkPlan.checkByTranslating(script);
            for (String difference : ResultDifferences.onFlink(script, traits)) {
                found.add(new Diagnostic(position, false, "On Flink, " + difference, ResultDifferences.HINT));
            }
        } catch (MillraceException e) {
            found.add(Diagnostic.error(e, position));
        }
        for (PlannedTable table : script.tables()) {
            if (table.isSource() && traits.isFed(table)) {
                found.add(new Diagnostic(
                        position,
                        true,
                        "A cluster cannot read " + UnreachableTables.whyFed(table),
                        "Keep a materialized view of it in another file, and read that."));
            } else if (table.isSource() || table.isSink()) {
                found.addAll(unreachable(table, position));
            }
        }
        for (String weaker : Guarantees.weakerOnCluster(script, traits)) {
            found.add(new Diagnostic(
                    position, false, "On Flink, " + weaker, "'millrace deploy' asks before it accepts that."));
        }
        return found;
    }
}
