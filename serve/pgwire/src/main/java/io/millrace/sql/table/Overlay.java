package io.millrace.sql.table;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowCodec;
import io.millrace.serve.store.RowLayout;
import io.millrace.serve.store.RowOrigin;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a table that only one statement sees: what its transaction has written, or what it returns.
 *
 * @param kept the committed rows that still count
 */
public record Overlay(Restriction kept, RowSnapshot added) {
    /** Finds the overlay of a table. */
    @FunctionalInterface
    public interface Provider {
        Provider NONE = (table, wanted) -> null;

        /** Null if there is none. It need be right only for the rows that are wanted. */
        @Nullable
        Overlay over(TableMoment table, Restriction wanted);
    }

    /** These rows alone, in the JSON of the table's topic. */
    public static Overlay replacing(TableDescriptor table, Collection<String> rows) {
        return new Overlay(Restriction.NONE, snapshot(table, bytes(rows)));
    }

    /** The committed rows with these keys give way to the new rows. */
    public static Overlay changing(TableDescriptor table, Collection<String> keys, Collection<String> rows) {
        RowSnapshot replaced = snapshot(table, bytes(keys));
        List<Integer> key = map(table.primaryKey(), replaced.layout().names()::indexOf);
        Set<List<Object>> hidden = new HashSet<>();
        replaced.forEach(row -> hidden.add(comparable(key, row)));
        return new Overlay(Restriction.of(row -> !hidden.contains(comparable(key, row))), snapshot(table, bytes(rows)));
    }

    /** Rows in the JSON of a table's topic, as columns. */
    public static RowSnapshot snapshot(TableDescriptor table, Iterable<byte[]> rows) {
        List<TableColumn> columns = GeneratedKey.withColumns(table);
        RowCodec codec = new RowCodec(new RowLayout(
                map(columns, TableColumn::name), map(columns, TableColumn::storage), columns.size(), List.of()));
        RowTable stored = new RowTable(codec);
        RowOrigin origin = new RowOrigin(0, 0, 0, 0);
        try {
            for (byte[] row : rows) {
                stored.put(codec.decode(row, json -> json), origin);
            }
        } catch (IOException e) {
            throw new IllegalStateException("A row that was encoded here is not JSON.", e);
        }
        return stored.snapshot();
    }

    private static Iterable<byte[]> bytes(Collection<String> rows) {
        return () ->
                rows.stream().map(row -> row.getBytes(StandardCharsets.UTF_8)).iterator();
    }

    private static List<Object> comparable(List<Integer> key, Row row) {
        List<Object> values = new ArrayList<>(key.size());
        for (int column : key) {
            Object cell = row.cell(column);
            values.add(cell instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : Objects.requireNonNullElse(cell, ""));
        }
        return values;
    }
}
