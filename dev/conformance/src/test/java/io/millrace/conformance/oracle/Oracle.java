package io.millrace.conformance.oracle;

import io.millrace.conformance.Failures;
import io.millrace.data.NotNativeException;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Rank;
import io.millrace.plan.json.PlanReader;
import io.millrace.plan.spec.RankRange;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.flink.types.RowKind;

/** Runs programs on Flink and on the engine and compares their final tables. */
final class Oracle implements AutoCloseable {
    private final FlinkOracle flink;

    Oracle() throws Exception {
        flink = new FlinkOracle();
    }

    /** Compares the engine's tables, of all ways to cut the streams, with Flink's. */
    Verdict judge(OracleProgram program) {
        try {
            FlinkOracle.Planned planned = flink.plan(program);
            Verdict coverage = compare(program, planned, List.of(), List.of());
            if (coverage.kind() == Verdict.Kind.UNSUPPORTED) {
                return coverage;
            }
            if (keepsRows(program, planned)) {
                return new Verdict(Verdict.Kind.INVALID, "Flink keeps rows that are gone", List.of());
            }
            List<String> expected = flink.run(planned);
            return compare(program, planned, expected, modes(program));
        } catch (Exception | AssertionError e) {
            return new Verdict(Verdict.Kind.INVALID, Failures.reason(e), List.of());
        } finally {
            flink.forget();
        }
    }

    /** Compares the engine's tables with one that is known. */
    Verdict judge(OracleProgram program, List<String> expected) {
        try {
            FlinkOracle.Planned planned = flink.plan(program);
            return compare(program, planned, expected, modes(program));
        } finally {
            flink.forget();
        }
    }

    private static Verdict compare(
            OracleProgram program, FlinkOracle.Planned planned, List<String> expected, List<EngineRun.Mode> modes) {
        try {
            compile(planned, new EngineRun.Tables(program));
        } catch (NotNativeException e) {
            return new Verdict(Verdict.Kind.UNSUPPORTED, String.valueOf(e.getMessage()), expected);
        } catch (RuntimeException | LinkageError e) {
            return new Verdict(Verdict.Kind.WRONG, "does not compile: " + Failures.stack(e), expected);
        }
        for (EngineRun.Mode mode : modes) {
            try {
                EngineRun.Tables tables = new EngineRun.Tables(program);
                List<String> table = new EngineRun(program, compile(planned, tables), tables, mode).run();
                if (!table.equals(expected)) {
                    return new Verdict(Verdict.Kind.WRONG, mode + " " + difference(expected, table), expected);
                }
            } catch (Exception | LinkageError e) {
                return new Verdict(Verdict.Kind.WRONG, mode + " fails: " + Failures.stack(e), expected);
            }
        }
        return new Verdict(Verdict.Kind.EQUAL, "", expected);
    }

    /**
     * Whether a node of the plan does not take back what it should, so that Flink's table is wrong. Flink 2.3 takes a column of
     * a key for constant, also where rows are deleted: {@code SELECT MIN(id) FROM t} goes on giving an id that is gone. And a
     * top-1 by event time and other columns is planned as insert-only, though a better row replaces the one before.
     */
    private static boolean keepsRows(OracleProgram program, FlinkOracle.Planned planned) {
        boolean hasDeletes = program.tables().stream()
                .flatMap(table -> table.changes().stream())
                .anyMatch(change -> change.kind() == RowKind.DELETE);
        return PlanReader.read(planned.json()).nodes().stream().anyMatch(node -> {
            if (node instanceof GroupAggregate aggregate) {
                return hasDeletes
                        && aggregate.needRetraction()
                        && aggregate.needRetractions().contains(false);
            } else if (node instanceof GlobalGroupAggregate aggregate) {
                return hasDeletes
                        && aggregate.needRetraction()
                        && aggregate.needRetractions().contains(false);
            }
            return node instanceof Rank rank
                    && !rank.generateUpdateBefore()
                    && rank.orderBy().size() > 1
                    && rank.range() instanceof RankRange.Constant range
                    && range.end() == 1;
        });
    }

    private static Graph compile(FlinkOracle.Planned planned, EngineRun.Tables tables) {
        return GraphCompiler.compile(
                PlanReader.read(planned.ours()),
                tables,
                planned.configuration(),
                FunctionClasses.of(Oracle.class.getClassLoader()));
    }

    /** With rows that are late, and a query that drops them, only runs that judge row by row are as Flink's. */
    private static List<EngineRun.Mode> modes(OracleProgram program) {
        boolean dropsRows = program.usesTime() && program.tables().stream().anyMatch(Oracle::hasLateRows);
        List<EngineRun.Mode> modes = new ArrayList<>();
        for (EngineRun.Mode mode : EngineRun.Mode.values()) {
            if (mode.judgesEachRow() || !dropsRows) {
                modes.add(mode);
            }
        }
        if (dropsRows && program.tables().size() > 1) {
            modes.remove(EngineRun.Mode.ON_EVENT); // an epoch does not keep the order between tables
        }
        return modes;
    }

    private static boolean hasLateRows(StreamTable table) {
        LocalDateTime watermark = LocalDateTime.MIN;
        for (Change change : table.hasWatermark() ? table.changes() : List.<Change>of()) {
            LocalDateTime time = LocalDateTime.parse(
                    Objects.requireNonNull(change.values().get(1)).replace(' ', 'T'));
            if (!time.isAfter(watermark)) {
                return true;
            }
            LocalDateTime next = time.minusSeconds(table.delaySeconds());
            watermark = next.isAfter(watermark) ? next : watermark;
        }
        return false;
    }

    private static String difference(List<String> expected, List<String> actual) {
        List<String> missing = new ArrayList<>(expected);
        actual.forEach(missing::remove);
        List<String> surplus = new ArrayList<>(actual);
        expected.forEach(surplus::remove);
        return "lacks " + missing + " and has " + surplus + " too many";
    }

    @Override
    public void close() {
        flink.close();
    }
}
