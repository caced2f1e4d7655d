package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.NullColumns;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.table.Matches;
import io.millrace.table.Probes;
import io.millrace.table.TableCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Joins rows of one input of an {@link InnerJoinRelation} with all others. It passes row numbers along, and copies values only at the end. */
final class InnerJoin {
    /** For a filter whose rows are not counted. */
    private static final double ASSUMED_SELECTIVITY = 0.25;

    private final InnerJoinRelation relation;
    private final List<Relation> inputs;
    private final OperatorContext context;
    private final BitSet read;
    private final CompiledCalc result;
    private final Map<JoinGraph.Step, Search> searches = new HashMap<>();

    /** By first input, for the {@link #magnitudes}. */
    private final Search[] @Nullable [] orders;

    /** Of the size of each input, and then of its rows after filters. */
    private final int[] magnitudes;

    /** By input, the rows that pass its filters; null if they are not counted. */
    private long @Nullable [] filteredRows;

    private record Search(JoinGraph.Step step, Lookup lookup) {}

    /**
     * Rows of some inputs.
     *
     * @param rows by input; null for one that is not joined yet
     * @param numbers by input, the row of each tuple
     * @param origins by tuple, the probe that it has begun with
     */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    private record Tuples(@Nullable Batch[] rows, int[][] numbers, int[] origins, int count) {
        Column column(int input, int column) {
            Batch batch = Objects.requireNonNull(rows[input]);
            return batch.isAll(numbers[input], count)
                    ? batch.column(column)
                    : batch.column(column).gather(numbers[input], count);
        }

        Tuples with(int input, Matches found) {
            @Nullable Batch[] allRows = rows.clone();
            int[][] allNumbers = new int[numbers.length][];
            for (int each = 0; each < rows.length; each++) {
                allNumbers[each] = rows[each] == null ? numbers[each] : select(numbers[each], found);
            }
            allRows[input] = found.rows();
            allNumbers[input] = found.matched();
            return new Tuples(allRows, allNumbers, select(origins, found), found.count());
        }

        private static int[] select(int[] values, Matches found) {
            int[] selected = new int[found.count()];
            for (int i = 0; i < selected.length; i++) {
                selected[i] = values[found.probes()[i]];
            }
            return selected;
        }
    }

    /** What stays the same from one search to the next. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    private record Run(
            Search[] order,
            byte @Nullable [] kinds,
            IntFunction<TableCursor.Moment> moments,
            EvaluationContext evaluation,
            Consumer<Matches> receiver) {}

    /** @param wanted columns of the result */
    InnerJoin(InnerJoinRelation relation, BitSet wanted, OperatorContext context) {
        this.relation = relation;
        this.inputs = relation.graph().inputs();
        this.context = context;
        this.read = relation.result().reads(wanted);
        this.result = relation.result().open();
        this.orders = new Search[inputs.size()][];
        this.magnitudes = new int[2 * inputs.size()];
        relation.graph()
                .directSteps()
                .forEach(this::search); // so that their indexes are built before a change needs them
    }

    /** The caller keeps these counts current, and they are part of its state. */
    void countFilteredRowsIn(long[] counts) {
        filteredRows = counts;
    }

    BitSet wantedColumns(int input) {
        BitSet wanted = read.get(relation.start(input), relation.start(input + 1));
        wanted.or(relation.graph().keyColumns(input));
        return wanted;
    }

    private Search search(JoinGraph.Step step) {
        return searches.computeIfAbsent(
                step,
                added -> new Search(
                        step,
                        new KeyLookup(
                                inputs.get(step.input()),
                                step.columns(),
                                step.searched(),
                                wantedColumns(step.input()),
                                context)));
    }

    /**
     * Hands over the rows of the result that some rows of one input are part of, in their order.
     *
     * @param kinds by probe; null for insertions
     * @param moments by input, as of when it is read
     */
    void complete(
            int first,
            Matches rows,
            byte @Nullable [] kinds,
            IntFunction<TableCursor.Moment> moments,
            EvaluationContext evaluation,
            Consumer<Matches> receiver) {
        @Nullable Batch[] batches = new Batch[inputs.size()];
        int[][] numbers = new int[inputs.size()][];
        batches[first] = rows.rows();
        numbers[first] = rows.matched();
        extend(
                new Tuples(batches, numbers, rows.probes(), rows.count()),
                0,
                new Run(order(first), kinds, moments, evaluation, receiver));
    }

    /** It depends only on the powers of two of the statistics, so it is seldom computed, and is the same in a replay. */
    private Search[] order(int first) {
        for (int input = 0; input < inputs.size(); input++) {
            long size = inputs.get(input).size(context, TableCursor.Moment.AFTER);
            noteMagnitude(input, size);
            noteMagnitude(inputs.size() + input, filteredRows == null ? size : filteredRows[input]);
        }
        Search[] order = orders[first];
        if (order == null) {
            order = relation.graph().order(first, statistics()).stream()
                    .map(this::search)
                    .toArray(Search[]::new);
            orders[first] = order;
        }
        return order;
    }

    private void noteMagnitude(int index, long count) {
        int magnitude = Long.SIZE - Long.numberOfLeadingZeros(count);
        if (magnitude != magnitudes[index]) {
            magnitudes[index] = magnitude;
            Arrays.fill(orders, null);
        }
    }

    private JoinGraph.Statistics statistics() {
        List<Double> sizes = new ArrayList<>();
        List<Double> selectivities = new ArrayList<>();
        for (int input = 0; input < inputs.size(); input++) {
            sizes.add(Math.scalb(1.0, magnitudes[input]));
            double counted = Math.scalb(1.0, Math.min(0, magnitudes[inputs.size() + input] - magnitudes[input]));
            selectivities.add(filteredRows == null && inputs.get(input).isFiltered() ? ASSUMED_SELECTIVITY : counted);
        }
        return new JoinGraph.Statistics(sizes, selectivities);
    }

    private void extend(Tuples tuples, int done, Run run) {
        if (done == run.order.length) {
            finish(tuples, run);
            return;
        }
        context.checkCanceled();
        Search search = run.order[done];
        List<JoinGraph.Equality> equalities = search.step.equalities();
        Column[] keys = new Column[equalities.size()];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = tuples.column(
                    equalities.get(i).otherInput(), equalities.get(i).otherColumn());
        }
        int input = search.step.input();
        search.lookup.find(
                new Probes(keys, tuples.count, null),
                run.moments.apply(input),
                found -> extend(tuples.with(input, found), done + 1, run));
    }

    private void finish(Tuples tuples, Run run) {
        Column[] columns = new Column[relation.start(inputs.size())];
        for (int input = 0; input < inputs.size(); input++) {
            for (int column = relation.start(input); column < relation.start(input + 1); column++) {
                columns[column] = read.get(column)
                        ? tuples.column(input, column - relation.start(input))
                        : NullColumns.of(relation.joinedType().getTypeAt(column), tuples.count);
            }
        }
        Batch rows = result.apply(
                new Batch(columns, Rows.kinds(run.kinds, tuples.origins, tuples.count), tuples.count), run.evaluation);
        if (rows != null) {
            int[] origins = new int[rows.size()];
            for (int row = 0; row < origins.length; row++) {
                origins[row] = tuples.origins[result.inputRow(row)];
            }
            run.receiver.accept(new Matches(rows, origins, Rows.all(rows.size()), rows.size()));
        }
    }
}
