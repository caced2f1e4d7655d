package io.millrace.server.leader;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process in a project's group. It describes itself in its client id, which Kafka also lists during a rebalance.
 *
 * @param joinedMillis orders the standbys; clocks need not agree
 * @param folderId the same for processes that share a folder
 */
record Member(Role role, long joinedMillis, String folderId) {
    private static final Pattern CLIENT_ID = Pattern.compile("millrace-(leader|standby|follower)-(\\d{1,18})-(.+)");

    enum Role {
        LEADER,
        /** Has a folder of its own, and can take over at any time. */
        STANDBY,
        /** A standby that waits for the lock of another process's folder. */
        FOLLOWER
    }

    static Optional<Member> parse(String clientId) {
        Matcher parts = CLIENT_ID.matcher(clientId);
        return parts.matches()
                ? Optional.of(new Member(
                        Role.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                        Long.parseLong(parts.group(2)),
                        parts.group(3)))
                : Optional.empty();
    }

    String clientId() {
        return "millrace-" + role.name().toLowerCase(Locale.ROOT) + "-" + joinedMillis + "-" + folderId;
    }
}
