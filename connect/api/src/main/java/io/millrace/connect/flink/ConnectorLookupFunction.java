package io.millrace.connect.flink;

import io.millrace.dataflow.LookupTable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.LookupFunction;
import org.jspecify.annotations.Nullable;

/** Asks a connector's table for one key after the other. Public, since Flink wants functions to be. */
public final class ConnectorLookupFunction extends LookupFunction {
    private static final long serialVersionUID = 1;

    private final TableOfConnector table;
    private final int[] keyColumns;
    private transient @Nullable LookupTable opened;

    ConnectorLookupFunction(TableOfConnector table, int[] keyColumns) {
        this.table = table;
        this.keyColumns = keyColumns;
    }

    @Override
    public void open(FunctionContext context) {
        opened = Objects.requireNonNull(ConnectorLookups.lookups(table, keyColumns))
                .tables()
                .get();
    }

    @Override
    public Collection<RowData> lookup(RowData key) throws IOException {
        try {
            return Objects.requireNonNull(opened).find(List.of(key)).get(0);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } catch (Exception e) {
            throw new IOException("Table " + table.name() + " cannot be queried: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
            opened = null;
        }
    }
}
