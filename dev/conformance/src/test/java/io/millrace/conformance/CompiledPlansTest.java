package io.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.DeltaJoin;
import io.millrace.plan.Explain;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanException;
import io.millrace.plan.PlanNode;
import io.millrace.plan.UnknownNode;
import io.millrace.plan.json.PlanReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every compiled plan that Flink's tests carry, from Flink 1.18 to 2.3, can be read. */
@Tag("slow")
class CompiledPlansTest {
    @Test
    void readsEveryPlan() {
        List<String> entries =
                FlinkTestJar.entries(name -> name.startsWith("restore-tests/") && name.matches(".*/plan/[^/]+\\.json"));
        assertThat(entries).hasSize(363);

        List<String> failures = new ArrayList<>();
        Set<String> unknown = new TreeSet<>();
        for (String entry : entries) {
            try {
                Plan plan = PlanReader.read(FlinkTestJar.text(entry));
                assertThat(Explain.text(plan).lines().filter(line -> !line.isEmpty()))
                        .hasSizeGreaterThanOrEqualTo(plan.nodes().size());
                for (PlanNode node : plan.nodes()) {
                    if (node instanceof UnknownNode) {
                        unknown.add(node.header().type());
                    }
                }
            } catch (PlanException e) {
                failures.add(entry + ": " + e.getMessage());
            }
        }

        assertThat(failures).isEmpty();
        assertThat(unknown).noneMatch(type -> type.startsWith("stream-"));
    }

    /** Joins of two tables that are planned as version 1 run like those of version 2, of which the programs have plans. */
    @Test
    void bothVersionsOfDeltaJoinsLookUpTheSame() {
        List<String> entries = FlinkTestJar.entries(name ->
                name.startsWith("restore-tests/stream-exec-delta-join_1/") && name.matches(".*/plan/[^/]+\\.json"));
        assertThat(entries).hasSizeGreaterThan(5);
        for (String entry : entries) {
            DeltaJoin first = deltaJoin(entry);
            DeltaJoin second = deltaJoin(entry.replace("delta-join_1", "delta-join_2"));
            assertThat(first.header().version()).isEqualTo(1);
            assertThat(first.tree()).isNull();
            assertThat(second.header().version()).isEqualTo(2);
            assertThat(first.leftToRight()).isEqualTo(second.leftToRight());
            assertThat(first.rightToLeft()).isEqualTo(second.rightToLeft());
            assertThat(first.leftUpsertKey()).isEqualTo(second.leftUpsertKey());
            assertThat(first.rightUpsertKey()).isEqualTo(second.rightUpsertKey());
        }
    }

    private static DeltaJoin deltaJoin(String entry) {
        return PlanReader.read(FlinkTestJar.text(entry)).nodes().stream()
                .filter(DeltaJoin.class::isInstance)
                .map(DeltaJoin.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Only stored plans have these nodes. */
    @Test
    void deltaJoinsMultiJoinsAndSplitAggregatesStillRun() throws Exception {
        List<TestProgram> programs = ProgramCatalog.streaming().stream()
                .filter(program -> program.topic().matches("DeltaJoin|MultiJoin|IncrementalGroupAggregate"))
                .toList();
        assertThat(programs).hasSizeGreaterThan(10);
        for (TestProgram program : programs) {
            assertThat(ProgramExaminer.examine(program, ProgramCompiler.compileWithFlink(program))
                            .outcome())
                    .as(program.toString())
                    .isIn(Outcome.NATIVE, Outcome.DIVERGES);
        }
    }
}
