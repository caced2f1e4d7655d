package io.millrace.connect.cdc;

import io.debezium.connector.mariadb.MariaDbConnector;
import io.debezium.connector.mariadb.MariaDbConnectorTask;
import io.millrace.connect.TableOptions;
import io.millrace.connect.cdc.Catalog.Inspection;
import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.kafka.StreamSharing;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.connector.Task;

/**
 * A CDC connector without the checks that notice a rewritten column, a restored log, a replica that does not log, or a statement in the binary
 * log. Its tables become wrong in the ways that {@code millrace verify} has to find.
 */
final class BlindConnector extends DatabaseConnector {
    private final DatabaseConnector real;

    private BlindConnector(DatabaseConnector real, DebeziumConnector connector, SqlDialect dialect) {
        super(real.identifier(), connector, dialect);
        this.real = real;
    }

    static BlindConnector ofPostgres() {
        DebeziumConnector connector = config -> new DebeziumConnector.Found(
                "io.debezium.connector.postgresql.PostgresConnector", null, () -> blind(new PostgresCatalog(config)));
        return new BlindConnector(new PostgresConnector(), connector, SqlDialect.POSTGRES);
    }

    static BlindConnector ofMariaDb() {
        DebeziumConnector connector = config -> new DebeziumConnector.Found(
                Unwatched.class.getName(),
                null,
                () -> blind(new MysqlFamily().find(config).catalog().call()));
        return new BlindConnector(new MysqlConnector(), connector, SqlDialect.MYSQL);
    }

    /** {@link BinlogWatch} knows Debezium's tasks by their package. */
    public static final class Unwatched extends MariaDbConnector {
        @Override
        public Class<? extends Task> taskClass() {
            return UnwatchedTask.class;
        }
    }

    public static final class UnwatchedTask extends MariaDbConnectorTask {}

    private static Catalog blind(Catalog catalog) {
        return (Catalog) Proxy.newProxyInstance(
                Catalog.class.getClassLoader(), new Class<?>[] {Catalog.class}, (proxy, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(catalog, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    return switch (method.getName()) {
                        case "whyDiverged", "whyUnlogged" -> null;
                        case "refresh" -> List.of();
                        case "inspect" -> withoutStorage((Inspection) result);
                        default -> result;
                    };
                });
    }

    private static Inspection withoutStorage(Inspection found) {
        List<SourceTable> tables = found.tables().stream()
                .map(table -> new SourceTable(
                        table.name(),
                        table.sqlName(),
                        table.id(),
                        table.partitions(),
                        table.columns().stream()
                                .map(BlindConnector::withoutStorage)
                                .toList(),
                        table.rowIdentity()))
                .toList();
        return new Inspection(tables, found.findings(), found.gap(), found.hasNumericIntervals());
    }

    private static Column withoutStorage(Column column) {
        return new Column(
                column.name(),
                column.type(),
                column.kind(),
                column.signature(),
                null,
                column.isAsInEarlierReleases(),
                column.unreadable());
    }

    @Override
    Map<String, String> config(TableOptions options) {
        return real.config(options);
    }

    @Override
    protected FeedIdentity identity(TableOptions options) {
        return real instanceof PostgresConnector postgres
                ? postgres.identity(options)
                : ((MysqlConnector) real).identity(options);
    }

    @Override
    protected StreamSharing sharing(TableOptions options) {
        return real instanceof PostgresConnector postgres
                ? postgres.sharing(options)
                : ((MysqlConnector) real).sharing(options);
    }
}
