package io.millrace.conformance.database;

import io.millrace.conformance.database.InputTable.Stream;
import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * TPC-H: its tables as streams, and its queries, with parameters by which each has an answer over so few rows.
 */
final class Tpch {
    static final int QUERIES = 22;

    private static final double SCALE = Double.parseDouble(System.getProperty("tpch.scale", "0.002"));

    /** The columns of primary keys that are more than the first column. */
    private static final Map<String, List<String>> KEYS = Map.of(
            "partsupp", List.of("ps_partkey", "ps_suppkey"),
            "lineitem", List.of("l_orderkey", "l_linenumber"));

    private static final List<TpchTable<?>> FACTS = List.of(TpchTable.LINE_ITEM, TpchTable.ORDERS);

    private Tpch() {}

    static String query(int number) throws IOException {
        String name = String.format(Locale.ROOT, "/tpch/q%02d.sql", number);
        try (InputStream text = Objects.requireNonNull(Tpch.class.getResourceAsStream(name), name)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /**
     * All tables as streams, at whose end they hold the rows of TPC-H.
     *
     * @param areChanged whether rows are updated and deleted on the way there: in facts by key, in what belongs to them with
     *     the row before; else they are only added
     */
    static List<TableData> tables(boolean areChanged) {
        return tables(areChanged, SCALE);
    }

    static List<TableData> tables(boolean areChanged, double scale) {
        List<TableData> tables = new ArrayList<>();
        for (TpchTable<?> table : TpchTable.getTables()) {
            Stream changed = FACTS.contains(table) ? Stream.UPSERT : Stream.CHANGELOG;
            tables.add(table(table, areChanged ? changed : Stream.APPEND, scale));
        }
        return tables;
    }

    private static <E extends TpchEntity> TableData table(TpchTable<E> of, Stream stream, double scale) {
        String name = of.getTableName().replace("_", "");
        List<TpchColumn<E>> columns = new ArrayList<>(of.getColumns());
        List<String> keys = KEYS.getOrDefault(name, List.of(columns.get(0).getColumnName()));
        columns.sort((a, b) -> Boolean.compare(keys.contains(b.getColumnName()), keys.contains(a.getColumnName())));
        List<Field> fields = new ArrayList<>();
        columns.forEach(column -> fields.add(new Field(column.getColumnName(), type(column), false)));
        List<List<@Nullable Object>> rows = new ArrayList<>();
        Set<List<@Nullable Object>> seen = new HashSet<>();
        for (E entity : of.createGenerator(scale, 1, 1)) {
            List<@Nullable Object> row = new ArrayList<>();
            columns.forEach(column -> row.add(value(column, entity)));
            // With so few suppliers, some of a part's four are the same one.
            if (seen.add(row.subList(0, keys.size()))) {
                rows.add(row);
            }
        }
        InputTable table = new InputTable(name, fields, keys.size(), stream, -1);
        return new TableData(table, Histories.endingIn(rows, table));
    }

    private static String type(TpchColumn<?> column) {
        return switch (column.getType().getBase()) {
            case IDENTIFIER -> Field.BIGINT;
            case INTEGER -> Field.INT;
            case DATE -> Field.DATE;
            case DOUBLE -> Field.MONEY;
            case VARCHAR -> Field.STRING;
        };
    }

    private static <E extends TpchEntity> Object value(TpchColumn<E> column, E entity) {
        return switch (column.getType().getBase()) {
            case IDENTIFIER -> column.getIdentifier(entity);
            case INTEGER -> column.getInteger(entity);
            case DATE -> LocalDate.ofEpochDay(column.getDate(entity));
            case DOUBLE -> BigDecimal.valueOf(column.getDouble(entity)).setScale(2, RoundingMode.HALF_UP);
            case VARCHAR -> column.getString(entity);
        };
    }
}
