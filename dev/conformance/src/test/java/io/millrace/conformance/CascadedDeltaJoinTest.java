package io.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.DeltaJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanReader;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.test.program.SinkTestStep;
import org.apache.flink.table.test.program.SourceTestStep;
import org.apache.flink.table.test.program.TableTestProgram;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Delta joins of delta joins, which none of Flink's programs has. */
@Tag("slow")
class CascadedDeltaJoinTest {
    private static final String SQL = """
            INSERT INTO snk SELECT a0, a1, b1, b2, c1, d1, total, b0, c0, d0 FROM (
                SELECT a0, a1, b0, b1, b2, a2 + b3 AS total FROM a JOIN b ON a1 = b0 AND a0 * 50 <> b1 WHERE a0 < 90
            ) JOIN (
                SELECT c0, c1, d0, UPPER(d1) AS d1 FROM c JOIN d ON c1 = d0
            ) ON b1 = c0 AND a0 + 11 <> c1
            """;

    private static SourceTestStep.Builder source(String name, String... columns) {
        return SourceTestStep.newBuilder(name)
                .addSchema(columns)
                .addOption("async", "true")
                .addOption("changelog-mode", "I,UA,UB")
                .treatDataBeforeRestoreAsConsumedData();
    }

    private static Row before(Object... values) {
        return Row.ofKind(RowKind.UPDATE_BEFORE, values);
    }

    private static Row after(Object... values) {
        return Row.ofKind(RowKind.UPDATE_AFTER, values);
    }

    private static TableTestProgram program(boolean cached) {
        return TableTestProgram.of("cascaded-delta-join", "four tables, each side two of them")
                .setupConfig(
                        OptimizerConfigOptions.TABLE_OPTIMIZER_DELTA_JOIN_STRATEGY,
                        OptimizerConfigOptions.DeltaJoinStrategy.FORCE)
                .setupConfig(ExecutionConfigOptions.TABLE_EXEC_DELTA_JOIN_CACHE_ENABLED, cached)
                .setupTableSource(source("a", "a0 int", "a1 int", "a2 int", "primary key (a0, a1) not enforced")
                        .addIndex("a1")
                        .producedBeforeRestore(Row.of(1, 1, 10), Row.of(2, 1, 5), Row.of(99, 1, 10))
                        .producedAfterRestore(before(1, 1, 10), after(1, 1, 20), Row.of(3, 2, 10), Row.of(4, 7, 10))
                        .build())
                .setupTableSource(
                        source("b", "b0 int", "b1 int", "b2 string", "b3 int", "primary key (b0, b1, b2) not enforced")
                                .addIndex("b0")
                                .addIndex("b1")
                                .producedBeforeRestore(Row.of(1, 100, "x", 5), Row.of(1, 100, "y", 6))
                                .producedAfterRestore(Row.of(2, 200, "z", 7), Row.of(2, 100, "w", 8))
                                .build())
                .setupTableSource(source("c", "c0 int", "c1 int", "primary key (c0, c1) not enforced")
                        .addIndex("c0")
                        .addIndex("c1")
                        .producedBeforeRestore(Row.of(100, 11))
                        .producedAfterRestore(Row.of(100, 12), Row.of(200, 12))
                        .build())
                .setupTableSource(source("d", "d0 int", "d1 string", "primary key (d0) not enforced")
                        .addIndex("d0")
                        .producedBeforeRestore(Row.of(11, "p"))
                        .producedAfterRestore(Row.of(12, "q"), before(11, "p"), after(11, "pp"), Row.of(13, "r"))
                        .build())
                .setupTableSink(SinkTestStep.newBuilder("snk")
                        .addSchema(
                                "a0 int",
                                "a1 int",
                                "b1 int",
                                "b2 string",
                                "c1 int",
                                "d1 string",
                                "total int",
                                "b0 int",
                                "c0 int",
                                "d0 int",
                                "primary key (a0, a1, b0, b1, b2, c0, c1, d0) not enforced")
                        .addOption("sink-insert-only", "false")
                        .testMaterializedData()
                        .deduplicatedFieldIndices(new int[] {0, 1, 2, 3, 4, 7, 8, 9})
                        .consumedBeforeRestore(
                                Row.of(1, 1, 100, "x", 11, "P", 15, 1, 100, 11),
                                Row.of(1, 1, 100, "y", 11, "P", 16, 1, 100, 11))
                        .consumedAfterRestore(
                                Row.of(1, 1, 100, "x", 11, "PP", 25, 1, 100, 11),
                                Row.of(1, 1, 100, "y", 11, "PP", 26, 1, 100, 11),
                                Row.of(3, 2, 200, "z", 12, "Q", 17, 2, 200, 12),
                                Row.of(3, 2, 100, "w", 11, "PP", 18, 2, 100, 11),
                                Row.of(3, 2, 100, "w", 12, "Q", 18, 2, 100, 12))
                        .build())
                .runSql(SQL)
                .build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givesWhatARegularJoinGives(boolean cached) throws Exception {
        TestProgram program = new TestProgram("DeltaJoin", program(cached), true, new Configuration());

        ProgramCompiler.Compiled stored = ProgramCompiler.compileWithFlink(program);
        Plan plan = PlanReader.read(stored.json());
        assertThat(plan.nodes())
                .filteredOn(DeltaJoin.class::isInstance)
                .hasSize(3)
                .anySatisfy(node -> {
                    DeltaJoin join = (DeltaJoin) node;
                    assertThat(join.leftToRight()).hasSize(2);
                    assertThat(join.rightToLeft()).hasSize(2);
                    assertThat(join.leftToRight().get(1).fromTables()).containsExactly(2);
                    assertThat(join.tree()).isNotNull();
                    assertThat(join.tree().tables()).containsExactly(0, 1, 2, 3);
                });
        assertThat(ProgramExaminer.examine(program, stored))
                .isEqualTo(new ProgramResult("DeltaJoin", program.id(), Outcome.NATIVE, List.of()));
    }
}
