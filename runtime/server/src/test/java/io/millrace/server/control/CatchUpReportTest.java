package io.millrace.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CatchUpReportTest {
    private final List<String> said = new ArrayList<>();
    private final CatchUpReport report = new CatchUpReport((pipeline, text) -> said.add(text));

    private void lookAt(long seconds) {
        report.look(
                () -> List.of(
                        new CatchUpReport.Loading("a", 0, seconds * 1000, "Queued."),
                        new CatchUpReport.Loading("b", seconds, seconds * 1000, "Loading.")),
                seconds * 1000);
    }

    @Test
    void aShortLoadIsNotMentioned() {
        lookAt(5);
        report.look(List::of, 20_000);
        assertThat(said).isEmpty();
    }

    @Test
    void aLongLoadIsReportedLessAndLessOftenUntilItEnds() {
        LongStream.range(0, 3600).forEach(this::lookAt);
        assertThat(said)
                .hasSizeBetween(30, 60)
                .containsOnly("Pipelines that are catching up: 2\n  b: Loading.\n  a: Queued.");
        said.clear();
        report.look(List::of, 3_600_000);
        report.look(List::of, 3_700_000);
        assertThat(said).containsExactly("No pipeline is catching up any more.");
    }
}
