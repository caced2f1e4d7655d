package io.millrace.operators.delta;

import io.millrace.table.Matches;
import io.millrace.table.Probes;
import io.millrace.table.TableCursor;
import java.util.function.Consumer;

/** Finds the rows of a {@link Relation}. A row for which an expression fails is left out; it was reported when it changed. */
@FunctionalInterface
public interface Lookup {
    /** Hands over at least the rows that have the probes' keys. */
    void find(Probes probes, TableCursor.Moment moment, Consumer<Matches> receiver);
}
