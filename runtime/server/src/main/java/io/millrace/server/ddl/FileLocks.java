package io.millrace.server.ddl;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InterruptException;

/** The files that open transactions have changed, and those that their changes depend on. Names are compared in any case, as in SQL. Thread-safe. */
final class FileLocks {
    private static final long CANCEL_CHECK_MILLIS = 100;

    /** Also ends a deadlock between two transactions that change each other's files. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<Object, Held> byOwner = new HashMap<>();

    private record Held(Set<String> changed, Set<String> used) {}

    /** Another transaction has a file that the statement needs. */
    static final class LockedFileException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final String path;
        private final boolean isChange;

        private LockedFileException(String path, boolean isChange) {
            this.path = path;
            this.isChange = isChange;
        }
    }

    /** Replaces all locks of a transaction, which has {@linkplain #require checked} the new ones. */
    synchronized void hold(Object owner, Draft draft) {
        if (draft.files.isEmpty()) {
            byOwner.remove(owner);
        } else {
            byOwner.put(owner, new Held(inAnyCase(draft.files.keySet()), inAnyCase(draft.usedFiles)));
        }
        notifyAll();
    }

    private static Set<String> inAnyCase(Set<String> paths) {
        Set<String> all = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        all.addAll(paths);
        return all;
    }

    /** @param isChange false if the transaction only depends on the file */
    synchronized void require(Object owner, String path, boolean isChange) {
        if (isBusy(owner, path, isChange)) {
            throw new LockedFileException(path, isChange);
        }
    }

    private boolean isBusy(Object owner, String path, boolean isChange) {
        return byOwner.entrySet().stream()
                .filter(other -> !other.getKey().equals(owner))
                .map(Map.Entry::getValue)
                .anyMatch(held -> held.changed().contains(path)
                        || (isChange && held.used().contains(path)));
    }

    /** Waits until the file is free. */
    synchronized void await(Object owner, LockedFileException wanted, long sinceNanos, Runnable checkCanceled) {
        while (isBusy(owner, wanted.path, wanted.isChange)) {
            checkCanceled.run();
            if (System.nanoTime() - sinceNanos > TIMEOUT_NANOS) {
                throw new SqlFailure(
                        SqlState.LOCK_TIMEOUT,
                        "the DDL of another transaction has changed or used " + wanted.path + ", and has not ended",
                        "pg_stat_activity lists it.");
            }
            try {
                wait(CANCEL_CHECK_MILLIS);
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }
}
