package io.millrace.app.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StartupTest {
    private final Startup startup = new Startup();

    @Test
    void lastsUntilEachFirstPipelineHasItsTablesAndNeverReturns() {
        assertThat(startup.remaining()).isNotNull();
        Set<String> starting = new HashSet<>(List.of("a", "b"));
        startup.waitsFor(starting, starting::contains);
        starting.remove("a");
        assertThat(startup.remaining()).isEqualTo("being planned: b");
        starting.clear();
        assertThat(startup.remaining()).isNull();
        starting.addAll(List.of("a", "new"));
        assertThat(startup.remaining()).isNull();
    }

    @Test
    void aStandbyThatListensHasItsTables() {
        startup.standsBy();
        assertThat(startup.remaining()).isNull();
        assertThat(startup.knowsPipelines()).isFalse();
        startup.waitsFor(List.of("a"), name -> false);
        assertThat(startup.knowsPipelines()).isTrue();
    }
}
