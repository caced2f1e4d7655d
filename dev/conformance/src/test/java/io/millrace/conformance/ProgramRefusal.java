package io.millrace.conformance;

import io.millrace.conformance.RowByRowRun.Restores;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanReader;
import java.util.List;
import org.apache.flink.core.testutils.FlinkAssertions;
import org.apache.flink.table.test.program.FailingSqlTestStep;
import org.apache.flink.table.test.program.FailingTableApiTestStep;
import org.apache.flink.table.test.program.TestStep;

/** Programs whose test expects that they fail: planning them must, or running them natively, with the message expected. */
final class ProgramRefusal {
    private final TestProgram program;

    private ProgramRefusal(TestProgram program) {
        this.program = program;
    }

    static ProgramResult examine(TestProgram program) {
        return new ProgramRefusal(program).examine();
    }

    private ProgramResult examine() {
        for (TestStep step : program.program().runSteps) {
            ProgramResult result = examine(step);
            if (result.outcome() != Outcome.REFUSED) {
                return result;
            }
        }
        return result(Outcome.REFUSED, List.of());
    }

    private ProgramResult examine(TestStep step) {
        ProgramCompiler.Compiled compiled;
        try {
            compiled = ProgramCompiler.compile(program, step);
        } catch (Exception e) {
            return e instanceof PlanningException || isExpected(step, e)
                    ? result(Outcome.REFUSED, List.of())
                    : result(Outcome.UNSUPPORTED, List.of("no compiled plan: " + e));
        }
        try {
            Plan plan = PlanReader.read(compiled.json());
            List<String> refusals = ProgramExaminer.refusals(plan, compiled);
            if (!refusals.isEmpty()) {
                return result(Outcome.UNSUPPORTED, refusals);
            }
            new RowByRowRun(program, plan, compiled, Course.ROW_BY_ROW, Restores.NEVER).run();
        } catch (Exception e) {
            return hasMessage(e, expectedMessage(step))
                    ? result(Outcome.REFUSED, List.of())
                    : result(Outcome.FAILS, List.of("fails otherwise than expected: " + e));
        }
        return result(Outcome.FAILS, List.of("does not fail"));
    }

    private ProgramResult result(Outcome outcome, List<String> reasons) {
        return ProgramResult.ofRefusal(program, outcome, reasons);
    }

    /** Whether planning fails as Flink's test expects. */
    private static boolean isExpected(TestStep step, Throwable failure) {
        Class<? extends Exception> expected = step instanceof FailingSqlTestStep sql
                ? sql.expectedException
                : ((FailingTableApiTestStep) step).expectedException;
        try {
            FlinkAssertions.anyCauseMatches(expected, expectedMessage(step)).accept(failure);
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }

    private static String expectedMessage(TestStep step) {
        return step instanceof FailingSqlTestStep sql
                ? sql.expectedErrorMessage
                : ((FailingTableApiTestStep) step).expectedErrorMessage;
    }

    private static boolean hasMessage(Throwable failure, String expected) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause.getMessage() != null && cause.getMessage().contains(expected)) {
                return true;
            }
        }
        return false;
    }
}
