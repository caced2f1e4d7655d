package io.millrace.sql.edit;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The keys of editable tables that open transactions have written. Readers never ask for them. Thread-safe. */
public final class RowLocks {

    private static final long CHECK_MILLIS = 50;

    private final Map<Key, Object> owners = new HashMap<>();
    private final Map<Object, Key> awaited = new HashMap<>();

    /** @param row the JSON of a row's key */
    record Key(String table, String row) {}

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
                synchronized (this) {
                    Object holder = owners.putIfAbsent(key, owner);
                    if (holder == null || holder.equals(owner)) {
                        awaited.remove(owner);
                        return holder == null;
                    }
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
        Set<Object> chain = new HashSet<>();
        for (Object holder = owners.get(key);
                holder != null && chain.add(holder);
                holder = owners.get(awaited.get(holder))) {
            if (holder.equals(owner)) {
                awaited.remove(owner);
                throw new SqlFailure(
                        SqlState.DEADLOCK,
                        "deadlock detected: the row " + key.row() + " of \"" + key.table()
                                + "\" is locked by a transaction that waits for this one",
                        "Run the transaction again. Transactions that write rows in the same order do not deadlock.");
            }
        }
        awaited.put(owner, key);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
        try {
            while (owners.containsKey(key) && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SqlFailure(SqlState.CANCELED, "the server is stopping");
        }
    }

    synchronized void unlock(Object owner, Collection<Key> keys) {
        keys.forEach(key -> owners.remove(key, owner));
        notifyAll();
    }
}
