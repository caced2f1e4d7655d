package io.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.table.api.StatementSet;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.planner.factories.TestValuesTableFactory;
import org.apache.flink.table.test.program.TemporalFunctionTestStep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Flink's test programs give the same tables on Flink's operators with either optimizer. The first program of each topic runs, and every n-th one with
 * {@code -Dconformance.every=n}. {@code -Dconformance.programs=Calc/.*} selects some.
 */
@Tag("slow")
class ProgramsOnFlinkTest {
    private int uncompared;

    @Test
    void ourPlansGiveTheTablesOfFlinksPlans() throws Exception {
        Map<String, Integer> seen = new HashMap<>();
        List<String> findings = new ArrayList<>();
        try (FlinkJobs cluster = new FlinkJobs()) {
            for (TestProgram program : ProgramCatalog.streaming()) {
                if (isComparable(program)
                        && program.toString().matches(System.getProperty("conformance.programs", ".*"))
                        && (seen.merge(program.topic(), 1, Integer::sum) - 1)
                                        % Integer.getInteger("conformance.every", Integer.MAX_VALUE)
                                == 0) {
                    difference(cluster, program)
                            .map(text -> program + ": " + text)
                            .ifPresent(finding -> {
                                System.out.println(finding);
                                findings.add(finding);
                            });
                }
            }
        }
        assertThat(uncompared).isLessThan(seen.size());
        assertThat(findings).isEmpty();
    }

    /** A delta join looks up rows that its test does not stream, and SQL cannot define a temporal table function. */
    private static boolean isComparable(TestProgram program) {
        return !program.isExpectedToFail()
                && !program.topic().equals("DeltaJoin")
                && program.setupSteps().stream().noneMatch(TemporalFunctionTestStep.class::isInstance);
    }

    private Optional<String> difference(FlinkJobs cluster, TestProgram program) {
        String ours;
        try {
            ours = tables(cluster, program, true);
        } catch (Exception | AssertionError e) {
            ours = Failures.reason(e) + " at " + Failures.root(e).getStackTrace()[0];
        }
        if (ours.equals(program.sinks().stream()
                .map(sink -> FoldedTable.of(sink.getExpectedAsStrings(), new int[0]))
                .toList()
                .toString())) {
            return Optional.empty();
        }
        try {
            String flinks = tables(cluster, program, false);
            return flinks.equals(ours) ? Optional.empty() : Optional.of(ours + " instead of " + flinks);
        } catch (Exception e) { // Flink cannot load its own plan either.
            System.out.println(program + " is not compared: " + Failures.reason(e) + "; ours: " + ours);
            uncompared++;
            return Optional.empty();
        }
    }

    private static String tables(FlinkJobs cluster, TestProgram program, boolean isOurs) throws Exception {
        TestValuesTableFactory.clearAllData();
        TableEnvironment environment = ProgramCompiler.environment(program, cluster.environment(new Configuration()));
        StatementSet inserts = ProgramCompiler.plan(environment, program.program().runSteps);
        String json = isOurs
                ? ProgramCompiler.json(environment, inserts)
                : inserts.compilePlan().asJsonString();
        if (program.sources().size() > 1) {
            // Which rows are late would depend on which source is faster.
            json = json.replace("ON_EVENT", "ON_PERIODIC");
            environment.getConfig().set(PipelineOptions.AUTO_WATERMARK_INTERVAL, Duration.ofDays(100 * 365));
        }
        // In a job, the plan alone describes its tables.
        Stream.concat(program.sources().stream(), program.sinks().stream())
                .forEach(table -> environment.dropTable("`" + table.name + "`"));
        FlinkJobs.load(environment, json).execute().await(1, TimeUnit.MINUTES);
        return program.sinks().stream()
                .map(sink -> TestValuesTableFactory.getResults(sink.name).stream()
                        .map(row -> row.toString().substring(2))
                        .sorted()
                        .toList())
                .toList()
                .toString();
    }
}
