package io.millrace.server.replica;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.QueryScan;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.MillraceException;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlToken;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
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
        String script = tables.stream().map(ViewEngine::declaration).collect(Collectors.joining())
                + definitions
                + ClientDdl.readerOf(view);
        try {
            ClientDdl.requirePlain(new SqlFile(view, script.replace(SqlDialect.MARK, " ")));
            return runtime().plan(Script.of(view, script));
        } catch (MillraceException | ValidationException e) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "a read replica cannot plan it: " + e.getMessage(),
                    "A replica has no watermarks. Send the query to 'millrace up'.");
        }
    }

    private static String declaration(TableDescriptor table) {
        List<String> elements = new ArrayList<>();
        for (TableColumn column : table.storedColumns()) {
            // Parsed, so that a forged type cannot add SQL.
            LogicalType type = LogicalTypeParser.parse(column.type(), ClassLoader.getPlatformClassLoader());
            elements.add(SqlToken.quoted(column.name()) + " " + type.asSerializableString()
                    + (type.isNullable() && table.primaryKey().contains(column.name()) ? " NULL" : ""));
        }
        if (!table.appendOnly()) {
            elements.add("PRIMARY KEY (" + MaintainedTables.quoted(table.primaryKey()) + ") NOT ENFORCED");
        }
        return "CREATE TABLE " + SqlToken.quoted(table.name()) + " (" + String.join(", ", elements)
                + ") WITH ('connector' = " + SqlToken.literal(Definitions.SERVED) + ", 'topic' = "
                + SqlToken.literal(table.topic()) + ");\n";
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
