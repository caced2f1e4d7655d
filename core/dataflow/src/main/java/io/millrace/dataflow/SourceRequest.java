package io.millrace.dataflow;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;

/**
 * What the plan wants to read from a table.
 *
 * @param table the table
 * @param producedType the columns of the batches, in order: physical columns of the table, then one column for each of
 *     {@code metadataKeys}
 * @param paths where each of the physical columns is in the table: the name of a column, or further ones for a field of a
 *     row in it. Longer than one only for connectors whose Flink factory takes nested projections
 * @param metadataKeys the connector's names of the metadata to append ({@code timestamp}, {@code value.source.table})
 * @param needed by column of {@code producedType}, whether anything reads it; others may be filled with nulls
 * @param neededFields by column of rows of which only some fields are read, the positions of these; others may be nulls
 * @param limit rows to read at most from each split; Long.MAX_VALUE: all
 * @param filters conditions on the columns of {@code producedType} that rows have to meet. They are checked behind the source, so
 *     it need not look at them; one that can leave such rows out cheaply does
 */
public record SourceRequest(
        TableDefinition table,
        RowType producedType,
        List<List<String>> paths,
        List<String> metadataKeys,
        List<Boolean> needed,
        Map<Integer, BitSet> neededFields,
        long limit,
        List<ResolvedExpression> filters) {
    public SourceRequest {
        filters = List.copyOf(filters);
        paths = paths.stream().map(List::copyOf).toList();
        metadataKeys = List.copyOf(metadataKeys);
        needed = List.copyOf(needed);
        neededFields = Map.copyOf(neededFields);
        if (needed.size() != producedType.getFieldCount()) {
            throw new IllegalArgumentException(
                    needed.size() + " flags for " + producedType.getFieldCount() + " columns");
        }
    }

    /** A request without filters. */
    public SourceRequest(
            TableDefinition table,
            RowType producedType,
            List<List<String>> paths,
            List<String> metadataKeys,
            List<Boolean> needed,
            Map<Integer, BitSet> neededFields,
            long limit) {
        this(table, producedType, paths, metadataKeys, needed, neededFields, limit, List.of());
    }

    /** A request for whole columns, by their names in the produced type. */
    public SourceRequest(
            TableDefinition table, RowType producedType, List<String> metadataKeys, List<Boolean> needed, long limit) {
        this(
                table,
                producedType,
                producedType.getFieldNames().subList(0, producedType.getFieldCount() - metadataKeys.size()).stream()
                        .map(List::of)
                        .toList(),
                metadataKeys,
                needed,
                Map.of(),
                limit);
    }

    /** The same request with a last column of metadata for {@link Substream} tags. */
    public SourceRequest withSubstreams() {
        String name = Substream.COLUMN;
        RowType type = new RowType(
                producedType.isNullable(),
                appended(producedType.getFields(), new RowType.RowField(name, new BigIntType(false))));
        return new SourceRequest(
                table, type, paths, appended(metadataKeys, name), appended(needed, true), neededFields, limit, filters);
    }

    private static <T> List<T> appended(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    /** Number of physical columns at the head of the produced type. */
    public int physicalColumnCount() {
        return producedType.getFieldCount() - metadataKeys.size();
    }

    /** The table without the columns that nothing reads. */
    public TableDefinition tableAsRead() {
        return table.withColumns(IntStream.range(0, paths.size())
                .filter(needed::get)
                .mapToObj(i -> paths.get(i).get(0))
                .toList());
    }
}
