package io.millrace.conformance;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;

/**
 * What came of a program in each way of running it.
 *
 * @param topic what the program is about
 * @param id name of the program
 * @param isExpectedToFail whether Flink's test expects an error
 * @param straight row by row
 * @param restored row by row, with restores in between
 * @param atOnce with all rows at once
 * @param reasons what sends the plan to Flink, all of it, or what is wrong or different, of each run that has it; empty when
 *     nothing is
 */
record ProgramResult(
        String topic,
        String id,
        boolean isExpectedToFail,
        Outcome straight,
        Outcome restored,
        Outcome atOnce,
        List<String> reasons)
        implements Serializable {
    ProgramResult {
        reasons = List.copyOf(reasons);
    }

    /** The same outcome however it is run. */
    ProgramResult(String topic, String id, Outcome outcome, List<String> reasons) {
        this(topic, id, false, outcome, outcome, outcome, reasons);
    }

    /** Of a program of which Flink's test expects an error. */
    static ProgramResult ofRefusal(TestProgram program, Outcome outcome, List<String> reasons) {
        return new ProgramResult(program.topic(), program.id(), true, outcome, outcome, outcome, reasons);
    }

    /** The worst of all runs. */
    Outcome outcome() {
        return Collections.min(outcomes());
    }

    /** One for each way of running, in the order of the page's columns. */
    List<Outcome> outcomes() {
        return List.of(straight, restored, atOnce);
    }

    /** The first reason, or an empty text. */
    String detail() {
        return reasons.isEmpty() ? "" : reasons.get(0);
    }

    String name() {
        return topic + "/" + id;
    }
}
