package io.millrace.sql.duck;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.SearchPath;
import io.millrace.planner.ReadDefinitions;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.Shop;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.Statements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An interrupted query reports why it was interrupted. */
class DuckQueryTest {
    private final ServedTables tables = Shop.tables();
    private final DuckDatabase database = new DuckDatabase(tables, 256 << 20);
    private final Cancellation cancellation = new Cancellation(() -> {});
    private final DuckQuery query = new DuckQuery(
            database,
            new ReadPlan(
                    new QuerySyntax(Statements.of(
                                    "SELECT count(*) FROM generate_series(1, 1000000) a(n), generate_series(1, 1000000) b(n) WHERE a.n * b.n = 7")
                            .get(0)),
                    new ReadCatalog(
                            ReadDefinitions.NONE,
                            name -> Optional.empty(),
                            SearchPath.DEFAULT,
                            Instant.EPOCH.atZone(ZoneOffset.UTC)),
                    List.of(),
                    false,
                    name -> Optional.empty()),
            Explain.NO,
            ReadEnvironment.of((function, arguments) -> null),
            new QueryContext(
                    Map.of(),
                    Overlay.Provider.NONE,
                    TableRights.ALL,
                    table -> false,
                    Map.of(),
                    ZoneOffset.UTC,
                    1,
                    cancellation,
                    warning -> {},
                    Instant.EPOCH,
                    null,
                    ProjectRelations.NONE));

    @AfterEach
    void close() {
        query.close();
        database.close();
    }

    @Test
    void aTimeoutIsReportedAfterTheNextMessageHasRestartedTheClock() {
        assertThatThrownBy(() -> query.prepare(statement -> {
                    cancellation.allow(1);
                    try {
                        return fetch(statement);
                    } finally {
                        cancellation.allow(60_000);
                    }
                }))
                .hasMessage("canceling statement due to statement timeout");
    }

    @Test
    void aShutdownIsReported() {
        assertThatThrownBy(() -> query.prepare(statement -> {
                    database.close();
                    return fetch(statement);
                }))
                .hasMessage("the server is stopping");
    }

    private static boolean fetch(PreparedStatement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery()) {
            return rows.next();
        }
    }
}
