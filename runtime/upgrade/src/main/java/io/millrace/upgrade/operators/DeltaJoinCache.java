package io.millrace.upgrade.operators;

import io.millrace.data.Batch;
import io.millrace.operators.lateral.RowCopies;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.flink.table.data.RowData;

/**
 * The rows of one side of a delta join by join key: looked up once, then kept up to date by the side's own stream. Those of
 * the keys that were used longest ago make room for others. Follows Flink's DeltaJoinCache.
 *
 * <p>No state: what is not here can be looked up. An instance that is restored begins without.
 */
final class DeltaJoinCache {
    private final RowCopies rows;
    private final RowCopies upsertKeys;
    private final Map<RowData, Map<RowData, RowData>> known;

    /** Rows of the keys of this epoch, be they still known or not. */
    private final Map<RowData, Map<RowData, RowData>> inUse = new LinkedHashMap<>();

    /**
     * @param side the input whose rows are kept
     * @param maxKeys join keys at most
     */
    DeltaJoinCache(DeltaJoinPlan side, long maxKeys) {
        this.rows = new RowCopies(
                side.type(), IntStream.range(0, side.type().getFieldCount()).toArray());
        this.upsertKeys = new RowCopies(side.type(), side.upsertKey());
        this.known = new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<RowData, Map<RowData, RowData>> eldest) {
                return size() > maxKeys;
            }
        };
    }

    /**
     * Holds the rows of a key until the epoch ends.
     *
     * @return whether they are not known, and have to be looked up and {@linkplain #add added}
     */
    boolean use(RowData key) {
        if (inUse.containsKey(key)) {
            return false;
        }
        Map<RowData, RowData> found = known.get(key);
        boolean isUnknown = found == null;
        if (isUnknown) {
            found = new LinkedHashMap<>();
            known.put(key, found);
        }
        inUse.put(key, found);
        return isUnknown;
    }

    /** Adds a row that was looked up for a key in use. */
    void add(RowData key, Batch batch, int row) {
        Objects.requireNonNull(inUse.get(key), "a key in use").put(upsertKeys.of(batch, row), rows.of(batch, row));
    }

    /** A row came in the side's own stream: if the rows of its key are known, it takes the place of the one before. */
    void update(RowData key, Batch batch, int row) {
        Map<RowData, RowData> ofEpoch = inUse.get(key);
        Map<RowData, RowData> found = ofEpoch == null ? known.get(key) : ofEpoch;
        if (found != null) {
            found.put(upsertKeys.of(batch, row), rows.of(batch, row));
        }
    }

    /** The rows of a key in use. */
    Collection<RowData> rows(RowData key) {
        return Objects.requireNonNull(inUse.get(key), "a key in use").values();
    }

    void endEpoch() {
        inUse.clear();
    }
}
