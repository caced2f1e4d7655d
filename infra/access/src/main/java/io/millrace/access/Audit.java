package io.millrace.access;

import io.millrace.kafka.InternalTopics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Where all doors of a process tell what was changed through them. One for the process, since Kafka makes its parts itself. */
public final class Audit {
    public static final String TOPIC = InternalTopics.AUDIT;

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int REFUSALS_A_MINUTE = 1_000;

    private static final Set<AuditEntry> REFUSED = new HashSet<>();
    private static final RefusedLogins LOGINS = new RefusedLogins();
    private static long refusedSinceNanos = System.nanoTime();
    private static @Nullable AuditSpool spool;

    private Audit() {}

    /** @param to null: nothing is recorded from now on */
    public static synchronized void recordTo(@Nullable AuditSpool to) {
        addAll(LOGINS.endPeriod());
        if (spool != null) {
            spool.closeFile();
        }
        spool = to;
    }

    public static synchronized void record(AuditEntry entry) {
        if (spool != null && (entry.allowed() || isNewRefusal(entry))) {
            spool.add(entry);
        }
    }

    /**
     * Records a wrong name or password. A name that no user has is left out, because it may be a password in the wrong field.
     *
     * @param address null if it is not known
     */
    public static void recordRefusedLogin(String via, @Nullable String address, Users users, String name) {
        recordRefusedLogin(
                users.find(name).isPresent()
                        ? AuditEntry.ofRefusedLogin(name, address, via, "wrong password")
                        : AuditEntry.ofRefusedLogin(null, address, via, "unknown user"));
    }

    /** @param reason has nothing of the token */
    public static void recordRefusedToken(String via, String address, String reason) {
        recordRefusedLogin(AuditEntry.ofRefusedLogin(null, address, via, reason));
    }

    private static synchronized void recordRefusedLogin(AuditEntry entry) {
        addAll(LOGINS.add(entry, System.nanoTime()));
    }

    /** Records how many refused logins were omitted, once their period is over. Call it regularly. */
    public static synchronized void summarizeRefusedLogins() {
        addAll(LOGINS.summaryIfDue(System.nanoTime()));
    }

    private static void addAll(List<AuditEntry> entries) {
        if (spool != null) {
            entries.forEach(spool::add);
        }
    }

    /** For the statements of a transaction on editable tables, of which there may be thousands a second. */
    public static synchronized void recordWrites(List<AuditEntry> entries) {
        if (spool != null && !entries.isEmpty()) {
            spool.append(entries);
        }
    }

    /** A client that is refused often tries again, many times a second. */
    private static boolean isNewRefusal(AuditEntry entry) {
        if (System.nanoTime() - refusedSinceNanos > REPEAT_NANOS) {
            refusedSinceNanos = System.nanoTime();
            REFUSED.clear();
        }
        return REFUSED.size() < REFUSALS_A_MINUTE && REFUSED.add(entry);
    }
}
