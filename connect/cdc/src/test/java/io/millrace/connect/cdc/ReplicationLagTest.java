package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicationLagTest {
    private final ReplicationLag lag = new ReplicationLag();

    @Test
    void aStreamIsBehindWhileItsOldestUnreadPositionIsOverAMinuteOld() {
        assertThat(isBehind(0, 100, 50)).isFalse();
        assertThat(isBehind(10, 200, 60)).isFalse();
        assertThat(isBehind(61, 300, 99)).isTrue();
        assertThat(isBehind(71, 300, 100)).isTrue();
        assertThat(isBehind(72, 300, 200)).isFalse();
        assertThat(isBehind(122, 300, 200)).isTrue();
        assertThat(isBehind(999, 300, 300)).isFalse();
    }

    @Test
    void positionsOfALogThatWasResetAreForgotten() {
        assertThat(isBehind(0, 100, 50)).isFalse();
        assertThat(isBehind(99, 4, 4)).isFalse();
    }

    private boolean isBehind(long seconds, long end, long read) {
        lag.setClock(seconds * 1000);
        lag.onPositions(end, read);
        return lag.warning() != null;
    }
}
