package io.millrace.connect;

import io.millrace.dataflow.TableDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clauses that a connector keeps. {@code millrace check}, the manual's table and the tests of {@code dev/connector-testkit} follow from it.
 *
 * @param clauses those that concern the connector; it keeps them except for its limitations
 */
public record Contract(Set<Clause> clauses, List<Limitation> limitations) {
    /** Promises nothing. */
    public static final Contract NONE = new Contract(Set.of(), List.of());

    public static final Contract SOURCE = of(true, false);
    public static final Contract KEYED_SINK = of(false, true);
    public static final Contract SOURCE_AND_KEYED_SINK = of(true, true);

    /**
     * @param isTotal whether the clause is not kept at all
     * @param applies to which tables; it connects to nothing
     * @param text for users, in sentences that include that condition
     */
    public record Limitation(Clause clause, boolean isTotal, Predicate<TableDefinition> applies, String text) {}

    public Contract {
        clauses = Set.copyOf(clauses);
        limitations = limitations.stream()
                .sorted(Comparator.comparing(Limitation::clause))
                .toList();
    }

    private static Contract of(boolean isSource, boolean isKeyedSink) {
        return new Contract(
                Stream.of(Clause.values())
                        .filter(clause -> clause.concerns(isSource, isKeyedSink))
                        .collect(Collectors.toSet()),
                List.of());
    }

    /** For a clause that has no meaning here, such as lag in a table that is read once. */
    public Contract without(Clause clause) {
        return new Contract(clauses.stream().filter(other -> other != clause).collect(Collectors.toSet()), limitations);
    }

    public Contract lacking(Clause clause, String text) {
        return with(new Limitation(clause, true, table -> true, text));
    }

    public Contract limiting(Clause clause, String text) {
        return limiting(clause, table -> true, text);
    }

    public Contract limiting(Clause clause, Predicate<TableDefinition> applies, String text) {
        return with(new Limitation(clause, false, applies, text));
    }

    public Contract with(Limitation limitation) {
        return new Contract(
                clauses,
                Stream.concat(limitations.stream(), Stream.of(limitation)).toList());
    }

    /** Whether it keeps a clause at least in part. */
    public boolean keeps(Clause clause) {
        return clauses.contains(clause)
                && limitations.stream().noneMatch(each -> each.clause() == clause && each.isTotal());
    }
}
