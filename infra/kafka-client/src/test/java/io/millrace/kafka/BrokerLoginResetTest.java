package io.millrace.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.millrace.data.BrokerLogins;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a sample test class with the extensions of every test. */
class BrokerLoginResetTest {
    private static final String ADDRESS = "reused.invalid:9092";

    static class LeavesALogin {
        @Nested
        class Inner {
            @Test
            void logsIn() {
                BrokerLogins.add(ADDRESS, Map.of("security.protocol", "SASL_SSL"));
            }
        }

        @AfterAll
        static void stillHasIt() {
            assertThat(BrokerLogins.of(ADDRESS)).containsKey("security.protocol");
        }
    }

    @Test
    void aLoginLastsUntilItsTestClassEnds() {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(LeavesALogin.class))
                                .configurationParameter("millrace.test.leaks.layers", "none")
                                .build(),
                        results);

        assertThat(results.getSummary().getFailures()).isEmpty();
        assertThat(results.getSummary().getTestsSucceededCount()).isOne();
        assertThat(BrokerLogins.of(ADDRESS)).doesNotContainKey("security.protocol");
    }
}
