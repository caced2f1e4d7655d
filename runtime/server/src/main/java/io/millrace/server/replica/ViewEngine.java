package io.millrace.server.replica;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.QueryScan;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.MillraceException;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.Readers;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;

/** Computes the plain views that cannot be expanded into a query, such as those in Flink's dialect. The first one loads the planner. Thread-safe. */
final class ViewEngine implements AutoCloseable {

    private final String bootstrapServers;
    private final Semaphore scans = new Semaphore(QueryScan.MAX_OPEN);
    private @Nullable PipelineRuntime runtime;

    ViewEngine(String bootstrapServers) {
        this.bootstrapServers = bootstrapServers;
    }

    private synchronized PipelineRuntime runtime() {
        if (runtime == null) {
            runtime = PipelineRuntime.create(bootstrapServers, new Terminal());
        }
        return runtime;
    }

    /** @param definitions a script that creates the view over the tables */
    synchronized PlannedScript plan(String view, String definitions, List<TableDescriptor> tables) {
        try {
            ClientDdl.requirePlain(new SqlFile(view, definitions.replace(SqlDialect.MARK, " ")));
            List<SqlStatement> statements =
                    new ArrayList<>(tables.stream().map(ViewEngine::declaration).toList());
            statements.addAll(Script.of(view, definitions).statements());
            SqlDialect dialect = statements.getLast().dialect();
            statements.addAll(
                    Script.of("a reader of " + view, Readers.of(view, dialect)).statements());
            return runtime()
                    .plan(new Script(
                            statements.stream()
                                    .map(SqlStatement::file)
                                    .distinct()
                                    .toList(),
                            Map.of(),
                            statements));
        } catch (MillraceException | ValidationException e) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "a read replica cannot plan it: " + e.getMessage(),
                    "A replica has no watermarks. Send the query to 'millrace up'.");
        }
    }

    private static SqlStatement declaration(TableDescriptor table) {
        List<PlannedTable.Column> columns = table.storedColumns().stream()
                .map(column -> new PlannedTable.Column(
                        column.name(),
                        // Parsed, so that a forged type cannot add SQL.
                        column.logical().asSerializableString(),
                        PlannedTable.Kind.PHYSICAL,
                        null))
                .toList();
        return MaintainedTables.statement(new PlannedTable(
                Definitions.DEFAULT_PATH + table.name(),
                table.name(),
                false,
                columns,
                table.appendOnly() ? List.of() : table.primaryKey(),
                Map.of("connector", Definitions.SERVED, "topic", table.topic()),
                true,
                false));
    }

    Scannable.Scan open(PlannedScript query, TableDescriptor columns, ProjectRelations.Reader reader) {
        return QueryScan.limitedBy(
                scans, columns.name(), () -> new QueryScan(runtime(), query, columns, reader, scans::release));
    }

    @Override
    public synchronized void close() {
        if (runtime != null) {
            runtime.close();
        }
    }
}
