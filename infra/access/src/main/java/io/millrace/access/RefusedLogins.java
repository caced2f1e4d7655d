package io.millrace.access;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects the refused logins that the audit log keeps. Anybody can cause them and the log is kept forever, so each period has a few
 * different entries, and one that counts the others. Not thread-safe.
 */
final class RefusedLogins {
    static final Duration PERIOD = Duration.ofMinutes(10);
    static final int ENTRIES_PER_PERIOD = 20;

    private final Set<AuditEntry> recorded = new HashSet<>();
    private long periodStartNanos;
    private long omitted;

    /** The entries to record for a refusal. */
    List<AuditEntry> add(AuditEntry refusal, long nowNanos) {
        List<AuditEntry> entries = new ArrayList<>(summaryIfDue(nowNanos));
        if (recorded.isEmpty()) {
            periodStartNanos = nowNanos;
        }
        if (recorded.size() < ENTRIES_PER_PERIOD && recorded.add(refusal)) {
            entries.add(refusal);
        } else {
            omitted++;
        }
        return entries;
    }

    List<AuditEntry> summaryIfDue(long nowNanos) {
        return nowNanos - periodStartNanos >= PERIOD.toNanos() ? endPeriod() : List.of();
    }

    /** The entry that counts what the period has omitted, if there is anything. */
    List<AuditEntry> endPeriod() {
        long count = omitted;
        omitted = 0;
        recorded.clear();
        return count == 0
                ? List.of()
                : List.of(AuditEntry.ofRefusedLogin(null, null, "any", count + " more refused logins"));
    }
}
