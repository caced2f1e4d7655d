package io.millrace.connect.webhook;

import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.time.Duration;

/** The ids of recent deliveries. It keeps each at least for the retention, and drops a whole generation at a time. For one thread. */
final class SeenIds implements AutoCloseable {
    private static final byte[] PRESENT = {1};

    private final long retentionMillis;
    private SpillingMap newer;
    private SpillingMap older;
    private long newerSinceMillis;

    SeenIds(String table, Duration retention, long nowMillis) {
        MemoryBudget.Owner owner = new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table, "ids of its deliveries");
        this.retentionMillis = retention.toMillis();
        this.newer = new SpillingMap(MemoryBudget.ofProcess(), owner);
        this.older = new SpillingMap(MemoryBudget.ofProcess(), owner);
        this.newerSinceMillis = nowMillis;
    }

    /** Takes an id that was stored before the start. */
    void restore(byte[] id, long receivedMillis) {
        if (newerSinceMillis - receivedMillis <= retentionMillis) {
            older.put(id, PRESENT);
        }
    }

    /** Whether the id is new. */
    boolean add(byte[] id, long nowMillis) {
        if (nowMillis - newerSinceMillis > retentionMillis) {
            SpillingMap emptied = older;
            emptied.clear();
            older = newer;
            newer = emptied;
            newerSinceMillis = nowMillis;
        }
        boolean isNew = newer.get(id) == null && older.get(id) == null;
        if (isNew) {
            newer.put(id, PRESENT);
        }
        return isNew;
    }

    @Override
    public void close() {
        newer.close();
        older.close();
    }
}
