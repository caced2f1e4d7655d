package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class CloseStepsTest {
    @Test
    void aFailureDoesNotSkipLaterSteps() {
        RuntimeException first = new IllegalStateException("reader");
        RuntimeException second = new IllegalStateException("sink");
        AtomicBoolean isClosed = new AtomicBoolean();

        assertThatThrownBy(() -> CloseSteps.runAll(List.of(failing(first), failing(second), () -> isClosed.set(true))))
                .isSameAs(first)
                .hasSuppressedException(second);
        assertThat(isClosed).isTrue();
    }

    private static Runnable failing(RuntimeException failure) {
        return () -> {
            throw failure;
        };
    }
}
