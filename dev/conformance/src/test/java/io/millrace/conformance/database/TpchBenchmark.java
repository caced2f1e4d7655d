package io.millrace.conformance.database;

import io.millrace.planner.SqlSession;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The CPU time and the state of TPC-H over changing tables. It is run by hand, in turns with another checkout. */
class TpchBenchmark {
    private static final int ROUNDS = Integer.getInteger("tpch.rounds", 5);
    private static final int EPOCH_ROWS = 4096;

    @Test
    void print() throws Exception {
        List<TableData> data = Tpch.tables(true);
        List<InputTable> tables = data.stream().map(TableData::table).toList();
        SqlSession session = DatabaseJudge.newSession(tables);
        List<NativeQuery> queries = new ArrayList<>();
        for (int number = 1; number <= Tpch.QUERIES; number++) {
            String sql = Dialects.flink(Tpch.query(number));
            queries.add(new NativeQuery(session.planQuery(MaintainedTable.statement(sql), true), tables));
        }
        long[] leastMillis = new long[queries.size()];
        long[] stateBytes = new long[queries.size()];
        Arrays.fill(leastMillis, Long.MAX_VALUE);
        for (int turn = 0; turn < ROUNDS * queries.size(); turn++) {
            int i = turn % queries.size();
            long before = cpuMillis();
            stateBytes[i] = queries.get(i).runInEpochsOf(EPOCH_ROWS, data);
            leastMillis[i] = Math.min(leastMillis[i], cpuMillis() - before);
        }
        for (int i = 0; i < queries.size(); i++) {
            System.out.printf("q%d: %d CPU ms, %d bytes of state%n", i + 1, leastMillis[i], stateBytes[i]);
        }
    }

    private static long cpuMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }
}
