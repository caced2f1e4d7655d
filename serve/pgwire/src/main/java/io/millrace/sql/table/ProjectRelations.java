package io.millrace.sql.table;

import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Privilege;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.catalog.RelationInputs;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.rights.ViewReads;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a project's files define, as far as the served tables do not tell: which of them are materialized views, and the plain views and
 * sources, which are computed when a query reads them. Methods throw {@code SqlFailure}. Thread-safe.
 */
public interface ProjectRelations {

    /** Where no project runs. */
    ProjectRelations NONE = new ProjectRelations() {
        @Override
        public List<Relation> list() {
            return List.of();
        }

        @Override
        public void describe(String name, boolean isRead) {}

        @Override
        public boolean mayRead(String name, UserRights rights) {
            return false;
        }

        @Override
        public Scannable rows(String name, Reader reader) {
            throw SqlTables.unknown(name, List.of(), -1);
        }
    };

    /** With its {@code relkind} in PostgreSQL's catalog. */
    enum Kind {
        TABLE("r"),
        MATERIALIZED_VIEW("m"),
        VIEW("v"),
        SOURCE("f");

        private final String letter;

        Kind(String letter) {
            this.letter = letter;
        }

        public String letter() {
            return letter;
        }

        public boolean isServed() {
            return this == TABLE || this == MATERIALIZED_VIEW;
        }
    }

    /**
     * @param query the text of a view's query; empty for other relations
     * @param descriptor its columns; null until it has been {@linkplain #describe described}
     */
    record Relation(
            String name, Kind kind, String query, @Nullable TableDescriptor descriptor) {}

    /** @param warn tells the client something about the result; it is called on the session's thread */
    record Reader(
            UserRights rights,
            Cancellation cancellation,
            Consumer<String> warn,
            @Nullable TransactionRows transaction) {}

    /**
     * The served tables as a transaction sees them, where that differs from what is committed now.
     *
     * @param ofTopic gives the JSON of a table's rows
     */
    record TransactionRows(boolean isRepeatable, Function<String, Optional<Stream<byte[]>>> ofTopic) {}

    /** The same for one statement, to which later changes of the project make no difference. */
    default ProjectRelations pinned() {
        return this;
    }

    List<Relation> list();

    /** What identifies a relation through renames. */
    default String idOf(String relation) {
        return relation;
    }

    /** What the reading transaction has changed about the served tables. */
    default UncommittedTables uncommitted() {
        return UncommittedTables.NONE;
    }

    /** Those besides {@code public}. */
    default Set<String> schemas() {
        return Set.of();
    }

    /** The time zone that a session begins with. */
    default String timeZone() {
        return "UTC";
    }

    /** What queries can use besides tables. */
    default ReadDefinitions definitions() {
        return ReadDefinitions.NONE;
    }

    /**
     * Finds the columns of a view or source, which may take seconds.
     *
     * @param isRead false if only the catalog is going to show them
     */
    void describe(String name, boolean isRead);

    /** The relations that the plain views among these names read, at any depth. */
    default Set<String> inputsOf(List<String> names, boolean alsoOfMaterialized) {
        return Set.of();
    }

    boolean mayRead(String name, UserRights rights);

    /** Through which views a view or source reads which relations. */
    private static ViewReads readsOf(String name, RelationInputs inputs) {
        Map<String, Set<String>> direct = new HashMap<>();
        Stream.concat(Stream.of(name), inputs.of(List.of(name), false).stream())
                .filter(each -> !inputs.of(List.of(each), false).isEmpty())
                .forEach(view -> direct.put(view, inputs.direct(view)));
        return new ViewReads(Set.of(name), direct);
    }

    /** The rights with which a client reads what is behind a view or source; empty if it lacks the privilege on that or on a view behind it. */
    static Optional<UserRights> rightsBehind(String name, RelationInputs inputs, UserRights rights) {
        ViewReads reads = readsOf(name, inputs);
        return Optional.of(rights.through(reads))
                .filter(wider -> wider.has(name, Privilege.SELECT)
                        && reads.inputs().keySet().stream().allMatch(view -> wider.has(view, Privilege.SELECT)));
    }

    /** The rows of a view or source up to the present end of its input. Fails unless the client may read all of that input. */
    Scannable rows(String name, Reader reader);

    /** The same for a query that uses only some columns. The others may be NULL. */
    default Scannable rows(String name, List<String> used, Reader reader) {
        return rows(name, reader);
    }

    /** The result of a query, which each scan computes. */
    record Computed(TableDescriptor descriptor, Function<Reader, Scannable> rows) {}

    /** Plans a query in PostgreSQL's dialect as a plain view that a client creates, which may take seconds. */
    default Computed compute(String query, SearchPath path, ZoneId zone, UserRights rights) {
        throw new SqlFailure(SqlState.NOT_SUPPORTED, "this query needs the engine, and no project runs here");
    }

    /** The refusal of a view or source. */
    static SqlFailure denied(String name) {
        return new SqlFailure(
                SqlState.NOT_ALLOWED,
                "permission denied for " + name,
                "An operator can allow it with GRANT SELECT. Without that, it needs the right to read every table and topic behind it, and files and other systems are read only for operators.");
    }
}
