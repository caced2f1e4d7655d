package io.millrace.conformance;

import io.millrace.conformance.RowByRowRun.Restores;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.UnknownNode;
import io.millrace.plan.json.PlanReader;
import java.util.ArrayList;
import java.util.List;

/** Compiles a program, asks whether the engine covers it, runs it if so, and compares with what Flink's test expects. */
final class ProgramExaminer {
    private final TestProgram program;
    private final ProgramCompiler.Compiled compiled;
    private final Plan plan;
    private final List<String> reasons = new ArrayList<>();

    private ProgramExaminer(TestProgram program, ProgramCompiler.Compiled compiled) {
        this.program = program;
        this.compiled = compiled;
        this.plan = PlanReader.read(compiled.json());
    }

    static ProgramResult examine(TestProgram program) {
        if (program.isExpectedToFail()) {
            return ProgramRefusal.examine(program);
        }
        ProgramCompiler.Compiled compiled;
        try {
            compiled = ProgramCompiler.compile(program);
        } catch (Exception | AssertionError e) {
            return result(
                    program,
                    Outcome.UNSUPPORTED,
                    "no compiled plan: " + Failures.root(e).getMessage());
        }
        return examine(program, compiled);
    }

    static ProgramResult examine(TestProgram program, ProgramCompiler.Compiled compiled) {
        if (program.id().equals("process-state-ttl")) {
            return result(program, Outcome.UNSUPPORTED, "its function uses internals of Flink's operator");
        }
        try {
            ProgramExaminer examiner = new ProgramExaminer(program, compiled);
            List<String> refusals = refusals(examiner.plan, compiled);
            return refusals.isEmpty()
                    ? examiner.run()
                    : new ProgramResult(program.topic(), program.id(), Outcome.UNSUPPORTED, refusals);
        } catch (Exception e) {
            return result(program, Outcome.FAILS, e.toString());
        }
    }

    /** What is not native in a plan, each thing once. */
    static List<String> refusals(Plan plan, ProgramCompiler.Compiled compiled) {
        try (GraphCompiler compiler =
                GraphCompiler.prepare(plan, new ProgramConnectors(), compiled.configuration(), compiled.functions())) {
            return compiler.coverage().stream()
                    .filter(node -> !node.isNative())
                    .map(node -> name(node) + ": " + node.reason())
                    .distinct()
                    .toList();
        }
    }

    private ProgramResult run() throws Exception {
        RowByRowRun first = run(Course.ROW_BY_ROW, Restores.NEVER);
        ProgramConnectors rowByRow = first.run();
        Outcome straight = judge("", Comparison.ofAll(program, rowByRow), Restores.NEVER);
        Outcome restored =
                program.hasRestore() ? judge("after restore, ", restored(), Restores.WHERE_FLINK_DOES) : straight;
        ProgramConnectors restoredOften =
                run(Course.ROW_BY_ROW, Restores.AFTER_EVERY_EPOCH).run();
        String otherwise = asksAgain()
                ? Comparison.ofTables(program, restoredOften)
                : Comparison.ofRuns(program, rowByRow, restoredOften);
        if (!otherwise.isEmpty()) {
            reasons.add("restored after every row, " + otherwise);
            restored = worse(restored, explained());
        }
        ProgramConnectors atOnce = new AtOnceRun(program, plan, compiled, first.rowsBehind()).run();
        return new ProgramResult(
                program.topic(),
                program.id(),
                false,
                straight,
                restored,
                judge("all rows at once, ", Comparison.ofTables(program, atOnce)),
                reasons);
    }

    private RowByRowRun run(Course course, Restores restores) {
        return new RowByRowRun(program, plan, compiled, course, restores);
    }

    private String restored() throws Exception {
        return Comparison.ofAll(
                program, run(Course.ROW_BY_ROW, Restores.WHERE_FLINK_DOES).run());
    }

    /** Native if there is no difference, or if there is none on another course that Flink's test may have taken. */
    private Outcome judge(String prefix, String difference, Restores restores) throws Exception {
        if (!difference.isEmpty()) {
            for (Course course : Course.others(program, plan, compiled.configuration())) {
                if (Comparison.ofAll(program, run(course, restores).run()).isEmpty()) {
                    return Outcome.NATIVE;
                }
            }
        }
        return judge(prefix, difference);
    }

    private Outcome judge(String prefix, String difference) {
        if (difference.isEmpty()) {
            return Outcome.NATIVE;
        }
        reasons.add(prefix + difference);
        return explained();
    }

    /** What a difference makes of the program: an explanation is given of it, or it is an error. */
    private Outcome explained() {
        return Divergence.isKnownOf(program.toString()) ? Outcome.DIVERGES : Outcome.FAILS;
    }

    private static Outcome worse(Outcome one, Outcome other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Whether what a run has looked up is forgotten at a restore: looked up again, a table may have changed. */
    private boolean asksAgain() {
        return plan.nodes().stream().anyMatch(DeltaJoin.class::isInstance);
    }

    private static String name(NodeCoverage node) {
        return node.node() instanceof UnknownNode unknown
                ? unknown.header().type()
                : node.node().getClass().getSimpleName();
    }

    private static ProgramResult result(TestProgram program, Outcome outcome, String detail) {
        return new ProgramResult(program.topic(), program.id(), outcome, List.of(detail));
    }
}
