package io.millrace.connect.registry;

import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Says which table reads the events of a schema. Each kind of schema has one, which is found by what its jar says. */
public interface TableOfSchema {
    /** The kind of schema: {@code AVRO}, {@code PROTOBUF} or {@code JSON}. */
    String schemaType();

    /** Whether it reads schemas as {@link SchemaRegistry#withDescriptors} gives them. */
    default boolean needsDescriptor() {
        return false;
    }

    /** @throws io.millrace.data.MillraceException if no table can read it */
    Description describe(RegisteredSchema schema);

    /**
     * A table.
     *
     * @param format the option {@code format}
     * @param columns in the order of the schema
     * @param notes what is not in the columns, and why: a sentence each
     */
    record Description(String format, List<Column> columns, List<String> notes) {
        public Description {
            columns = List.copyOf(columns);
            notes = List.copyOf(notes);
        }
    }

    /**
     * A column.
     *
     * @param comment what the schema says about it
     */
    record Column(String name, LogicalType type, @Nullable String comment) {}
}
