package io.millrace.connect.cdc;

import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.connect.feed.SchemaSource.Problem;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.dataflow.TableDefinition;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;

/** Describes and checks a database without a stream. */
final class DatabaseInspector implements SchemaSource.Inspector {
    private final Catalog catalog;
    private final SchemaReader reader;
    private final Function<TableDefinition, Map<String, String>> configs;
    private final String server;

    /** The queries of one kind of database; see {@link SchemaSource.Inspector}. */
    interface SchemaReader {
        Map<String, String> schemas() throws SQLException;

        ForeignSchema describe(Map<String, String> schemas) throws SQLException;

        ForeignSchema.Views views() throws SQLException;

        default ForeignSchema.Views definitions() throws SQLException {
            return views();
        }

        default ForeignAccess access() throws SQLException {
            return ForeignAccess.NONE;
        }

        default Optional<String> version() throws SQLException {
            return Optional.empty();
        }

        List<Finding> checkServer() throws SQLException;

        /** In what the database's answers differ, whatever the declarations are. */
        List<Finding> differences() throws SQLException;

        /** One result for each selection. */
        List<Catalog.Inspection> inspect(List<Selection> selections) throws SQLException;

        default List<Finding> checkDeclaration(TableDefinition table, Catalog.Inspection inspection)
                throws SQLException {
            return List.of();
        }
    }

    DatabaseInspector(
            DebeziumConnector connector,
            Map<String, String> config,
            Function<TableDefinition, Map<String, String>> configs,
            Function<Catalog, SchemaReader> readers) {
        this.server = ReplicationSlot.server(config);
        this.configs = configs;
        this.catalog = ask(() -> connector.find(config).catalog().call());
        this.reader = readers.apply(catalog);
    }

    @Override
    public Map<String, String> schemas() {
        return ask(reader::schemas);
    }

    @Override
    public ForeignSchema describe(Map<String, String> schemas) {
        return ask(() -> reader.describe(schemas));
    }

    @Override
    public ForeignSchema.Views views() {
        return ask(reader::views);
    }

    @Override
    public ForeignSchema.Views definitions() {
        return ask(reader::definitions);
    }

    @Override
    public ForeignAccess access() {
        return ask(reader::access);
    }

    @Override
    public Optional<String> version() {
        return ask(reader::version);
    }

    @Override
    public SchemaSource.Size size(List<ForeignSchema.Table> tables) {
        return tables.stream()
                .map(table -> ask(() -> catalog.size(table.schema(), table.name())))
                .reduce(SchemaSource.Size.UNKNOWN, SchemaSource.Size::plus);
    }

    @Override
    public List<Problem> checkServer() {
        return Stream.concat(
                        problems(true, ask(reader::checkServer)).stream(),
                        problems(false, ask(reader::differences)).stream())
                .toList();
    }

    @Override
    public List<Problem> check(List<TableDefinition> tables) {
        List<Catalog.Inspection> inspections = ask(() -> reader.inspect(tables.stream()
                .map(table -> Selection.of(List.of(table), configs.apply(table), null))
                .toList()));
        Set<Problem> found = new LinkedHashSet<>();
        for (int i = 0; i < tables.size(); i++) {
            TableDefinition table = tables.get(i);
            Catalog.Inspection inspection = inspections.get(i);
            Conversions conversions = new Conversions(table, inspection.tables());
            found.addAll(problems(true, inspection.findings()));
            found.addAll(problems(true, DeclaredColumns.check(table, inspection.tables())));
            found.addAll(problems(true, ask(() -> reader.checkDeclaration(table, inspection))));
            found.addAll(problems(true, conversions.narrowed));
            found.addAll(problems(false, conversions.reinterpreted));
            found.addAll(problems(false, conversions.coarsened));
        }
        return List.copyOf(found);
    }

    private static List<Problem> problems(boolean isError, List<Finding> findings) {
        return findings.stream()
                .map(finding -> new Problem(isError, finding.problem(), finding.fix()))
                .toList();
    }

    private <T> T ask(Callable<T> question) {
        try {
            return question.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The database at " + server + " cannot be read: " + Secrets.hide(String.valueOf(e.getMessage())),
                    "Check its address, the name of the database, the user and the password.",
                    e);
        }
    }

    @Override
    public void close() {
        try {
            catalog.close();
        } catch (SQLException e) {
            // Nothing was written.
        }
    }
}
