package io.millrace.table;

import io.millrace.data.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keys to look up. One with a NULL finds nothing.
 *
 * @param satisfied null to get every match once, in the order of the probes, and for each in the order of the table's log. Otherwise matches come
 *     in any order, perhaps twice, and the search for a probe ends soon after its flag here is set
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, never compared
public record Probes(Column[] keys, int count, boolean @Nullable [] satisfied) {
    /** The same probes, by only some of their keys. */
    public Probes withKeys(int[] positions) {
        Column[] some = new Column[positions.length];
        Arrays.setAll(some, i -> keys[positions[i]]);
        return new Probes(some, count, satisfied);
    }
}
