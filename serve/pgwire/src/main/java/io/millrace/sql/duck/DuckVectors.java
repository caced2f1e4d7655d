package io.millrace.sql.duck;

import io.millrace.serve.store.ColumnVector;
import io.millrace.serve.store.ValueType;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Objects;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBLogicalType;
import org.duckdb.DuckDBTableFunctionBindInfo;
import org.duckdb.DuckDBWritableVector;

/** Copies the columns of served tables into DuckDB's vectors. */
final class DuckVectors {
    private DuckVectors() {}

    static void declare(DuckDBTableFunctionBindInfo info, String name, ValueType type) throws SQLException {
        if (type.kind() == ValueType.Kind.DECIMAL) {
            try (DuckDBLogicalType decimal = DuckDBLogicalType.decimal(type.precision(), type.scale())) {
                info.addResultColumn(name, decimal);
            }
            return;
        }
        info.addResultColumn(
                name,
                switch (type.kind()) {
                    case BOOLEAN -> DuckDBColumnType.BOOLEAN;
                    case INTEGER -> type.precision() == Long.SIZE ? DuckDBColumnType.BIGINT : DuckDBColumnType.INTEGER;
                    case FLOAT -> DuckDBColumnType.FLOAT;
                    case DOUBLE -> DuckDBColumnType.DOUBLE;
                    case DATE -> DuckDBColumnType.DATE;
                    case TIME -> DuckDBColumnType.BIGINT;
                    case TIMESTAMP -> DuckDBColumnType.TIMESTAMP;
                    case TIMESTAMP_LTZ -> DuckDBColumnType.TIMESTAMP_WITH_TIME_ZONE;
                    case TEXT, JSON, DECIMAL -> DuckDBColumnType.VARCHAR;
                });
    }

    /** Whether all values of these rows fit the column's type. */
    static boolean fill(DuckDBWritableVector target, ColumnVector source, int[] rows, ValueType type) {
        int count = rows.length;
        if (type.kind() == ValueType.Kind.TEXT || type.kind() == ValueType.Kind.JSON) {
            byte[][] texts = new byte[count][];
            for (int i = 0; i < count; i++) {
                texts[i] = source.isNull(rows[i]) ? null : source.bytes(rows[i]);
            }
            target.setStringUtf8Batch(0, texts);
            return true;
        }
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            if (!source.isNull(row)) {
                set(target, i, source, row, type);
            } else if (source.isInvalid(row)) {
                return false;
            } else {
                target.setNull(i);
            }
        }
        return true;
    }

    private static void set(DuckDBWritableVector target, int position, ColumnVector source, int row, ValueType type) {
        switch (type.kind()) {
            case BOOLEAN -> target.setBoolean(position, source.number(row) != 0);
            case INTEGER, TIME -> {
                if (type.kind() == ValueType.Kind.TIME || type.precision() == Long.SIZE) {
                    target.setLong(position, source.number(row));
                } else {
                    target.setInt(position, (int) source.number(row));
                }
            }
            case FLOAT -> target.setFloat(position, (float) ValueType.toDouble(source.number(row)));
            case DOUBLE -> target.setDouble(position, ValueType.toDouble(source.number(row)));
            case DECIMAL -> target.setBigDecimal(position, type.toDecimal(cell(source, row)));
            case DATE -> target.setDate(position, LocalDate.ofEpochDay(source.number(row)));
            case TIMESTAMP -> target.setTimestamp(position, ValueType.toTimestamp(cell(source, row)));
            case TIMESTAMP_LTZ ->
                target.setOffsetDateTime(
                        position, ValueType.toTimestamp(cell(source, row)).atOffset(ZoneOffset.UTC));
            case TEXT, JSON -> throw new IllegalStateException("Text is copied in batches.");
        }
    }

    private static Object cell(ColumnVector source, int row) {
        return Objects.requireNonNull(source.cell(row));
    }
}
