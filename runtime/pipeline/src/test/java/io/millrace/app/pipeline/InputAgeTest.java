package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.run.SplitBacklog;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InputAgeTest {
    private final InputAge age = new InputAge();

    private long observe(long from, long to, long second) {
        return age.observe(Map.of("split", new SplitBacklog(from, to)), second * 1_000);
    }

    @Test
    void aPipelineThatKeepsUpIsFreshAlthoughItAlwaysHasInput() {
        for (int second = 0; second < 100; second++) {
            assertThat(observe(10L * second, 10L * second + 5, second)).isEqualTo(second * 1_000L);
        }
        assertThat(observe(995, 995, 100)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aPipelineAtHalfTheRateOfItsInputAgesAlthoughItCommits() {
        for (int second = 0; second < 5_000; second++) {
            assertThat(observe(second / 2, second + 1, second))
                    .isBetween((second / 2 - 60) * 1_000L, second / 2 * 1_000L);
        }
    }
}
