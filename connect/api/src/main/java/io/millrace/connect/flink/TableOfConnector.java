package io.millrace.connect.flink;

import io.millrace.connect.Connector;
import io.millrace.dataflow.TableDefinition;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;

/** A table and its connector, in a form that goes to the machines of a cluster. */
record TableOfConnector(
        Class<? extends Connector> type,
        String identifier,
        String name,
        RowType physicalType,
        List<String> primaryKey,
        List<String> partitionKeys,
        Map<String, String> options)
        implements Serializable {
    TableOfConnector(Class<? extends Connector> type, TableDefinition table) {
        this(
                type,
                table.identifier(),
                table.name(),
                table.physicalType(),
                table.primaryKey(),
                table.partitionKeys(),
                table.options());
    }

    TableDefinition definition() {
        return new TableDefinition(identifier, name, physicalType, primaryKey, partitionKeys, options);
    }

    /** A new one, with what this thread sees. */
    Connector connector() {
        try {
            return type.getConstructor()
                    .newInstance()
                    .with(Thread.currentThread().getContextClassLoader());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " has no public constructor without parameters", e);
        }
    }
}
