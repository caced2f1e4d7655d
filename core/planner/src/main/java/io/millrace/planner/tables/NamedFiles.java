package io.millrace.planner.tables;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;

/**
 * Declares the files that statements name. Each becomes a table, whose name is as long as the string in its place, so that
 * places in messages hold: {@code 'data/flights.csv'} is {@code `data/csv`.flights}, the table {@code flights} in a database
 * that has the rest of the name. So its columns can be called {@code flights.carrier}, and nobody's own tables are in the way.
 */
public final class NamedFiles {
    private static final Pattern NAMED = Pattern.compile("((?:.*/)?)([A-Za-z_][A-Za-z0-9_]*)\\.([^/]+)");

    private final TableEnvironmentInternal environment;
    private final FileTables files;

    /** By the table's name in the planner, how it was declared last. */
    private final Map<String, String> declared = new HashMap<>();

    public NamedFiles(TableEnvironmentInternal environment, FileTables files) {
        this.environment = environment;
        this.files = files;
    }

    public void configure(Map<String, String> settings) {
        files.configure(settings);
    }

    /** The statement with names of tables for those of files; the files are looked at, and declared as they are now. */
    public SqlStatement declare(SqlStatement given) {
        SqlStatement statement =
                ColumnlessTable.of(given).map(table -> table.complete(files)).orElse(given);
        List<FileName> names = FileName.in(statement.tokens());
        if (names.isEmpty()) {
            return statement;
        }
        Map<SqlToken, String> tables = new HashMap<>();
        Map<String, FileName> taken = new HashMap<>();
        for (FileName name : names) {
            String table = tableOf(name.literal());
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
            declare(table, find(statement, name));
            tables.put(name.literal(), table);
        }
        return statement.with(tables);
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

    private String tableOf(SqlToken literal) {
        String name = literal.text().substring(1, literal.text().length() - 1).replace('`', '_');
        Matcher parts = NAMED.matcher(name);
        if (parts.matches() && isNoKeyword(parts.group(2))) {
            return "`" + (parts.group(1) + parts.group(3)).replace('.', '_') + "`." + parts.group(2);
        }
        return "`" + name + "`";
    }

    private boolean isNoKeyword(String word) {
        try {
            environment.getParser().parseIdentifier(word);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private void declare(String table, FileTables.Table found) {
        String before = declared.put(table, found.body());
        if (found.body().equals(before)) {
            return;
        }
        int end = table.indexOf("`.");
        if (end > 0) {
            environment.executeSql("CREATE DATABASE IF NOT EXISTS " + table.substring(0, end + 1));
        }
        environment.executeSql("DROP TABLE IF EXISTS " + table);
        environment.executeSql("CREATE TABLE " + table + " " + found.body());
    }
}
