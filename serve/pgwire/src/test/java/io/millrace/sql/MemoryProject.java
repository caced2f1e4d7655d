package io.millrace.sql;

import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableRecord;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SqlTables;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A project whose served tables are all editable, and take their commits in memory. */
final class MemoryProject implements ProjectEdits, AutoCloseable {
    final AtomicInteger syncs = new AtomicInteger();

    final ServedTables tables = Shop.tables();
    final AtomicInteger commits = new AtomicInteger();
    private final ProjectRelations relations;
    private final SqlEndpoint endpoint;
    private final Map<TableDescriptor, TableRules> rules = new ConcurrentHashMap<>();
    private long offset;
    volatile boolean isStarting;

    MemoryProject() {
        this(ProjectRelations.NONE);
    }

    MemoryProject(ProjectRelations relations) {
        this.relations = relations;
        this.endpoint = new SqlEndpoint(HttpAddress.onThisMachine(0), tables, 128 << 20, socket -> true, this, null);
    }

    @Override
    public ProjectRelations relations() {
        return relations;
    }

    @Override
    public boolean isStarting() {
        return isStarting;
    }

    Connection connect(String options) throws SQLException {
        return Shop.connect(endpoint, options);
    }

    SqlQueries.Answer queryOverHttp(String sql) {
        return endpoint.queries().answer(new SqlQueries.Query(sql, Map.of(), false, UserRights.ALL, null), 1);
    }

    String url() {
        return "postgresql://ann@127.0.0.1:" + endpoint.port() + "/millrace";
    }

    @Override
    public EditableTable table(String name) {
        ServedTable table = tables.find(name).orElseThrow(() -> SqlTables.unknown(name, tables.names(), -1));
        return new EditableTable() {
            @Override
            public TableRules rules() {
                return rules.computeIfAbsent(
                        table.descriptor(),
                        each -> new TableRules(
                                each,
                                Collections.nCopies(each.columns().size(), TableRules.Column.PLAIN),
                                new TableRules.Constraints(name + "_pkey", List.of(), List.of(), List.of())));
            }

            @Override
            public TableMoment present() {
                return table.moment();
            }
        };
    }

    @Override
    public synchronized void commit(List<TableChanges> all, Runnable validate, Runnable checkCanceled) {
        validate.run();
        ServedTable.commit(tables.all(), () -> all.forEach(this::apply));
        commits.incrementAndGet();
    }

    private void apply(TableChanges changes) {
        ServedTable table = tables.find(changes.descriptor().name()).orElseThrow();
        for (Change change : changes.changes()) {
            byte[] row = change.row() == null ? null : change.row().getBytes(StandardCharsets.UTF_8);
            table.apply(new TableRecord(change.key().getBytes(StandardCharsets.UTF_8), row, 0, 0, offset++));
        }
    }

    @Override
    public void sync() {
        syncs.incrementAndGet();
    }

    @Override
    public boolean allowsAnonymousDdl() {
        return true;
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
