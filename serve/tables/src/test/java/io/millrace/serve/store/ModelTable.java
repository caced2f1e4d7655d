package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.type.TypeText;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A table with tiny segments, and a plain map that says what it should hold. */
final class ModelTable {
    static final int SEGMENT_ROWS = 32;
    static final Spiller.Guard UNLOCKED = Supplier::get;
    private static final RowLayout LAYOUT = codec(true).layout();

    /** By the position of a value of {@link Expected}; the last one is computed. */
    static final List<Attribute> ATTRIBUTES = List.of(
            LAYOUT.column(0),
            LAYOUT.column(1),
            LAYOUT.column(2),
            LAYOUT.column(3),
            Attribute.computed(
                    "abs(rank)",
                    LAYOUT.types().get(3),
                    row -> row.cell(3) instanceof Long rank ? (Object) Math.abs(rank) : null));

    static final List<Index> INDEXES = List.of(index(1), index(-2, 3), index(3, -2, 1), index(4, 0), index(0));

    final RowCodec codec;
    RowTable rows;

    /** By id. */
    final Map<Long, Expected> model = new HashMap<>();

    private final Random random;
    private long sequence;
    private @Nullable TableFolder folder;
    private Eviction eviction = Eviction.NONE;

    /** When rows move to disk. */
    enum Eviction {
        NONE,
        /** Now and then, the oldest segments. */
        SOME,
        /** After every few changes, and after the last. */
        EVERYTHING
    }

    /** @param values the id, a country, a revenue and a rank */
    record Expected(List<@Nullable Object> values, RowOrigin origin) {
        @Nullable
        Object value(int attribute) {
            return attribute < 4
                    ? values.get(attribute)
                    : values.get(3) instanceof Long rank ? (Object) Math.abs(rank) : null;
        }

        String json() {
            return "{\"id\":%s,\"country\":%s,\"revenue\":%s,\"rank\":%s}"
                    .formatted(
                            values.get(0),
                            values.get(1) == null ? null : "\"" + values.get(1) + "\"",
                            values.get(2),
                            values.get(3));
        }
    }

    ModelTable(long seed, boolean isKeyed, int segmentRows) {
        this.random = new Random(seed);
        this.codec = codec(isKeyed);
        this.rows = new RowTable(codec, segmentRows);
    }

    ModelTable evicting(Eviction newEviction, TableFolder newFolder) {
        eviction = newEviction;
        folder = newFolder;
        return this;
    }

    private void evict() throws IOException {
        if (eviction != Eviction.NONE) {
            rows.compactOnDisk();
            Spiller.spill(folder, rows, UNLOCKED, eviction == Eviction.SOME ? 1 : Long.MAX_VALUE);
            folder.spillIndexes(rows.snapshot());
        }
    }

    static RowCodec codec(boolean isKeyed) {
        return new RowCodec(new RowLayout(
                List.of("id", "country", "revenue", "rank"),
                Stream.of("BIGINT", "STRING", "DECIMAL(38, 2)", "INT")
                        .map(TypeText::parse)
                        .map(ValueType::of)
                        .toList(),
                4,
                isKeyed ? List.of(0) : List.of()));
    }

    /** A value of a column other than the id, with many ties. */
    @Nullable
    Object value(int column, int range) {
        if (random.nextInt(12) == 0) {
            return null;
        }
        int number = random.nextInt(range) - range / 2;
        return column == 1
                ? "c" + number
                : column == 2 ? BigDecimal.valueOf(number * 7_919L, 2) : (Object) (long) number;
    }

    void put(long id, int range) throws IOException {
        sequence++;
        Expected row = new Expected(
                Arrays.asList(id, value(1, range), value(2, range), value(3, range)),
                new RowOrigin(1_000 + sequence, (int) (id % 3), sequence, sequence));
        boolean hasReplaced = rows.put(codec.decode(row.json().getBytes(UTF_8), json -> json), row.origin());
        assertThat(hasReplaced).isEqualTo(model.put(id, row) != null);
    }

    /** Inserts, updates, deletes and retention. */
    void change(int count) throws IOException {
        boolean isKeyed = !codec.layout().isAppendOnly();
        for (int i = 0; i < count; i++) {
            long id = isKeyed ? random.nextInt(1 + random.nextInt(400)) : sequence;
            int choice = random.nextInt(200);
            if (choice == 0) {
                int partition = random.nextInt(3);
                long first = sequence - random.nextInt(400);
                int before = model.size();
                model.values()
                        .removeIf(row -> row.origin().partition() == partition
                                && row.origin().offset() < first);
                assertThat(rows.removeBefore(partition, first, row -> {})).isEqualTo(before - model.size());
            } else if (isKeyed && choice < 40) {
                assertThat(rows.remove(key(id))).isEqualTo(model.remove(id) != null);
            } else {
                put(id, 6);
            }
            if (i % 40 == 39 || (i == count - 1 && eviction == Eviction.EVERYTHING)) {
                evict();
            }
        }
    }

    static RowKey key(long id) {
        return RowKey.of(List.of(Long.toString(id)));
    }

    List<String> expected() {
        return model.values().stream()
                .map(row -> row.json() + row.origin())
                .sorted()
                .toList();
    }

    static List<String> contents(RowSnapshot snapshot) {
        List<String> rows = new ArrayList<>();
        snapshot.forEach(row -> rows.add(json(row) + row.origin()));
        assertThat(snapshot.size()).isEqualTo(rows.size());
        return rows.stream().sorted().toList();
    }

    static String json(Row row) {
        return new String(row.json(), UTF_8);
    }

    /** @param attributes negative for a descending term */
    private static Index index(int... attributes) {
        return new Index(
                Arrays.toString(attributes),
                IntStream.of(attributes)
                        .mapToObj(each -> new SortKey(ATTRIBUTES.get(Math.abs(each)), each < 0))
                        .toList());
    }
}
