package io.millrace.plan.type;

import java.util.List;
import java.util.Objects;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeVisitor;
import org.apache.flink.table.types.logical.utils.LogicalTypeDuplicator;
import org.jspecify.annotations.Nullable;

/**
 * A type that Flink lacks, such as {@code pg_catalog.jsonb} or an enum. The engine and Flink's utilities see its storage type, so a front end has
 * to write as a call whatever differs from that type, such as an order.
 */
public final class NamedType extends LogicalType {
    private static final long serialVersionUID = 1;

    private final String schema;
    private final String name;
    private final LogicalType storage;

    public NamedType(String schema, String name, LogicalType storage) {
        super(storage.isNullable(), storage.getTypeRoot());
        this.schema = schema;
        this.name = name;
        this.storage = storage;
    }

    /** Whether a type is or contains a named one. */
    public static boolean isIn(LogicalType type) {
        if (type instanceof NamedType) {
            return true;
        }
        for (LogicalType part : type.getChildren()) {
            if (isIn(part)) {
                return true;
            }
        }
        return false;
    }

    /** A type with the storage type in place of each named one. */
    public static LogicalType erased(LogicalType type) {
        return isIn(type) ? type.accept(new LogicalTypeDuplicator()) : type;
    }

    public String name() {
        return name;
    }

    @Override
    public LogicalType copy(boolean isNullable) {
        return new NamedType(schema, name, storage.copy(isNullable));
    }

    @Override
    public String asSummaryString() {
        return withNullability("%s.%s", schema, name);
    }

    @Override
    public String asSerializableString() {
        return storage.asSerializableString();
    }

    @Override
    public boolean supportsInputConversion(Class<?> from) {
        return storage.supportsInputConversion(from);
    }

    @Override
    public boolean supportsOutputConversion(Class<?> to) {
        return storage.supportsOutputConversion(to);
    }

    @Override
    public Class<?> getDefaultConversion() {
        return storage.getDefaultConversion();
    }

    @Override
    public List<LogicalType> getChildren() {
        return storage.getChildren();
    }

    @Override
    public <R> R accept(LogicalTypeVisitor<R> visitor) {
        return storage.accept(visitor);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NamedType that
                && schema.equals(that.schema)
                && name.equals(that.name)
                && storage.equals(that.storage);
    }

    @Override
    public int hashCode() {
        return Objects.hash(schema, name, storage);
    }
}
