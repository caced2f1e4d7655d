package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.epoch.Watermarks;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryShareTest {
    private static final long HEAP = Runtime.getRuntime().maxMemory();

    private static NodeCounters node(int index, String name, long rowsOut, long stateRows, long stateBytes) {
        return new NodeCounters(index, index + 1, name, 0, rowsOut, 0, stateRows, stateBytes, Watermarks.UNKNOWN, 0);
    }

    @Test
    void namesTheOperatorThatHoldsMost() {
        List<NodeCounters> nodes = List.of(node(0, "Source", 9_000, 0, 0), node(1, "Join", 5, 1_234_567, HEAP / 2));
        assertThat(MemoryShare.outgrown(nodes, nodes))
                .hasMessageContaining("the state of Join takes")
                .hasMessageContaining("1,234,567 rows");
    }

    @Test
    void namesTheOperatorThatMakesMostWhereStateIsSmall() {
        List<NodeCounters> before = List.of(node(0, "Source", 9_000_000, 0, 0), node(1, "Join", 0, 10, 1_000));
        List<NodeCounters> nodes = List.of(node(0, "Source", 9_001_000, 0, 0), node(1, "Join", 4_000_000, 10, 1_000));
        assertThat(MemoryShare.outgrown(nodes, before))
                .hasMessageContaining("Join has produced 4,000,000 rows at once");
    }

    @Test
    void goesOnWhileThereIsRoom() {
        try (MemoryShare share = new MemoryShare("test")) {
            assertThat(share.isToEnd(Long.MAX_VALUE)).isFalse();
        }
    }

    @Test
    void aShadowRunEndsBeforeAnyPipelineEvenWhileItHoldsLess() {
        try (MemoryShare live = new MemoryShare("totals");
                ShadowMemory memory = ShadowMemory.forCopyOf("totals")) {
            live.holds(HEAP / 2);
            try (MemoryShare shadow = new MemoryShare(memory.name())) {
                shadow.holds(HEAP / 4);
                assertThat(live.isResponsible(1)).isFalse();
                assertThat(shadow.isResponsible(1)).isTrue();
            }
            assertThat(live.isResponsible(1)).isTrue();
        }
    }

    @Test
    void aShadowRunDoesNotStartIfItsCopyCannotFit() {
        try (MemoryShare live = new MemoryShare("totals")) {
            live.holds(HEAP / 2);
            assertThatThrownBy(() -> ShadowMemory.forCopyOf("totals"))
                    .hasMessageContaining("no room for a second copy");
        }
    }

    @Test
    void neverBlamesAPipelineForWhatAnotherHolds() {
        try (MemoryShare small = new MemoryShare("small")) {
            small.holds(700);
            try (MemoryShare large = new MemoryShare("large")) {
                large.holds(HEAP / 2);
                assertThat(large.isResponsible(1)).isTrue();
                assertThat(small.isResponsible(Long.MAX_VALUE)).isFalse();
            }
            assertThat(small.isResponsible(1)).isFalse();
            assertThat(small.isResponsible(10_000_000)).isTrue();
        }
    }
}
