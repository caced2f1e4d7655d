package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadLetterReportTest {
    private final DeadLetterReport report = new DeadLetterReport(null);

    private static DeadLetter line(long number, String reason) {
        return new DeadLetter(new byte[0], "/data/wind.csv", -1, number, Long.MIN_VALUE, reason);
    }

    @Test
    void saysNothingWhenNothingWasLeftOut() {
        assertThat(report.text(10)).isEmpty();
    }

    @Test
    void countsByReasonAndShowsTheFirstPlaceOfEach() throws Exception {
        report.accept(List.of(line(3, "'speed' is not a valid DOUBLE: fast"), line(9, "too few columns")));
        report.accept(List.of(
                line(12, "'speed' is not a valid DOUBLE: slow"), line(20, "'speed' is not a valid DOUBLE: calm")));

        assertThat(report.text(1996)).isEqualTo("""
                4 of 2,000 lines could not be read:
                  3, first at wind.csv line 3: 'speed' is not a valid DOUBLE: fast
                  1, at wind.csv line 9: too few columns""");
    }

    @Test
    void namesPartitionAndOffsetOfAnEventAndTheTableThatRefusedARow() throws Exception {
        report.accept(List.of(
                new DeadLetter(new byte[0], "winds", 2, 41, 0, "no JSON"),
                new DeadLetter(new byte[0], "storms", 0, -1, 0, "larger than the topic takes")));

        assertThat(report.text(5)).isEqualTo("""
                1 of 6 events could not be read; winds partition 2 offset 41: no JSON
                1 row was refused; storms: larger than the topic takes""");
    }

    @Test
    void tellsRowsThatWereReadAndNotComputedFromThoseThatCouldNotBeRead() throws Exception {
        report.accept(List.of(line(7, "knots / hours failed: / by zero").asUncomputed(), line(8, "too few columns")));

        assertThat(report.text(9)).isEqualTo("""
                1 of 10 lines could not be read; wind.csv line 8: too few columns
                1 row was left out; wind.csv line 7: knots / hours failed: / by zero""");
    }

    @Test
    void failsWhenNothingWasRead() throws Exception {
        report.accept(List.of(line(1, "too few columns")));

        assertThatThrownBy(() -> report.tell(0, new Terminal(false)))
                .isInstanceOf(MillraceException.class)
                .hasMessage("The only line could not be read; wind.csv line 1: too few columns");
    }

    @Test
    void handsLettersToWhereTheyAreKept() throws Exception {
        List<DeadLetter> kept = new ArrayList<>();

        new DeadLetterReport(kept::addAll).accept(List.of(line(1, "too few columns")));

        assertThat(kept).hasSize(1);
    }

    @Test
    void aQueryMayLackAnEventOfATopicButNoRowOfATable() throws Exception {
        DeadLetterReport letters = new DeadLetterReport(null);
        letters.accept(List.of(new DeadLetter(new byte[0], "sales", 0, 7, 0, "a / b failed").asUncomputed()));
        letters.requireWholeTables(1);

        letters.accept(
                List.of(new DeadLetter(new byte[0], "millrace.served.lots", 0, 7, 0, "a / b failed").asUncomputed()));
        assertThatThrownBy(() -> letters.requireWholeTables(1)).hasMessageContaining("2 rows were left out");
    }
}
