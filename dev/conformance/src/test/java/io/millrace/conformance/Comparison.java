package io.millrace.conformance;

import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.test.program.SinkTestStep;

/** What differs between what a program's test expects and what a run gave; every method gives an empty text for nothing. */
final class Comparison {
    private Comparison() {}

    /** Tables, and changes where Flink's test is about them. */
    static String ofAll(TestProgram program, ProgramConnectors run) {
        String tables = ofTables(program, run);
        return tables.isEmpty() ? ofChanges(program, run) : tables;
    }

    /** The difference between changes expected and received, in any order. */
    static String ofChanges(TestProgram program, ProgramConnectors run) {
        for (SinkTestStep sink : program.sinks()) {
            if (sink.shouldTestChangelogData()) {
                String difference = difference(sink.getExpectedAsStrings(), seen(program, sink, run));
                if (!difference.isEmpty()) {
                    return "changes of " + sink.name + " " + difference;
                }
            }
        }
        return "";
    }

    /** The difference between the tables expected and those that the changes make. */
    static String ofTables(TestProgram program, ProgramConnectors run) {
        for (SinkTestStep sink : program.sinks()) {
            int[] key = run.keyColumns(sink.name);
            List<String> expected = sink.getExpectedAsStrings();
            String difference =
                    difference(FoldedTable.of(expected, key), FoldedTable.of(seen(program, sink, run), key));
            if (!difference.isEmpty()) {
                return "table " + sink.name + " " + difference;
            }
        }
        return "";
    }

    /** The difference between the changes of two runs, each in any order. */
    static String ofRuns(TestProgram program, ProgramConnectors expected, ProgramConnectors run) {
        for (SinkTestStep sink : program.sinks()) {
            String difference = difference(expected.received(sink.name), run.received(sink.name));
            if (!difference.isEmpty()) {
                return "changes of " + sink.name + " " + difference;
            }
        }
        return "";
    }

    /** What Flink's test would see of a run: where it stops while sources are open, it does so when it has what it expects. */
    private static List<String> seen(TestProgram program, SinkTestStep sink, ProgramConnectors run) {
        List<String> received = run.received(sink.name);
        int expected = sink.getExpectedAsStrings().size();
        return program.endsWithInput() || received.size() <= expected ? received : received.subList(0, expected);
    }

    private static String difference(List<String> expected, List<String> actual) {
        List<String> missing = new ArrayList<>(expected);
        actual.forEach(missing::remove);
        List<String> surplus = new ArrayList<>(actual);
        expected.forEach(surplus::remove);
        if (missing.isEmpty() && surplus.isEmpty()) {
            return "";
        }
        return "lacks " + missing + " and has " + surplus + " too many";
    }
}
