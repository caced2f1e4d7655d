package io.millrace.app.command;

import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.serve.http.HttpAddress;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.ProjectRelations;
import picocli.CommandLine.Option;

/** Where clients of PostgreSQL read the served tables. */
final class SqlPortOptions {
    @Option(
            names = "--sql-port",
            paramLabel = "PORT",
            defaultValue = "5432",
            description =
                    "Port for PostgreSQL clients such as psql; a free port is used if it is taken. Default: ${DEFAULT-VALUE}.")
    private int port = 5432;

    /** Where the page listens, SQL does too, for the same users. */
    SqlService open(HttpAddress page, Serving serving, Terminal terminal) {
        return SqlService.start(page.withPort(port), serving, terminal);
    }

    /** The same for a replica. */
    SqlService openReadOnly(HttpAddress page, Serving serving, ProjectRelations relations, Terminal terminal) {
        return SqlService.startReadOnly(page.withPort(port), serving, relations, terminal);
    }

    /** The same for the process that runs a project, whose clients can change it. */
    SqlService open(HttpAddress page, Serving serving, ProjectEdits edits, Terminal terminal) {
        return SqlService.start(page.withPort(port), serving, edits, terminal);
    }
}
