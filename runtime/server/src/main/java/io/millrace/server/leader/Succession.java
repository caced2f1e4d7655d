package io.millrace.server.leader;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides from a standby's observations when it takes over: the group has no leader, and no standby that has waited longer. */
final class Succession {
    /** Lets standbys that start together see each other, and gives precedence to one on the leader's folder, which has the state in memory. */
    static final Duration DELAY = Duration.ofSeconds(2);

    private static final Comparator<Member> SENIORITY =
            Comparator.comparingLong(Member::joinedMillis).thenComparing(Member::folderId);

    private final Member self;
    private @Nullable Term lastTerm;
    private long earliestNanos;

    Succession(Member self, long nowNanos) {
        this.self = self;
        this.earliestNanos = nowNanos + DELAY.toNanos();
    }

    /** @param term null if the broker has none */
    boolean isDue(List<Member> members, @Nullable Term term, long nowNanos) {
        boolean isNewTerm = !Objects.equals(term, lastTerm);
        lastTerm = term;
        if (isNewTerm || (term != null && !members.contains(self))) {
            // The leader may still be joining, or rejoining after the outage that has removed this member.
            postpone(Membership.SESSION_TIMEOUT, nowNanos);
        } else if (!members.contains(self) || members.stream().anyMatch(this::precedes)) {
            postpone(DELAY, nowNanos);
        }
        return nowNanos - earliestNanos >= 0;
    }

    /** The leader gets a whole session to return after an outage. */
    void brokerFailed(long nowNanos) {
        postpone(Membership.SESSION_TIMEOUT, nowNanos);
    }

    private boolean precedes(Member other) {
        return switch (other.role()) {
            case LEADER -> true;
            case STANDBY -> SENIORITY.compare(other, self) < 0;
            case FOLLOWER -> false;
        };
    }

    private void postpone(Duration delay, long nowNanos) {
        earliestNanos = nowNanos + Math.max(delay.toNanos(), earliestNanos - nowNanos);
    }
}
