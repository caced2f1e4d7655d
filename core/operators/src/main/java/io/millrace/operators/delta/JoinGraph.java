package io.millrace.operators.delta;

import io.millrace.plan.expression.Expression;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The inputs of an inner join and the equalities between them, which decide in what order it can search them. */
public final class JoinGraph {
    private final List<Relation> inputs;

    /** By input, and then by the input that it is searched from: the equalities between them. */
    private final List<SortedMap<Integer, List<Equality>>> edges = new ArrayList<>();

    /** A column of one input equals one of another. */
    public record Equality(int input, int column, int otherInput, int otherColumn) {}

    /**
     * A search of one input, by the equalities with those before it.
     *
     * @param searched how many of them the search uses; the others only filter
     */
    record Step(int input, List<Equality> equalities, int searched) {
        int[] columns() {
            return equalities.stream().mapToInt(Equality::column).toArray();
        }
    }

    /**
     * What is known of the inputs.
     *
     * @param sizes their rows before filters
     * @param selectivities the fractions that pass those
     */
    record Statistics(List<Double> sizes, List<Double> selectivities) {}

    public JoinGraph(List<Relation> inputs, List<Equality> equalities) {
        this.inputs = List.copyOf(inputs);
        inputs.forEach(input -> edges.add(new TreeMap<>()));
        for (Equality each : equalities) {
            add(each);
            add(new Equality(each.otherInput, each.otherColumn, each.input, each.column));
        }
    }

    private void add(Equality equality) {
        edges.get(equality.input)
                .computeIfAbsent(equality.otherInput, other -> new ArrayList<>())
                .add(equality);
    }

    List<Relation> inputs() {
        return inputs;
    }

    /** The search of each input from each of its neighbors. */
    List<Step> directSteps() {
        return edges.stream()
                .flatMap(ofInput -> ofInput.values().stream())
                .map(edge -> new Step(edge.get(0).input, edge, edge.size()))
                .toList();
    }

    /** Whether a change of any input can find its matches in all others. The inputs have to be connected. */
    public boolean isSearchable() {
        return directSteps().stream().allMatch(step -> inputs.get(step.input).canFind(keys(step.equalities)));
    }

    /** The columns of an input that any equality compares. */
    BitSet keyColumns(int input) {
        BitSet columns = new BitSet();
        edges.get(input).values().forEach(edge -> edge.forEach(equality -> columns.set(equality.column)));
        return columns;
    }

    private List<Expression> keys(List<Equality> equalities) {
        return inputs.get(equalities.get(0).input)
                .references(equalities.stream().mapToInt(Equality::column).toArray());
    }

    private List<Equality> equalities(int input, BitSet joined) {
        return edges.get(input).entrySet().stream()
                .filter(edge -> joined.get(edge.getKey()))
                .flatMap(edge -> edge.getValue().stream())
                .toList();
    }

    private boolean isUnique(List<Equality> equalities) {
        return !equalities.isEmpty() && inputs.get(equalities.get(0).input).isUnique(keys(equalities));
    }

    /** Some inputs, and those that can then be joined one by one without multiplying a row. */
    BitSet withUniqueMatches(BitSet joined) {
        BitSet all = (BitSet) joined.clone();
        for (int input = all.nextClearBit(0); input < inputs.size(); ) {
            boolean isAdded = isUnique(equalities(input, all));
            all.set(input, isAdded);
            input = all.nextClearBit(isAdded ? 0 : input + 1);
        }
        return all;
    }

    /** The searches for the rows of one input. Each is the one that leaves the fewest rows, counting the filters that it leads to. */
    List<Step> order(int first, Statistics statistics) {
        List<Step> steps = new ArrayList<>();
        BitSet joined = new BitSet();
        joined.set(first);
        while (joined.cardinality() < inputs.size()) {
            Step next = IntStream.range(0, inputs.size())
                    .filter(input ->
                            !joined.get(input) && !equalities(input, joined).isEmpty())
                    .mapToObj(input -> step(input, joined, statistics))
                    .min(Comparator.comparingDouble((Step step) -> growth(step, joined, statistics))
                            .thenComparing(step -> statistics.sizes.get(step.input)))
                    .orElseThrow();
            steps.add(next);
            joined.set(next.input);
        }
        return steps;
    }

    /** Without a unique key it uses the equalities with one neighbor, so that the indexes are those of the {@link #directSteps}. */
    private Step step(int input, BitSet joined, Statistics statistics) {
        List<Equality> all = equalities(input, joined);
        List<Equality> best = edges.get(input).entrySet().stream()
                .filter(edge -> joined.get(edge.getKey()))
                .map(Map.Entry::getValue)
                .min(Comparator.comparingDouble(edge -> matches(edge, statistics)))
                .orElseThrow();
        if (isUnique(all) && !isUnique(best)) {
            return new Step(input, all, all.size());
        }
        return new Step(
                input, Stream.concat(best.stream(), all.stream()).distinct().toList(), (int)
                        best.stream().distinct().count());
    }

    /** How many rows a search finds for one, before filters. A key of the other input has as many values as that has rows. */
    private double matches(List<Equality> searched, Statistics statistics) {
        if (isUnique(searched)) {
            return 1;
        }
        Equality any = searched.get(0);
        double otherSize = statistics.sizes.get(any.otherInput);
        boolean isForeignKey =
                isUnique(Objects.requireNonNull(edges.get(any.otherInput).get(any.input)));
        return Math.max(2, statistics.sizes.get(any.input) / (isForeignKey ? otherSize : Math.sqrt(otherSize)));
    }

    private double growth(Step step, BitSet joined, Statistics statistics) {
        BitSet own = new BitSet();
        own.set(step.input);
        double matches = matches(step.equalities.subList(0, step.searched), statistics);
        // Rows are not multiplied for the sake of a later filter.
        BitSet reached = matches > 1 ? own : withUniqueMatches(own);
        reached.andNot(joined);
        double growth = reached.stream()
                .mapToDouble(statistics.selectivities::get)
                .reduce(matches, (one, other) -> one * other);
        return matches > 1 ? 1 + growth : growth;
    }
}
