package io.millrace.server.ddl;

import io.millrace.planner.ClientDdl;
import io.millrace.planner.ClientOptions;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Map;
import java.util.Set;

/** Keeps the sources and sinks that clients define to the project's broker, and to the servers that are open to them. */
public record ClientConnections(String broker, Set<String> servers) {
    /** Before the statement is planned, which may connect. */
    void checkServer(ClientDdl ddl, ProjectCatalog catalog) {
        String server = ddl.options().get(ProjectNames.SERVER);
        if (server == null) {
            return;
        }
        if (!servers.contains(server)) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    "clients cannot create tables of the server \"" + server + "\"",
                    "Declare it with CREATE SERVER in a file of the project, and start with 'millrace up --ddl-servers "
                            + server + "'.");
        }
        for (String key :
                catalog.names().servers().getOrDefault(server, Map.of()).keySet()) {
            if (ddl.options().containsKey(key)) {
                throw new SqlFailure(
                        SqlState.NOT_ALLOWED,
                        "the server \"" + server + "\" sets the option " + key,
                        "Remove it from the table.");
            }
        }
    }

    /** The options as the planner has read them, since Flink's parser may differ from the tokens. */
    void checkPlanned(ClientDdl ddl, PlannedScript planned) {
        for (PlannedTable table : planned.tables()) {
            if (table.name().equals(ddl.name())
                    && !table.isServed()
                    && !table.isSink()
                    && !ddl.options().containsKey(ProjectNames.SERVER)) {
                table.options().forEach((key, value) -> {
                    if (!ClientOptions.allows(key, value, broker)) {
                        throw new SqlFailure(
                                SqlState.NOT_ALLOWED, "a table that a client creates cannot have the option " + key);
                    }
                });
            }
        }
    }
}
