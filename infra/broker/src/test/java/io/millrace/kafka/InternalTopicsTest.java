package io.millrace.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.Audit;
import org.junit.jupiter.api.Test;

class InternalTopicsTest {
    /** The access module does not depend on the Kafka client module, so it has its own constant. */
    @Test
    void agreesWithTheAccessModuleOnTheAuditTopic() {
        assertThat(Audit.TOPIC).isEqualTo(InternalTopics.AUDIT);
    }
}
