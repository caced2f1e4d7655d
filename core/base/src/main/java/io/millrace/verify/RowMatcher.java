package io.millrace.verify;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.base.Json;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillingMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the differences between the rows that a table should have and those that it has. Keys and rows are JSON objects, in which an absent
 * column is NULL. What does not fit into the memory budget goes to temporary files. Used by one thread at a time.
 */
public final class RowMatcher implements AutoCloseable {
    /** The order of additions changes the last digits of a floating-point result. */
    private static final double RELATIVE_TOLERANCE = 1e-9;

    private static final int SAMPLE_CHARS = 200;

    // In place of a row, which is never shorter than two bytes.
    private static final byte[] ABSENT = {};
    private static final byte[] SKIPPED = {0};
    private static final byte[] MATCHED = {1};

    private List<String> columns;
    private final Set<String> approximate;
    private final SpillingMap expected;
    private final SpillingMap actual;

    /** By key, a row that was found besides the one in {@link #actual}. */
    private final SpillingMap duplicates;

    /** For a table without a key: by row, how often it is expected and how often it was found. */
    private final SpillingMap copies;

    /**
     * @param columns those that are compared
     * @param approximate those of them that hold floating-point results
     */
    public RowMatcher(String table, Collection<String> columns, Set<String> approximate) {
        this.columns = List.copyOf(columns);
        this.approximate = Set.copyOf(approximate);
        this.expected = temporaryMap(table);
        this.actual = temporaryMap(table);
        this.copies = temporaryMap(table);
        this.duplicates = temporaryMap(table);
    }

    /** A map whose memory is reported as that of a table's verification. */
    public static SpillingMap temporaryMap(String table) {
        return new SpillingMap(
                MemoryBudget.ofProcess(), new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, table, "verification"));
    }

    /** Some columns of a row, in a form that is the same for equal values. */
    public static byte[] project(byte[] row, Collection<String> names) {
        try {
            return Json.exactMapper()
                    .writer()
                    .with(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                    .writeValueAsBytes(select(Json.exactTree(row), names));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ObjectNode select(JsonNode row, Collection<String> names) {
        ObjectNode selected = Json.mapper().createObjectNode();
        names.forEach(name -> selected.set(name, value(row, name)));
        return selected;
    }

    private static JsonNode value(JsonNode row, String column) {
        return Objects.requireNonNullElse(row.get(column), NullNode.getInstance());
    }

    /** Sets the row that a key should have. */
    public void expect(byte[] key, byte[] row) {
        expected.put(key, row);
    }

    /** Sets the row that a key has; null if it has none. */
    public void found(byte[] key, byte @Nullable [] row) {
        actual.put(key, row == null ? ABSENT : row);
    }

    /** Adds a row of a scan. A key that has several counts as one extra row. */
    public void scanned(byte[] key, byte[] row) {
        (actual.get(key) == null ? actual : duplicates).put(key, row);
    }

    /**
     * Adds a change that was made while the expected rows were read, which must be complete. The key is equal if any of its versions is the
     * expected one, and is skipped otherwise: the change has replaced whatever was wrong.
     */
    public void foundLater(byte[] key, byte @Nullable [] row) {
        byte[] wanted = Objects.requireNonNullElse(expected.get(key), ABSENT);
        byte[] before = Objects.requireNonNullElse(actual.get(key), ABSENT);
        boolean matches = Arrays.equals(before, MATCHED)
                || (!Arrays.equals(before, SKIPPED) && isSame(wanted, before))
                || isSame(wanted, row == null ? ABSENT : row);
        actual.put(key, matches ? MATCHED : SKIPPED);
    }

    /**
     * Adds a row that a key was given while the table was read, which must be complete. The key is equal if it was found with any of its
     * versions, and is skipped otherwise.
     */
    public void expectLater(byte[] key, byte @Nullable [] row) {
        byte[] found = Objects.requireNonNullElse(actual.get(key), ABSENT);
        if (!Arrays.equals(found, MATCHED) && !Arrays.equals(found, SKIPPED)) {
            byte[] before = Objects.requireNonNullElse(expected.get(key), ABSENT);
            boolean matches = (!Arrays.equals(before, SKIPPED) && isSame(before, found))
                    || isSame(row == null ? ABSENT : row, found);
            expected.put(key, matches ? found : SKIPPED);
            if (matches) {
                actual.put(key, MATCHED);
            }
        }
    }

    /** Leaves a key out of the comparison; called after {@link #found}. */
    public void skip(byte[] key) {
        actual.put(key, SKIPPED);
    }

    /** Forgets all that was found. */
    public void clearFound() {
        actual.clear();
        duplicates.clear();
    }

    /** Expects one more copy of a row, in a table without a key. */
    public void expectCopy(byte[] row) {
        addCopy(row, 0);
    }

    public void foundCopy(byte[] row) {
        addCopy(row, Long.BYTES);
    }

    private void addCopy(byte[] row, int side) {
        byte[] key = project(row, columns);
        byte[] counts = Objects.requireNonNullElse(copies.get(key), new byte[2 * Long.BYTES])
                .clone();
        ByteBuffer buffer = ByteBuffer.wrap(counts);
        buffer.putLong(side, buffer.getLong(side) + 1);
        copies.put(key, counts);
    }

    /** Leaves columns out of the later results of a table with a key. */
    public void ignore(Set<String> names) {
        columns = columns.stream().filter(column -> !names.contains(column)).toList();
    }

    public Differences result() {
        Tally tally = new Tally();
        expected.forEach((key, row) -> tally.add(key, row, Objects.requireNonNullElse(actual.get(key), ABSENT)));
        actual.forEach((key, row) -> {
            if (row.length > 0 && !Arrays.equals(row, MATCHED) && expected.get(key) == null) {
                tally.add(key, ABSENT, row);
            }
        });
        duplicates.forEach((key, row) -> {
            // A key that was written during the scan may have been on its way to another place.
            byte[] first = actual.get(key);
            if (!Arrays.equals(first, SKIPPED)
                    && !Arrays.equals(first, MATCHED)
                    && !Arrays.equals(expected.get(key), SKIPPED)) {
                tally.add(key, ABSENT, row);
            }
        });
        copies.forEach((row, counts) -> {
            ByteBuffer buffer = ByteBuffer.wrap(counts);
            tally.addCopies(row, buffer.getLong(), buffer.getLong());
        });
        return new Differences(tally.equal, tally.missing, tally.extra, tally.changed, tally.skipped, tally.samples);
    }

    private boolean isSame(byte[] wanted, byte[] row) {
        return Arrays.equals(wanted, row)
                || (wanted.length > 0
                        && row.length > 0
                        && differingColumns(wanted, row).isEmpty());
    }

    private List<String> differingColumns(byte[] wanted, byte[] row) {
        JsonNode one = Json.exactTree(wanted);
        JsonNode other = Json.exactTree(row);
        return columns.stream()
                .filter(column -> !isSameValue(column, value(one, column), value(other, column)))
                .toList();
    }

    private boolean isSameValue(String column, JsonNode one, JsonNode other) {
        if (approximate.contains(column) && one.isNumber() && other.isNumber()) {
            double scale = Math.max(Math.abs(one.doubleValue()), Math.abs(other.doubleValue()));
            return Math.abs(one.doubleValue() - other.doubleValue()) <= RELATIVE_TOLERANCE * scale;
        }
        return one.equals(other);
    }

    private final class Tally {
        private final List<Differences.Sample> samples = new ArrayList<>();
        private long equal;
        private long missing;
        private long extra;
        private long changed;
        private long skipped;

        void add(byte[] key, byte[] wanted, byte[] row) {
            if (Arrays.equals(row, SKIPPED) || Arrays.equals(wanted, SKIPPED)) {
                skipped++;
            } else if (Arrays.equals(row, MATCHED) || isSame(wanted, row)) {
                equal += wanted.length == 0 ? 0 : 1; // a key that was rightly absent is not a row
            } else {
                missing += row.length == 0 ? 1 : 0;
                extra += wanted.length == 0 ? 1 : 0;
                changed += row.length > 0 && wanted.length > 0 ? 1 : 0;
                sample(key, wanted, row);
            }
        }

        void addCopies(byte[] row, long wanted, long found) {
            equal += Math.min(wanted, found);
            missing += Math.max(0, wanted - found);
            extra += Math.max(0, found - wanted);
            if (wanted != found) {
                sample(row, wanted > found ? row : ABSENT, found > wanted ? row : ABSENT);
            }
        }

        private void sample(byte[] key, byte[] wanted, byte[] row) {
            if (samples.size() < Differences.MAX_SAMPLES) {
                List<String> shown = wanted.length == 0 || row.length == 0 ? columns : differingColumns(wanted, row);
                samples.add(new Differences.Sample(
                        shorten(Json.exactTree(key)),
                        wanted.length == 0 ? null : shorten(select(Json.exactTree(wanted), shown)),
                        row.length == 0 ? null : shorten(select(Json.exactTree(row), shown))));
            }
        }
    }

    private static JsonNode shorten(JsonNode row) {
        row.properties().forEach(column -> {
            JsonNode value = column.getValue();
            String text = value.isTextual() ? value.textValue() : value.toString();
            if (text.length() > SAMPLE_CHARS) {
                column.setValue(TextNode.valueOf(text.substring(0, SAMPLE_CHARS) + "…"));
            }
        });
        return row;
    }

    @Override
    public void close() {
        expected.close();
        actual.close();
        copies.close();
        duplicates.close();
    }
}
