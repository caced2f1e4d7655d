package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.store.ModelTable.Eviction;
import io.millrace.serve.store.ModelTable.Expected;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The store against a plain map. */
class RowTableModelTest {

    @TempDir
    private Path folder;

    private final List<TableFolder> opened = new ArrayList<>();

    @AfterEach
    void releaseDescriptors() {
        opened.forEach(TableFolder::releaseDescriptors);
    }

    private ModelTable evicting(ModelTable table, Eviction eviction) {
        TableFolder files = new TableFolder(folder, table.codec);
        opened.add(files);
        return table.evicting(eviction, files);
    }

    @ParameterizedTest
    @EnumSource
    void snapshotsKeepTheirRowsAndKeysWhileTheTableChanges(Eviction eviction) throws IOException {
        for (int seed = 0; seed < (eviction == Eviction.NONE ? 12 : 3); seed++) {
            boolean isKeyed = seed % 4 != 0;
            ModelTable table = evicting(new ModelTable(seed, isKeyed, ModelTable.SEGMENT_ROWS), eviction);
            List<Runnable> checks = new ArrayList<>();
            for (int round = 0; round < (eviction == Eviction.NONE ? 40 : 13); round++) {
                table.change(round % 4 == 0 ? 200 : 3);
                RowSnapshot snapshot = table.rows.snapshot();
                List<String> expected = table.expected();
                Map<Long, Expected> byId = Map.copyOf(table.model);
                assertThat(snapshot.jsonBytes())
                        .isEqualTo(byId.values().stream()
                                .mapToLong(row -> row.json().length())
                                .sum());
                checks.add(() -> {
                    assertThat(ModelTable.contents(snapshot)).isEqualTo(expected);
                    for (long id = 0; isKeyed && id < 400; id += 3) {
                        assertThat(Optional.ofNullable(snapshot.find(ModelTable.key(id)))
                                        .map(ModelTable::json))
                                .isEqualTo(Optional.ofNullable(byId.get(id)).map(Expected::json));
                    }
                });
                checks.get(Math.max(0, round - 1)).run();
            }
            checks.forEach(Runnable::run);
        }
    }

    @ParameterizedTest
    @EnumSource
    void searchesGiveWhatTheModelGivesWithAndWithoutIndexes(Eviction eviction) throws IOException {
        for (int seed = 0; seed < (eviction == Eviction.NONE ? 16 : 3); seed++) {
            Random random = new Random(seed);
            ModelTable table = new ModelTable(seed, seed % 4 != 1, ModelTable.SEGMENT_ROWS);
            evicting(table, eviction);
            for (int round = 0; round < (eviction == Eviction.NONE ? 10 : 3); round++) {
                table.change(150);
                RowSnapshot snapshot = table.rows.snapshot();
                List<Expected> model = List.copyOf(table.model.values());
                table.change(10);
                for (int query = 0; query < 40; query++) {
                    if (query == 20) { // the indexes of the open segment now have rows that the snapshot lacks
                        checkSearch(table, table.rows.snapshot(), List.copyOf(table.model.values()), random);
                    }
                    checkSearch(table, snapshot, model, random);
                }
            }
        }
    }

    private record Condition(Restriction stored, Predicate<Expected> model) {}

    private static Condition condition(ModelTable table, Random random, int depth) {
        int kind = random.nextInt(depth == 0 ? 6 : 12);
        if (kind >= 6) {
            Condition left = condition(table, random, depth - 1);
            Condition right = condition(table, random, depth - 1);
            return kind < 9
                    ? new Condition(left.stored.and(right.stored), left.model.and(right.model))
                    : new Condition(Restriction.anyOf(List.of(left.stored, right.stored)), left.model.or(right.model));
        } else if (kind == 0) {
            return random.nextBoolean()
                    ? new Condition(Restriction.ALL, row -> true)
                    : new Condition(
                            Restriction.of(row -> (Long) row.cell(0) % 2 == 0), row -> (Long) row.value(0) % 2 == 0);
        }
        int at = random.nextInt(ModelTable.ATTRIBUTES.size());
        Attribute attribute = ModelTable.ATTRIBUTES.get(at);
        ValueType type = attribute.type();
        Object value = at == 0 ? (Object) (long) random.nextInt(100) : table.value(at, 7);
        Object cell = value == null ? null : type.parse(value.toString());
        if (value == null || kind > 2) {
            return new Condition(
                    Restriction.of(attribute, Domain.only(type, cell)), row -> Objects.equals(value, row.value(at)));
        }
        boolean isIncluded = random.nextBoolean();
        return new Condition(
                Restriction.of(
                        attribute,
                        kind == 1 ? Domain.above(type, cell, isIncluded) : Domain.below(type, cell, isIncluded)),
                row -> row.value(at) != null
                        && (kind == 1 ? 1 : -1) * compare(row.value(at), value) >= (isIncluded ? 0 : 1));
    }

    private static int compare(Object left, Object right) {
        return left instanceof String text
                ? text.compareTo((String) right)
                : new BigDecimal(left.toString()).compareTo(new BigDecimal(right.toString()));
    }

    private static void checkSearch(ModelTable table, RowSnapshot snapshot, List<Expected> model, Random random) {
        Condition where = condition(table, random, 3);
        Predicate<Expected> filter = where.model;
        List<Index> indexes = ModelTable.INDEXES.stream()
                .filter(index -> random.nextInt(5) > 0)
                .toList();
        List<SortKey> order = random.ints(random.nextInt(4), 0, ModelTable.ATTRIBUTES.size())
                .mapToObj(at -> new SortKey(ModelTable.ATTRIBUTES.get(at), random.nextBoolean(), random.nextBoolean()))
                .toList();
        int limit = 1 + random.nextInt(12);
        Selection selection = new Selection(where.stored, order, limit);
        List<String> matches = model.stream()
                .filter(filter)
                .sorted(comparator(order))
                .map(Expected::json)
                .toList();
        List<String> top = matches.subList(0, Math.min(limit, matches.size()));

        Search search = new Search(snapshot, indexes, selection);
        assertThat(search.top(ModelTable::json)).as("%s", selection).isEqualTo(top);
        assertThat(search.matched()).isEqualTo(matches.size());
        Search page = search;
        for (int from = top.size(); from < Math.min(matches.size(), 3 * limit); from += limit) {
            Search.Position next = page.next();
            page = new Search(snapshot, indexes, selection);
            page.startAfter(next);
            assertThat(page.top(ModelTable::json))
                    .as("%s from %s", selection, from)
                    .isEqualTo(matches.subList(from, Math.min(from + limit, matches.size())));
        }
        assertThat(page.next() != null).as("%s has more", selection).isEqualTo(matches.size() > 3 * limit);
        List<String> all = new ArrayList<>();
        new RowCursor(snapshot, indexes, Selection.of(where.stored))
                .toSnapshot()
                .forEach(row -> all.add(ModelTable.json(row)));
        assertThat(all.stream().sorted().toList())
                .as("%s", selection)
                .isEqualTo(matches.stream().sorted().toList());
    }

    private static Comparator<Expected> comparator(List<SortKey> order) {
        Comparator<Expected> all = Comparator.comparing(row -> 0);
        for (SortKey term : order) {
            Comparator<Object> values = RowTableModelTest::compare;
            values = term.descending() ? values.reversed() : values;
            all = all.thenComparing(
                    row -> row.value(ModelTable.ATTRIBUTES.indexOf(term.attribute())),
                    term.nullsFirst() ? Comparator.nullsFirst(values) : Comparator.nullsLast(values));
        }
        return all.thenComparing(row -> -row.origin().sequence());
    }

    @Test
    void anIndexVisitsFewRows() throws IOException {
        ModelTable table = new ModelTable(1, true, RowTable.SEGMENT_ROWS);
        for (long id = 0; id < 50_000; id++) {
            table.put(id, 5_000);
        }
        List<Attribute> by = ModelTable.ATTRIBUTES;
        List<Index> indexes = ModelTable.INDEXES;
        assertThat(visited(
                        table,
                        indexes,
                        Restriction.of(by.get(1), Domain.only(by.get(1).type(), "c7".getBytes(UTF_8)))))
                .isLessThan(30);
        assertThat(visited(table, indexes, Restriction.ALL, new SortKey(by.get(2), true, false)))
                .isLessThan(30);
        assertThat(visited(
                        table, indexes, Restriction.ALL, new SortKey(by.get(2), false), new SortKey(by.get(3), true)))
                .isLessThan(30);
        assertThat(visited(table, List.of(), Restriction.ALL, new SortKey(by.get(0), true)))
                .as("a page reads the open segment, and those whose bounds reach it")
                .isEqualTo(50_000 % RowTable.SEGMENT_ROWS);
        assertThat(visited(table, List.of(), Restriction.ALL, new SortKey(by.get(0), false)))
                .isEqualTo(50_000 % RowTable.SEGMENT_ROWS + RowTable.SEGMENT_ROWS);
        assertThat(visited(
                        table,
                        List.of(),
                        Restriction.of(by.get(0), Domain.above(by.get(0).type(), 40_000L, true))))
                .as("a scan skips segments by their bounds")
                .isEqualTo(50_000 - 2L * RowTable.SEGMENT_ROWS);
    }

    private static long visited(ModelTable table, List<Index> indexes, Restriction where, SortKey... order) {
        Search search = new Search(table.rows.snapshot(), indexes, new Selection(where, List.of(order), 10));
        assertThat(search.top(ModelTable::json)).isNotEmpty();
        return search.visited();
    }

    @Test
    void aTableStaysWithinItsBudgetAndFindsEveryKey() throws IOException {
        ModelTable table = new ModelTable(2, true, RowTable.SEGMENT_ROWS);
        MemoryBudget budget = new MemoryBudget(200_000);
        Random random = new Random(2);
        try (Spiller spiller = new Spiller(new TableFolder(null, table.codec), budget, "t")) {
            for (int i = 1; i <= 40_000; i++) {
                table.put(random.nextInt(30_000), 1_000);
                if (i % 1_000 == 0) {
                    spiller.fit(table.rows, ModelTable.UNLOCKED);
                    assertThat(table.rows.heapBytes())
                            .isEqualTo(budget.usage().get(0).memoryBytes())
                            .isLessThanOrEqualTo(budget.limitBytes());
                }
            }
            assertThat(budget.usage().get(0).diskBytes()).isGreaterThan(3 * budget.limitBytes());
        }
        assertThat(budget.usage()).isEmpty();
        assertThat(table.rows.snapshot().coldKeys().runs()).hasSizeBetween(1, 3);
        for (long id = 0; id < 30_000; id += 7) {
            assertThat(Optional.ofNullable(table.rows.snapshot().find(ModelTable.key(id)))
                            .map(ModelTable::json))
                    .isEqualTo(Optional.ofNullable(table.model.get(id)).map(Expected::json));
        }
    }

    @ParameterizedTest
    @EnumSource
    void updatesDoNotMakeATableGrow(Eviction eviction) throws IOException {
        ModelTable table = evicting(new ModelTable(1, true, ModelTable.SEGMENT_ROWS), eviction);
        table.change(eviction == Eviction.NONE ? 20_000 : 4_000);
        table.rows.snapshot().parts().forEach(part -> table.rows.compactOnDisk());
        assertThat(table.rows.snapshot().parts().stream()
                        .mapToLong(part -> part.segment().size())
                        .sum())
                .isLessThanOrEqualTo(2 * table.rows.size() + 1);
    }
}
