package io.millrace.engine.run;

import io.millrace.dataflow.Operator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.spill.ColdStore;
import io.millrace.spill.SharedStore;
import io.millrace.spill.SharedStores;
import io.millrace.state.ColdState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rows of the tables that a dataflow reads in {@linkplain SharedStores stores that all readers share}. An instance only caches
 * rows, and this class decides when it evicts them. Like any eviction, that changes no result.
 */
final class RowCaches {
    static final long SWEEP_MILLIS = 4_000;
    /** What an instance may cache in any case while it gets rows. */
    private static final long ACTIVE_BYTES = 1 << 18;
    /** A table with less in each shard is not worth files. */
    private static final long IDLE_BYTES = 1 << 15;
    /** A miss costs ten times a hit. So an instance may cache this many rows for each update between two sweeps. */
    private static final int ROWS_PER_UPDATE = 3;

    private static final int ROWS_PER_CHECK = 256;
    /** A sweep lets an epoch run after it has evicted so many rows. */
    private static final int ROWS_PER_STEP = 20_000;

    private final List<Cache> caches = new ArrayList<>();
    /** Null while nothing is shared. */
    private @Nullable Object scope;

    private volatile boolean hasWork;
    private long nextSweepMillis = Long.MAX_VALUE;
    private int nextCache;
    private volatile boolean isLoading;

    boolean isLoading() {
        return isLoading;
    }

    /** See {@link SharedStore#setLoading}. Between epochs. */
    void setLoading(boolean newIsLoading) {
        isLoading = newIsLoading;
        caches.forEach(cache -> cache.announceLoad(cache.store()));
    }

    /** Whether a load runs, or its files are still to be replaced by shared ones. */
    boolean isUnsettled() {
        return isLoading || caches.stream().anyMatch(cache -> cache.awaitsMerge);
    }

    /** Shares rows with the dataflows that have an equal scope. Called before anything is restored. */
    void shareWithin(Object newScope) {
        scope = newScope;
    }

    /** Null unless the instance keeps a copy of a table. */
    @Nullable
    Cache add(Graph graph, GraphNode node, InstanceId id, Operator operator, ColdState cold) {
        List<String> columns =
                node instanceof GraphNode.OperatorNode known ? known.factory().copiedColumns() : List.of();
        String table = columns.isEmpty() ? null : tableOf(graph, node);
        if (table == null) {
            return null;
        }
        Cache cache = new Cache(operator, cold);
        cold.openStoreWith(folder -> {
            Object within = scope;
            if (within == null) {
                return ColdStore.in(folder);
            }
            SharedStore store = SharedStores.ofProcess().open(List.of(within, table, id.shard()), columns, folder);
            cache.announceLoad(store);
            return store;
        });
        caches.add(cache);
        return cache;
    }

    private static @Nullable String tableOf(Graph graph, GraphNode node) {
        GraphNode first = node;
        while (first.inputs().size() == 1) {
            first = graph.nodes().get(first.inputs().get(0).from());
        }
        return first instanceof GraphNode.SourceNode source ? source.table() : null;
    }

    /** When {@link #sweep} has to be called though no epoch runs. */
    long nextSweepMillis() {
        return nextSweepMillis;
    }

    /** Evicts the rows that have stopped changing, if that is due. Between epochs. Returns whether it has completed a sweep. */
    boolean sweep(long nowMillis) {
        if (nowMillis < nextSweepMillis) {
            if (hasWork) {
                nextSweepMillis = Math.min(nextSweepMillis, nowMillis + SWEEP_MILLIS);
            }
            return false;
        } else if (nextCache == 0) {
            hasWork = false;
        }
        for (long evicted = 0; nextCache < caches.size(); nextCache++) {
            if (evicted > ROWS_PER_STEP) {
                return false;
            }
            evicted += caches.get(nextCache).sweep();
        }
        nextCache = 0;
        nextSweepMillis = hasWork ? nowMillis + SWEEP_MILLIS : Long.MAX_VALUE;
        return true;
    }

    /** One instance. Used by whichever thread runs it. */
    final class Cache {
        private final Operator operator;
        private final ColdState cold;
        private long uncheckedRows;
        private long knownRows;
        private boolean hasGotRows;
        private boolean awaitsMerge;
        // Rows that added no key: since the last sweep, and in the interval before.
        private long updates;
        private long earlierUpdates;

        private Cache(Operator operator, ColdState cold) {
            this.operator = operator;
            this.cold = cold;
        }

        void afterBatch(int rows) {
            uncheckedRows += rows;
            hasGotRows = true;
        }

        void afterEpoch() {
            if (uncheckedRows >= ROWS_PER_CHECK) {
                fit();
            } else if (uncheckedRows > 0 && !hasWork && isShared()) {
                hasWork = true;
            }
        }

        /** Also for restored state, which an earlier release may have written with all rows. */
        void fit() {
            if (isShared()) {
                hasWork = true;
                countUpdates();
                var unused = evictBeyond(isLoading ? IDLE_BYTES : ACTIVE_BYTES);
            }
        }

        void release() {
            caches.remove(this);
        }

        private void announceLoad(@Nullable SharedStore store) {
            cold.setLoading(isLoading && isShared());
            if (store != null) {
                store.setLoading(isLoading);
                awaitsMerge |= isLoading;
                hasWork = true;
            }
        }

        private boolean isShared() {
            return scope != null && operator.eviction() != Operator.Eviction.NEVER;
        }

        private void countUpdates() {
            long rows = operator.stateRows();
            updates += Math.max(0, uncheckedRows - Math.abs(rows - knownRows));
            knownRows = rows;
            uncheckedRows = 0;
        }

        private @Nullable SharedStore store() {
            return cold.isUsed() && cold.store() instanceof SharedStore shared ? shared : null;
        }

        /** Returns the number of evicted rows. */
        private long evictBeyond(long allowedBytes) {
            SharedStore store = store();
            long rows = operator.stateRows() - (store == null ? 0 : store.size());
            long allowedRows = Math.max(updates, earlierUpdates) * ROWS_PER_UPDATE;
            if (rows <= allowedRows
                    || operator.stateBytes() - (store == null ? 0 : store.memoryBytes()) <= allowedBytes) {
                return 0;
            }
            operator.evict(0);
            return rows;
        }

        private long sweep() {
            if (!isShared()) {
                return 0;
            }
            countUpdates();
            earlierUpdates = updates;
            updates = 0;
            long evicted = evictBeyond(cold.isUsed() && !hasGotRows ? 0 : IDLE_BYTES);
            SharedStore store = store();
            if (awaitsMerge && store != null) {
                awaitsMerge = isLoading || StepAdmission.OF_PROCESS.hasLoads() || !store.endLoads();
                hasWork = true;
            }
            // Many evicted rows wait for the next sweep, by which the other readers have evicted the same.
            if (hasGotRows || evicted > ROWS_PER_CHECK || (store != null && !store.settle())) {
                hasWork = true;
            }
            hasGotRows = false;
            return evicted;
        }
    }
}
