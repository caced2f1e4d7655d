package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.Column;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import java.util.List;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * A column is an event time while watermarks describe it: from its {@code WATERMARK} through all operators that emit no older rows. A
 * processing time has no value until an expression or a stateful operator reads it.
 */
public final class TimeAttributes {
    private TimeAttributes() {}

    public static TimestampKind kind(LogicalType type) {
        if (type instanceof TimestampType timestamp) {
            return timestamp.getKind();
        }
        return type instanceof LocalZonedTimestampType instant ? instant.getKind() : TimestampKind.REGULAR;
    }

    public static LogicalType as(TimestampKind kind, LogicalType type) {
        if (kind(type) == kind) {
            return type;
        }
        int precision = LogicalTypeChecks.getPrecision(type);
        return type instanceof TimestampType
                ? new TimestampType(type.isNullable(), kind, precision)
                : new LocalZonedTimestampType(type.isNullable(), kind, precision);
    }

    public static LogicalType regular(LogicalType type) {
        return as(TimestampKind.REGULAR, type);
    }

    /** A call whose type has this kind. Types that differ only in their kind are equal, so {@link Scalars#withType} would not change it. */
    public static Expression marked(TimestampKind kind, Expression value) {
        return value instanceof Call call ? new Call(call.function(), call.operands(), as(kind, call.type())) : value;
    }

    /** Gives a processing time its value. */
    public static Expression materialized(Expression value) {
        return kind(value.type()) == TimestampKind.PROCTIME
                ? builtIn("PROCTIME_MATERIALIZE", regular(value.type()), value)
                : value;
    }

    /** A logical expression with the same value that is no time attribute. */
    static Expression ordinary(Expression value, RowStream input) {
        LogicalType type = value instanceof InputReference reference
                ? input.column(reference.index()).type()
                : value.type();
        return kind(type) == TimestampKind.REGULAR && !operator(value).equals("PROCTIME")
                ? value
                : builtIn("CAST", regular(type), value);
    }

    /** Replaces the ids in a logical expression by positions. Only a plain reference stays a time attribute. */
    static Expression bind(Expression expression, List<Column> columns) {
        if (expression instanceof InputReference reference) {
            int position = RowStream.position(columns, reference.index());
            return new InputReference(position, columns.get(position).type());
        } else if (operator(expression).equals("PROCTIME")) {
            return builtIn("PROCTIME", as(TimestampKind.PROCTIME, expression.type()));
        }
        return mapChildren(expression, child -> materialized(bind(child, columns)));
    }
}
