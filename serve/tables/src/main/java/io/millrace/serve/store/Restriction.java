package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A condition on rows in disjunctive normal form. Keys, indexes and the bounds of segments can serve its domains.
 *
 * @param alternatives a row passes if it passes one of them
 */
public record Restriction(List<Conjunction> alternatives) {
    public static final Restriction ALL = new Restriction(List.of(new Conjunction(Map.of(), List.of())));
    public static final Restriction NONE = new Restriction(List.of());

    /** Keeps a conjunction of disjunctions from growing exponentially. */
    private static final int MAX_PRODUCT = 64;

    private static final int MAX_KEYS = 100_000;

    /** No domain is empty. */
    public record Conjunction(Map<Attribute, Domain> domains, List<Predicate<Row>> tests) {
        boolean matches(Row row) {
            for (Map.Entry<Attribute, Domain> domain : domains.entrySet()) {
                if (!domain.getKey().isIn(domain.getValue(), row)) {
                    return false;
                }
            }
            for (int i = 0; i < tests.size(); i++) {
                if (!tests.get(i).test(row)) {
                    return false;
                }
            }
            return true;
        }

        /** By position, the columns of which only some cells pass, none of them NULL. */
        public Map<Integer, List<Object>> listedCells() {
            Map<Integer, List<Object>> listed = new LinkedHashMap<>();
            domains.forEach((attribute, domain) -> {
                if (attribute.column() >= 0 && domain.isList() && !domain.contains(null)) {
                    listed.put(
                            attribute.column(),
                            domain.ranges().stream()
                                    .map(range ->
                                            Objects.requireNonNull(range.low().cell()))
                                    .toList());
                }
            });
            return listed;
        }

        private boolean isAll() {
            return domains.isEmpty() && tests.isEmpty();
        }

        /** Null if no row passes both. */
        private @Nullable Conjunction and(Conjunction other) {
            Map<Attribute, Domain> both = new LinkedHashMap<>(domains);
            for (Map.Entry<Attribute, Domain> domain : other.domains.entrySet()) {
                if (both.merge(domain.getKey(), domain.getValue(), Domain::intersect)
                        .isEmpty()) {
                    return null;
                }
            }
            List<Predicate<Row>> allTests = new ArrayList<>(tests);
            allTests.addAll(other.tests);
            return new Conjunction(both, allTests);
        }

        /** The only keys whose rows can pass; null if it does not list them. */
        @Nullable
        List<RowKey> keys(RowCodec codec) {
            List<List<Domain.Range>> choices = new ArrayList<>();
            long count = 1;
            for (SortKey term : codec.keyIndex().terms()) {
                Domain domain = domains.get(term.attribute());
                if (domain == null
                        || !domain.isList()
                        || count * domain.ranges().size() > MAX_KEYS) {
                    return null;
                }
                count *= domain.ranges().size();
                choices.add(domain.ranges());
            }
            List<Integer> columns = codec.layout().key();
            List<RowKey> keys = new ArrayList<>();
            for (Domain.Range[] key : combinations(choices)) {
                keys.add(codec.key(column -> key[columns.indexOf(column)].low().cell()));
            }
            return columns.isEmpty() ? null : keys;
        }
    }

    public static Restriction of(Attribute attribute, Domain domain) {
        return domain.isEmpty()
                ? NONE
                : new Restriction(List.of(new Conjunction(Collections.singletonMap(attribute, domain), List.of())));
    }

    public static Restriction of(Predicate<Row> test) {
        return new Restriction(List.of(new Conjunction(Map.of(), List.of(test))));
    }

    public static Restriction anyOf(List<Restriction> restrictions) {
        Map<Attribute, List<Domain>> single = new LinkedHashMap<>();
        List<Conjunction> others = new ArrayList<>();
        for (Restriction restriction : restrictions) {
            for (Conjunction each : restriction.alternatives) {
                if (each.isAll()) {
                    return ALL;
                } else if (each.domains.size() == 1 && each.tests.isEmpty()) {
                    each.domains.forEach(
                            (attribute, domain) -> single.computeIfAbsent(attribute, first -> new ArrayList<>())
                                    .add(domain));
                } else {
                    others.add(each);
                }
            }
        }
        single.forEach((attribute, domains) ->
                others.addAll(of(attribute, Domain.union(attribute.type(), domains)).alternatives));
        return new Restriction(others);
    }

    public Restriction and(Restriction other) {
        if (isAll() || other.isAll()) {
            return isAll() ? other : this;
        }
        long product = (long) alternatives.size() * other.alternatives.size();
        if (product > Math.max(MAX_PRODUCT, Math.max(alternatives.size(), other.alternatives.size()))) {
            return and(of(other::matches));
        }
        List<Conjunction> both = new ArrayList<>();
        for (Conjunction left : alternatives) {
            for (Conjunction right : other.alternatives) {
                Optional.ofNullable(left.and(right)).ifPresent(both::add);
            }
        }
        return new Restriction(both);
    }

    public boolean isAll() {
        return alternatives.size() == 1 && alternatives.get(0).isAll();
    }

    boolean matches(Row row) {
        return matchesAnyBefore(alternatives.size(), row);
    }

    boolean matchesAnyBefore(int end, Row row) {
        for (int i = 0; i < end; i++) {
            if (alternatives.get(i).matches(row)) {
                return true;
            }
        }
        return false;
    }

    /** The only keys of a table whose rows can pass; null if it does not list them. A producer may spell a time or a fraction in another way. */
    public @Nullable Set<RowKey> keys(RowSnapshot table) {
        Set<RowKey> all = new LinkedHashSet<>();
        for (Conjunction alternative : alternatives) {
            List<RowKey> keys = alternative.keys(table.codec());
            if (keys == null) {
                return null;
            }
            all.addAll(keys);
        }
        return all;
    }

    /** Each way to take one range of each list. */
    static List<Domain.Range[]> combinations(List<List<Domain.Range>> choices) {
        List<Domain.Range[]> all = Collections.singletonList(new Domain.Range[0]);
        for (List<Domain.Range> choice : choices) {
            List<Domain.Range[]> longer = new ArrayList<>();
            for (Domain.Range[] prefix : all) {
                for (Domain.Range range : choice) {
                    Domain.Range[] next = Arrays.copyOf(prefix, prefix.length + 1);
                    next[prefix.length] = range;
                    longer.add(next);
                }
            }
            all = longer;
        }
        return all;
    }
}
