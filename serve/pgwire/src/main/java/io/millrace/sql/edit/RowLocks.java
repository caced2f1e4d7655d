package io.millrace.sql.edit;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The rows and tables that open transactions have locked, and advisory locks. Readers never ask for them. Thread-safe. */
public final class RowLocks {

    private static final long CHECK_MILLIS = 50;

    private final Map<Key, Object> owners = new HashMap<>();
    private final Map<Object, Key> awaited = new HashMap<>();

    /** The transactions that share a lock, by the exclusive lock that they keep others from. */
    private final Map<Key, Set<Object>> sharers = new HashMap<>();

    /** @param row the JSON of a row's key, or a unique value; otherwise empty */
    record Key(Kind kind, String table, String row) {
        /** The lock that excludes this shared one; null if it is not shared. */
        @Nullable
        Key exclusive() {
            return kind == Kind.WRITE
                    ? new Key(Kind.TABLE, table, row)
                    : kind == Kind.REFERENCE ? new Key(Kind.REFERENCED, table, row) : null;
        }

        @Override
        public String toString() {
            return kind == Kind.ADVISORY
                    ? "the advisory lock " + row
                    : (row.isEmpty() ? "" : "the row " + row + " of ") + '"' + table + '"';
        }
    }

    enum Kind {
        ROW,
        /** See {@link PendingWrites#takeTurn}. */
        TURN,
        /** Shared by all that write a table. */
        WRITE,
        TABLE,
        /** Shared by all that write a row with a foreign key to one value. */
        REFERENCE,
        /** For removing that value. */
        REFERENCED,
        ADVISORY
    }

    enum Outcome {
        TAKEN,
        HELD_ALREADY,
        BUSY
    }

    private Set<Object> blockers(Object owner, Key key) {
        Key exclusive = key.exclusive();
        Set<Object> others = new HashSet<>(sharers.getOrDefault(key, Set.of()));
        Optional.ofNullable(owners.get(exclusive == null ? key : exclusive)).ifPresent(others::add);
        if (exclusive != null
                && others.isEmpty()
                && !sharers.getOrDefault(exclusive, Set.of()).contains(owner)) {
            // A steady stream of sharers must not starve a transaction that waits for the exclusive lock.
            awaited.forEach((waiter, wanted) -> {
                if (wanted.equals(exclusive)) {
                    others.add(waiter);
                }
            });
        }
        others.remove(owner);
        return others;
    }

    synchronized Outcome tryLock(Object owner, Key key) {
        if (!blockers(owner, key).isEmpty()) {
            return Outcome.BUSY;
        }
        awaited.remove(owner);
        Key exclusive = key.exclusive();
        boolean isNew = exclusive != null
                ? sharers.computeIfAbsent(exclusive, first -> new HashSet<>()).add(owner)
                : owners.put(key, owner) == null;
        return isNew ? Outcome.TAKEN : Outcome.HELD_ALREADY;
    }

    synchronized boolean isWaiting(Object owner) {
        return awaited.containsKey(owner);
    }

    private boolean waitsFor(Object waiter, Object target, Set<Object> seen) {
        Key key = awaited.get(waiter);
        return key != null
                && seen.add(waiter)
                && blockers(waiter, key).stream()
                        .anyMatch(other -> other.equals(target) || waitsFor(other, target, seen));
    }

    /**
     * Takes a lock, and waits while another transaction has it.
     *
     * @param whileWaiting runs before each pause, and throws to give up
     * @return false if the transaction had it already
     */
    boolean lock(Object owner, Key key, Runnable whileWaiting) {
        boolean hasWaited = false;
        try {
            while (true) {
                Outcome outcome = tryLock(owner, key);
                if (outcome != Outcome.BUSY) {
                    return outcome == Outcome.TAKEN;
                }
                hasWaited = true;
                whileWaiting.run();
                await(owner, key);
            }
        } finally {
            if (hasWaited) {
                synchronized (this) {
                    awaited.remove(owner);
                }
            }
        }
    }

    private synchronized void await(Object owner, Key key) {
        awaited.put(owner, key);
        if (waitsFor(owner, owner, new HashSet<>())) {
            awaited.remove(owner);
            throw new SqlFailure(
                    SqlState.DEADLOCK,
                    "deadlock detected: " + key + " is locked by a transaction that waits for this one",
                    "Run the transaction again. Transactions that write rows in the same order do not deadlock.");
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
        try {
            while (!blockers(owner, key).isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SqlFailure(SqlState.CANCELED, "the server is stopping");
        }
    }

    synchronized void unlock(Object owner, Collection<Key> keys) {
        for (Key key : keys) {
            Key exclusive = key.exclusive();
            if (exclusive != null) {
                sharers.computeIfPresent(exclusive, (same, all) -> all.remove(owner) && all.isEmpty() ? null : all);
            } else {
                owners.remove(key, owner);
            }
        }
        notifyAll();
    }
}
