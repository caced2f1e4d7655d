package io.millrace.operators.delta;

import io.millrace.data.Column;
import io.millrace.dataflow.OperatorContext;
import io.millrace.operators.UpdatePairs;
import io.millrace.table.Matches;
import io.millrace.table.Probes;
import io.millrace.table.TableCursor;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Finds exactly the rows of a relation that have given values in some columns. NULL equals nothing. */
final class KeyLookup implements Lookup {
    private final int[] columns;
    private final int[] searched;
    private final Lookup lookup;

    /** @param searchedCount the relation is searched by so many of the columns, and the others are only compared */
    KeyLookup(Relation relation, int[] columns, int searchedCount, BitSet wanted, OperatorContext context) {
        BitSet read = (BitSet) wanted.clone();
        IntStream.of(columns).forEach(read::set);
        this.columns = columns;
        this.searched = IntStream.range(0, searchedCount).toArray();
        this.lookup = relation.lookup(relation.references(Arrays.copyOf(columns, searchedCount)), read, context);
    }

    @Override
    public void find(Probes probes, TableCursor.Moment moment, Consumer<Matches> receiver) {
        lookup.find(probes.withKeys(searched), moment, found -> {
            int count = found.count();
            for (int i = 0; i < columns.length; i++) {
                count = keepEqual(probes.keys()[i], found.rows().column(columns[i]), found, count);
            }
            if (count > 0) {
                receiver.accept(new Matches(found.rows(), found.probes(), found.matched(), count));
            }
        });
    }

    /** Moves the pairs that remain to the front of their arrays, which belong to the receiver of a search. */
    private static int keepEqual(Column wanted, Column values, Matches found, int count) {
        int[] probes = found.probes();
        int[] matched = found.matched();
        int kept = 0;
        for (int i = 0; i < count; i++) {
            probes[kept] = probes[i];
            matched[kept] = matched[i];
            kept += !wanted.isNull(probes[i]) && UpdatePairs.areEqual(wanted, probes[i], values, matched[i]) ? 1 : 0;
        }
        return kept;
    }
}
