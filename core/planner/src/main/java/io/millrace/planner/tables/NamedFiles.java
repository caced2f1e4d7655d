package io.millrace.planner.tables;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.operations.ddl.CreateDatabaseOperation;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/**
 * Declares the files that statements name. Each becomes a table: {@code 'data/flights.csv'} is
 * {@code `data/csv`.flights}, the table {@code flights} in a database
 * that has the rest of the name. So its columns can be called {@code flights.carrier}, and nobody's own tables are in the way.
 */
public final class NamedFiles {
    private static final Pattern NAMED = Pattern.compile("((?:.*/)?)([A-Za-z_][A-Za-z0-9_]*)\\.([^/]+)");

    private final FlinkEnvironment environment;
    private final FileTables files;

    /** By the table's name in the planner, how it was declared last. */
    private final Map<List<String>, String> declared = new HashMap<>();

    public NamedFiles(FlinkEnvironment environment, FileTables files) {
        this.environment = environment;
        this.files = files;
    }

    public void configure(Map<String, String> settings) {
        files.configure(settings);
    }

    /** The statement with names of tables for those of files; the files are looked at, and declared as they are now. */
    public SqlStatement declare(SqlStatement given) {
        SqlStatement statement = ColumnlessTable.of(given)
                .filter(table -> given.dialect() == SqlDialect.FLINK)
                .map(table -> table.complete(files))
                .orElse(given);
        List<FileName> names = FileName.in(statement.tokens());
        if (names.isEmpty()) {
            return statement;
        }
        StatementEdits edits = new StatementEdits(statement);
        Map<String, FileName> taken = new HashMap<>();
        for (FileName name : names) {
            List<String> path = pathOf(name.literal(), statement.dialect());
            String table = path.stream().map(statement.dialect()::quoted).collect(Collectors.joining("."));
            FileName other = taken.putIfAbsent(table, name);
            if (other != null
                    && !(other.path().equals(name.path()) && other.options().equals(name.options()))) {
                throw SqlError.in(
                        statement,
                        name.literal(),
                        "This file cannot be distinguished from another one in the statement",
                        "Declare one of them: SHOW CREATE TABLE "
                                + name.literal().text() + " shows how.");
            }
            declare(path, find(statement, name));
            edits.replace(name.literal().at(), table);
        }
        return edits.result();
    }

    /** The columns of a table that is declared without any; empty for any other, and if they cannot be inferred. */
    public Optional<RowType> inferredColumns(SqlStatement statement) {
        try {
            return ColumnlessTable.of(statement)
                    .flatMap(table -> table.columns(files))
                    .map(text ->
                            (RowType) LogicalTypeParser.parse("ROW<" + text + ">", NamedFiles.class.getClassLoader()));
        } catch (ValidationException e) {
            throw SqlError.in(
                    statement,
                    statement.nameToken(),
                    "The columns that were inferred for this table cannot be read: " + e.getMessage(),
                    "Declare them.");
        }
    }

    /** @throws SqlError at the name, if the file cannot be a table */
    public FileTables.Table find(SqlStatement statement, FileName name) {
        try {
            return files.find(name.path(), name.options());
        } catch (MillraceException e) {
            ErrorCode code = e.code() == ErrorCode.NOT_FOUND ? ErrorCode.SQL : e.code();
            throw new SqlError(
                    code,
                    statement.file(),
                    statement.position(name.literal()),
                    String.valueOf(e.getMessage()),
                    e.hint(),
                    e);
        }
    }

    private List<String> pathOf(Token literal, SqlDialect dialect) {
        String name = literal.text().substring(1, literal.text().length() - 1).replace('`', '_');
        Matcher parts = NAMED.matcher(name);
        return parts.matches() && (dialect == SqlDialect.POSTGRES || isNoKeyword(parts.group(2)))
                ? List.of((parts.group(1) + parts.group(3)).replace('.', '_'), parts.group(2))
                : List.of(name);
    }

    private boolean isNoKeyword(String word) {
        try {
            environment
                    .getParser()
                    .parse("DROP TABLE " + word); // which is not run; parseIdentifier would take any keyword
            return true;
        } catch (Exception e) { // Flink lets a checked exception of its parser through.
            return false;
        }
    }

    private void declare(List<String> path, FileTables.Table found) {
        if (found.body().equals(declared.put(path, found.body()))) {
            return;
        }
        CatalogManager catalogs = environment.getCatalogManager();
        ObjectIdentifier table = catalogs.qualifyIdentifier(UnresolvedIdentifier.of(path));
        if (path.size() > 1) {
            environment.executeInternal(new CreateDatabaseOperation(
                    table.getCatalogName(), table.getDatabaseName(), new CatalogDatabaseImpl(Map.of(), null), true));
        }
        catalogs.dropTable(table, true);
        catalogs.createTable(
                TableDeclarations.resolved(
                        environment, DeclaredTable.of(found.columns(), List.of(), null, found.options())),
                table,
                false);
    }
}
