package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.TableDefinition;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedGapTest {
    private static final String STORED = "2026-01-02T03:04:05.678Z messages 3 to 4 have expired";

    @Test
    void aGapIsRefusedUntilTheTableNamesItsTime() {
        FeedGap gap = FeedGap.parse(STORED);

        assertThat(gap.text()).isEqualTo(STORED);
        assertThat(gap.refusal(accepting("2025-01-01T00:00:00Z")).hint())
                .contains("'log.accepted-gap' = '2026-01-02T03:04:05.678Z'");
        assertThat(gap.refusal(accepting("2026-01-02T03:04:05.678Z"))).isNull();
    }

    private static TableDefinition accepting(String time) {
        return KafkaFixture.table(KafkaSourceCase.TYPE, List.of(), "log.accepted-gap", time);
    }
}
