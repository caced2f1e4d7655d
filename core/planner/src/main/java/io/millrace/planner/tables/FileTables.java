package io.millrace.planner.tables;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.types.logical.RowType;

/** Files as tables: what a statement names in quotes where a table is expected, such as {@code FROM 'flights.csv'}. */
@FunctionalInterface
public interface FileTables {
    /** Where files have to be declared. */
    FileTables NONE = (path, options) -> {
        throw new MillraceException(
                ErrorCode.SQL, "Files cannot be read by their names here", "Declare a table with CREATE TABLE.", null);
    };

    /**
     * Finds out how a file has to be declared.
     *
     * @param path of a file or directory, or a pattern of names
     * @param options that the statement gives
     * @throws MillraceException if there is no such file, or it cannot be a table
     */
    Table find(String path, Map<String, String> options);

    /**
     * What stands in a CREATE TABLE statement.
     *
     * @param name for people
     * @param body columns and options: all that stands behind the name
     * @param columns those of the body
     * @param options those of the body
     * @param doubts what was decided by looks, or left open: sentences for people
     * @param findings how the file is written
     */
    record Table(
            String name,
            String body,
            RowType columns,
            Map<String, String> options,
            List<String> doubts,
            String findings) {
        public Table {
            doubts = List.copyOf(doubts);
        }

        /** The statement in Flink's dialect. */
        public String statement() {
            return "CREATE TABLE " + SqlDialect.FLINK.quoted(name) + " " + body + ";";
        }
    }

    /** Settings of a script, which may say where files are and who asks for them. */
    default void configure(Map<String, String> settings) {}

    /**
     * The column definitions for a table that is declared without any; empty if they cannot be inferred for its kind.
     *
     * @param file where it is declared
     * @throws MillraceException if its data does not tell them
     */
    default Optional<String> columnsOf(Map<String, String> options, SqlFile file) {
        return Optional.empty();
    }

    /** The same, looking at each file once. */
    default FileTables once() {
        Map<List<Object>, Table> found = new HashMap<>();
        Map<List<Object>, Optional<String>> inferred = new HashMap<>();
        FileTables each = this;
        return new FileTables() {
            @Override
            public Table find(String path, Map<String, String> options) {
                return found.computeIfAbsent(List.of(path, options), key -> each.find(path, options));
            }

            @Override
            public Optional<String> columnsOf(Map<String, String> options, SqlFile file) {
                return inferred.computeIfAbsent(List.of(options, file), key -> each.columnsOf(options, file));
            }
        };
    }
}
