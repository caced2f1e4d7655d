package io.millrace.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SuccessionTest {
    private static final Member LEADER = new Member(Member.Role.LEADER, 9, "a");
    private static final Member SELF = new Member(Member.Role.STANDBY, 5, "b-1");
    private static final Term TERM = new Term(1, 0);
    private static final int NEVER = 60;

    private final Succession succession = new Succession(SELF, 0);
    private long nowNanos;

    private int secondsUntilDue(@Nullable Term term, Member... members) {
        for (int seconds = 1; seconds < NEVER; seconds++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            if (succession.isDue(List.of(members), term, nowNanos)) {
                return seconds;
            }
        }
        return NEVER;
    }

    @Test
    void aNewProjectStartsSoon() {
        assertThat(secondsUntilDue(null)).isEqualTo(NEVER);
        assertThat(secondsUntilDue(null, SELF)).isEqualTo(2);
    }

    @Test
    void theOldestStandbyWithItsOwnFolderSucceeds() {
        assertThat(secondsUntilDue(TERM, SELF, LEADER)).isEqualTo(NEVER);
        assertThat(secondsUntilDue(TERM, SELF, new Member(Member.Role.STANDBY, 4, "c")))
                .isEqualTo(NEVER);
        assertThat(secondsUntilDue(
                        TERM, SELF, new Member(Member.Role.STANDBY, 6, "d"), new Member(Member.Role.FOLLOWER, 1, "a")))
                .isEqualTo(2);
    }

    @Test
    void aLeaderGetsASessionToJoinOrToReturn() {
        assertThat(secondsUntilDue(TERM, SELF)).isEqualTo(11);
        succession.brokerFailed(nowNanos);
        assertThat(secondsUntilDue(TERM, SELF)).isEqualTo(10);
        assertThat(secondsUntilDue(TERM)).isEqualTo(NEVER);
        assertThat(secondsUntilDue(TERM, SELF)).isEqualTo(10);
    }

    @Test
    void membersAreKnownByTheirClientIds() {
        assertThat(Member.parse("millrace-standby-5-b-1")).contains(SELF);
        assertThat(Member.parse(LEADER.clientId())).contains(LEADER);
        assertThat(Member.parse("console-consumer")).isEmpty();
    }
}
