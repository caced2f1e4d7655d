package io.millrace.operators.temporal;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.Nodes;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TemporalFilterOperatorTest {
    /** A row is valid from one second of the clock until before another. */
    private static final RowType TYPE = TestRows.rowType("name STRING, since BIGINT, until BIGINT");

    private static final Expression SECONDS = new InputReference(4, TemporalFilter.SECONDS);
    private static final Expression BEGINS = compare(">=", SECONDS, new InputReference(1, TYPE.getTypeAt(1)));
    private static final Expression LASTS = compare("<", SECONDS, new InputReference(2, TYPE.getTypeAt(2)));
    private static final long FOREVER = 253_402_300_799L;

    /** The state after {@link #onlyRowsThatCanStillChangeAreKept}, in format version 1. */
    private static final String SNAPSHOT = """
            AQAAAAAAANbYAQAAAAQAAAADAAAAAgAAAAAAAAABAAAABAEBAQEAAAAAAAAAAAAAAAAAAAAABXZhbGlkAAAABAEBAQEAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEAQEBAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAPAAAAEAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAbETKvpqODkmCFCeClOxy+AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABgAAAAAAAAACAAAAAAAAAAIAA
            AAAAAAAAgAAAAAAAAACAAAAAAAAAAIAAAAAAAAAAgAAAAAAAAAAAAAAAAADqYA==
            """;

    @Test
    void rowsEnterAndLeaveAtTheExactMillisecond() {
        harness(factory(TYPE, BEGINS, LASTS, "UTC"))
                .rows(insert("now", 0L, 20L), insert("now", 0L, 20L), insert("soon", 15L, 4_000_000L))
                .rows(insert("past", 0L, 10L), insert("never", 30L, 25L), insert("unknown", null, 99L))
                .rows(insert("brief", 21L, 22L), insert("always", 0L, FOREVER), insert("late", 15L, FOREVER))
                .emits(insert("now", 0L, 20L), insert("now", 0L, 20L), insert("always", 0L, FOREVER))
                .processingTime(14_999)
                .emits()
                .processingTime(15_000)
                .emitsInAnyOrder(insert("soon", 15L, 4_000_000L), insert("late", 15L, FOREVER))
                .processingTime(19_999)
                .emits()
                .processingTime(20_000)
                .emits(delete("now", 0L, 20L), delete("now", 0L, 20L))
                .processingTime(3_999_999_999L)
                .emits()
                .processingTime(4_000_000_000L)
                .emits(delete("soon", 15L, 4_000_000L))
                .table(row("always", 0L, FOREVER), row("late", 15L, FOREVER))
                .verify();
    }

    @Test
    void aRetractionPassesOnlyWhileItsRowIsInTheResult() {
        harness(factory(TYPE, BEGINS, LASTS, "UTC"))
                .rows(insert("a", 0L, 20L), insert("b", 15L, 30L), insert("c", 12L, FOREVER), insert("d", 0L, 11L))
                .emits(insert("a", 0L, 20L), insert("d", 0L, 11L))
                .rows(delete("b", 15L, 30L), updateBefore("a", 0L, 20L), updateAfter("a", 0L, 40L))
                .emits(delete("a", 0L, 20L), insert("a", 0L, 40L))
                .processingTime(25_000)
                .emits(delete("d", 0L, 11L), insert("c", 12L, FOREVER))
                .rows(delete("d", 0L, 11L), delete("c", 12L, FOREVER))
                .emits(delete("c", 12L, FOREVER))
                .table(row("a", 0L, 40L))
                .verify();
    }

    @Test
    void onlyRowsThatCanStillChangeAreKept() {
        OperatorFactory factory = factory(TYPE, BEGINS, LASTS, "UTC");
        List<Operator> created = new ArrayList<>();
        harness(OperatorFactory.withState(factory.stateDescription(), () -> {
                    created.add(factory.create());
                    return created.get(created.size() - 1);
                }))
                .rows(insert("expired", 0L, 11L), insert("admitted", 11L, FOREVER), insert("retracted", 0L, 50L))
                .rows(insert("valid", 0L, 60L), insert("past", 0L, 1L), delete("retracted", 0L, 50L))
                .processingTime(55_000)
                .table(row("admitted", 11L, FOREVER), row("valid", 0L, 60L))
                .verify();

        assertThat(created.get(created.size() - 1).stateRows()).isEqualTo(1);
    }

    @Test
    void aStoredSnapshotIsRestoredWithItsTimers() throws IOException {
        Operator operator = factory(TYPE, BEGINS, LASTS, "UTC").create();
        operator.restore(new DataInputStream(
                new ByteArrayInputStream(Base64.getMimeDecoder().decode(SNAPSHOT))));

        assertThat(operator.stateRows()).isEqualTo(1);
        assertThat(operator.nextTimerMillis()).isEqualTo(60_000);
    }

    /** At 01:00 UTC, local time goes back from 03:00 to 02:00. */
    @Test
    void aRowThatHasExpiredReturnsWhenLocalTimeGoesBack() {
        RowType type = TestRows.rowType("until TIMESTAMP(3)");
        Expression localTime = new Call(
                new FunctionIdentifier.BuiltIn("CAST", 1, "SPECIAL"),
                List.of(new InputReference(1, TemporalFilter.INSTANT)),
                type.getTypeAt(0));
        Expression lasts = compare("<", localTime, new InputReference(0, type.getTypeAt(0)));
        LocalDateTime until = LocalDateTime.parse("2024-10-27T02:30:00");

        OperatorHarness.of(factory(type, null, lasts, "Europe/Berlin"), type, type)
                .startAt(Instant.parse("2024-10-27T00:29:00Z").toEpochMilli())
                .rows(insert(until))
                .processingTime(Instant.parse("2024-10-27T00:30:00Z").toEpochMilli())
                .emits(insert(until), delete(until))
                .processingTime(Instant.parse("2024-10-27T00:59:59.999Z").toEpochMilli())
                .emits()
                .processingTime(Instant.parse("2024-10-27T01:00:00Z").toEpochMilli())
                .emits(insert(until))
                .processingTime(Instant.parse("2024-10-27T01:30:00Z").toEpochMilli())
                .emits(delete(until))
                .rows(delete(until))
                .emits()
                .verify();
    }

    @Test
    void randomChangesGiveTheRowsThatAreValidAtTheEnd() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            OperatorHarness harness =
                    harness(factory(TYPE, BEGINS, LASTS, "UTC")).seeds(2);
            List<long[]> rows = new ArrayList<>();
            long nowMillis = 10_000;
            for (int step = 0; step < 60; step++) {
                if (random.nextInt(4) == 0) {
                    nowMillis += random.nextInt(2_500);
                    harness.processingTime(nowMillis);
                } else if (!rows.isEmpty() && random.nextInt(3) == 0) {
                    long[] gone = rows.remove(random.nextInt(rows.size()));
                    harness.rows(delete("x", gone[0], gone[1]));
                } else {
                    long[] added = {5L * random.nextInt(8), random.nextInt(4) == 0 ? FOREVER : 5L * random.nextInt(10)};
                    rows.add(added);
                    harness.rows(insert("x", added[0], added[1]));
                }
            }
            long second = nowMillis / 1000;
            harness.table(rows.stream()
                            .filter(valid -> valid[0] <= second && second < valid[1])
                            .map(valid -> row("x", valid[0], valid[1]))
                            .toArray(TestRow[]::new))
                    .verify();
        }
    }

    private static OperatorHarness harness(OperatorFactory factory) {
        return OperatorHarness.of(factory, TYPE, TYPE).startAt(10_000);
    }

    private static OperatorFactory factory(RowType type, @Nullable Expression begins, Expression lasts, String zone) {
        ExpressionCompiler compiler = new ExpressionCompiler(
                Configuration.fromMap(Map.of("table.local-time-zone", zone)),
                TemporalFilterOperatorTest.class.getClassLoader());
        return TemporalFilterOperator.factory(new TemporalFilter(Nodes.header(type), begins, lasts), compiler);
    }

    private static Expression compare(String operator, Expression left, Expression right) {
        return new Call(new FunctionIdentifier.BuiltIn(operator, 1, "BINARY"), List.of(left, right), new BooleanType());
    }
}
