package io.millrace.connect.cdc;

import io.millrace.connect.cdc.StreamTable.Phase;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A copy that only adds columns to a topic, which meanwhile stays a part of the stream's boundaries. Readers of these columns are not
 * admitted until it ends. Used by the stream's thread.
 *
 * <p>The other readers must not notice it, so a copied row is written only when the log has passed the moment at which it was read, and
 * only if the log has not changed its key meanwhile. It then has the values that the topic has already.
 */
final class Widening {
    /**
     * @param columns those that some rows lack
     * @param phase {@code WAITING}, {@code COPYING} or {@code CATCHING_UP}, which here apply only to these columns
     */
    record Stored(Set<String> columns, Phase phase) {}

    private final Stored stored;
    private final long sinceNanos = System.nanoTime();

    /** The position in the log that ends this phase. */
    long horizon = StreamTable.NO_HORIZON;

    Widening(Collection<String> columns, Phase phase) {
        this.stored = new Stored(Collections.unmodifiableSet(new TreeSet<>(columns)), phase);
    }

    Stored stored() {
        return stored;
    }

    Set<String> columns() {
        return stored.columns();
    }

    Phase phase() {
        return stored.phase();
    }

    long nanosInPhase() {
        return System.nanoTime() - sinceNanos;
    }
}
