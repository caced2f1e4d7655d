package io.millrace.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetriedStepsTest {
    private final List<String> said = new ArrayList<>();
    private long nanos;
    private final RetriedSteps steps = new RetriedSteps((pipeline, text) -> said.add(text), () -> nanos);

    @Test
    void aFailureIsReportedOnceAndLastsUntilItsStepSucceeds() {
        Runnable failing = () -> {
            throw new MillraceException(ErrorCode.IO, "No space left on device", "Free some.", null);
        };
        assertThat(steps.attempt("remove a", failing)).isFalse();
        assertThat(steps.attempt("save b", () -> {})).isTrue();
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(steps.attempt("remove a", failing)).isFalse();

        assertThat(said).containsExactly("error: Cannot remove a: No space left on device. Free some.");
        assertThat(steps.problem()).contains("No space left");

        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(steps.attempt("remove a", () -> {})).isTrue();
        assertThat(steps.problem()).isNull();
    }
}
