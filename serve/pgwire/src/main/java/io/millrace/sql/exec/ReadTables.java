package io.millrace.sql.exec;

import io.millrace.optimizer.logical.ScanNode;
import io.millrace.serve.store.Index;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.plan.ReadCatalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The served tables of a plan, by the names that its scans have. It keeps no rows. */
record ReadTables(Map<String, Served> byName) {
    /** @param size its rows when the plan was made */
    record Served(TableDescriptor descriptor, List<Index> indexes, long size) {}

    /** @param served gives the table of a name */
    static ReadTables of(Map<String, TableDescriptor> read, Function<String, Optional<TableMoment>> served) {
        Map<String, Served> byName = new HashMap<>();
        read.forEach((name, table) -> served.apply(table.name())
                .filter(moment -> moment.descriptor().equals(table))
                .ifPresent(moment -> byName.put(name, new Served(table, moment.indexes(), moment.size()))));
        return new ReadTables(byName);
    }

    /** Empty for a source or a view. */
    Optional<Served> of(ScanNode scan) {
        return Optional.ofNullable(byName.get(ReadCatalog.nameOf(scan)));
    }
}
