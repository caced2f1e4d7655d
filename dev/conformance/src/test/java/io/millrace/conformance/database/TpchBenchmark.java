package io.millrace.conformance.database;

import io.millrace.planner.OptimizerChoice;
import io.millrace.planner.SqlSession;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The CPU time and the state of TPC-H over changing tables, with the plans of both optimizers in turns. It is run by hand, not by the build. */
class TpchBenchmark {
    private static final int ROUNDS = 3;
    private static final int EPOCH_ROWS = 4096;

    private record Cost(long cpuMillis, long stateBytes) {}

    @Test
    void print() throws Exception {
        List<TableData> data = Tpch.tables(true);
        List<InputTable> tables = data.stream().map(TableData::table).toList();
        List<SqlSession> sessions = Stream.of(OptimizerChoice.FLINK, OptimizerChoice.MILLRACE)
                .map(choice -> DatabaseJudge.newSession(tables, choice))
                .toList();
        double cpu = 1;
        double state = 1;
        for (int number = 1; number <= Tpch.QUERIES; number++) {
            SqlStatement sql = MaintainedTable.statement(Dialects.flink(Tpch.query(number)));
            Cost[] best = leastCosts(
                    sessions.stream()
                            .map(session -> NativeQuery.asStored(session.planQuery(sql, true), tables))
                            .toList(),
                    data);
            System.out.printf("q%d: Flink's %s, ours %s%n", number, best[0], best[1]);
            cpu *= (double) best[1].cpuMillis / best[0].cpuMillis;
            state *= (double) best[1].stateBytes / best[0].stateBytes;
        }
        System.out.printf(
                "ours / Flink's, geometric mean: CPU time %.2f, state %.2f%n",
                Math.pow(cpu, 1.0 / Tpch.QUERIES), Math.pow(state, 1.0 / Tpch.QUERIES));
    }

    private static Cost[] leastCosts(List<NativeQuery> queries, List<TableData> data) throws Exception {
        Cost[] best = new Cost[queries.size()];
        for (int turn = 0; turn < ROUNDS * best.length; turn++) {
            int index = turn % best.length;
            long before = cpuMillis();
            long bytes = queries.get(index).runInEpochsOf(EPOCH_ROWS, data);
            Cost cost = new Cost(Math.max(1, cpuMillis() - before), bytes);
            best[index] = best[index] == null || cost.cpuMillis < best[index].cpuMillis ? cost : best[index];
        }
        return best;
    }

    private static long cpuMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }
}
