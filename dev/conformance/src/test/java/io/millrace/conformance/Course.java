package io.millrace.conformance;

import io.millrace.plan.Plan;
import io.millrace.plan.WatermarkAssigner;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.test.program.SourceTestStep;

/**
 * What a run of Flink's test leaves open or has from its surroundings: the order in which sources are read, where
 * mini-batches end, and when watermarks come. Changes that Flink's test expects are those of one such course.
 *
 * @param sourceOrder the sources, each of which is read whole before the next one; empty: a row of each by turns
 * @param isOneInterval whether all rows up to the restore come within one interval of periodic watermarks (200 ms, which
 *     Flink's tests end in), so that none finds a watermark that one before it has made
 * @param rowsOfMiniBatch how many rows operators gather that do so in Flink; 0: none
 */
record Course(List<String> sourceOrder, boolean isOneInterval, long rowsOfMiniBatch) {
    /** Orders of more sources than these are not tried. */
    private static final int MAX_SOURCES = 3;

    /** Row by row, of the sources by turns, with a watermark after every row. */
    static final Course ROW_BY_ROW = new Course(List.of(), false, 0);

    Course {
        sourceOrder = List.copyOf(sourceOrder);
    }

    /** Courses that Flink's test of a program may have taken, beside {@link #ROW_BY_ROW}. */
    static List<Course> others(TestProgram program, Plan plan, ReadableConfig configuration) {
        List<Course> courses = new ArrayList<>();
        if (configuration.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ENABLED)) {
            long rows = configuration.get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_SIZE);
            courses.add(new Course(List.of(), false, Math.max(1, rows)));
        }
        if (plan.nodes().stream().anyMatch(WatermarkAssigner.class::isInstance)) {
            courses.add(new Course(List.of(), true, 0));
        }
        List<String> sources = program.sources().stream()
                .map((SourceTestStep source) -> source.name)
                .toList();
        if (sources.size() > 1 && sources.size() <= MAX_SOURCES) {
            permutations(sources).forEach(order -> courses.add(new Course(order, false, 0)));
        }
        return courses;
    }

    private static List<List<String>> permutations(List<String> names) {
        if (names.isEmpty()) {
            return List.of(List.of());
        }
        List<List<String>> permutations = new ArrayList<>();
        for (String first : names) {
            List<String> others = new ArrayList<>(names);
            others.remove(first);
            for (List<String> rest : permutations(others)) {
                List<String> permutation = new ArrayList<>(List.of(first));
                permutation.addAll(rest);
                permutations.add(permutation);
            }
        }
        return List.copyOf(permutations);
    }

    OperatorPace pace() {
        return rowsOfMiniBatch == 0 ? OperatorPace.rowByRow() : OperatorPace.inMiniBatches(rowsOfMiniBatch);
    }

    /** The rows before or after the restore that Flink's test has in between, in order. */
    List<TestProgram.SourceRow> rows(TestProgram program, boolean isBeforeRestore) {
        List<TestProgram.SourceRow> rows = program.rowsByTurns(isBeforeRestore);
        if (sourceOrder.isEmpty()) {
            return rows;
        }
        List<TestProgram.SourceRow> ordered = new ArrayList<>();
        for (String source : sourceOrder) {
            rows.stream().filter(row -> row.source().equals(source)).forEach(ordered::add);
        }
        return ordered;
    }
}
