package io.millrace.serve.table;

import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.plan.type.TypeText;
import io.millrace.serve.store.ValueType;
import java.util.Optional;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * A column of a served table.
 *
 * @param type the SQL type as Flink prints it, for example {@code DECIMAL(10, 2)} or {@code TIMESTAMP(3) NOT NULL}
 */
public record TableColumn(String name, String type) {

    public TableColumn {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("A column of a served table needs a name.");
        }
    }

    /** With its constraints. */
    public LogicalType logical() {
        return TypeText.parse(type);
    }

    /** The same column without {@code NOT NULL}. */
    public TableColumn nullable() {
        return new TableColumn(name, type.replaceFirst(" NOT NULL$", ""));
    }

    public Type resolved() {
        return Type.of(logical());
    }

    public Kind kind() {
        return resolved().kind();
    }

    public ValueType storage() {
        return ValueType.of(logical());
    }

    /** Empty unless it has one of PostgreSQL's types that are stored as text. */
    public Optional<TextType> textType() {
        return TextType.of(logical());
    }
}
