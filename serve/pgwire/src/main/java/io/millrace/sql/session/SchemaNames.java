package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.TableNames;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Resolves the names of a session's statements by its {@code search_path}. */
final class SchemaNames {
    private final Session session;
    private String setting = "";
    private SearchPath path = SearchPath.DEFAULT;

    SchemaNames(Session session) {
        this.session = session;
    }

    SearchPath path() {
        String now = session.settings().get(SearchPath.SETTING);
        if (!now.equals(setting)) {
            setting = now;
            path = SearchPath.parse(now);
        }
        return path;
    }

    Set<String> schemas() {
        return session.newestRelations().schemas();
    }

    /** The project's name for a table or view as it is written; empty if it is not one of the project. */
    Optional<String> resolve(List<String> written) {
        return path().resolve(
                        written,
                        schemas(),
                        name -> session.tables()
                                        .descriptors()
                                        .anyMatch(table -> table.name().equalsIgnoreCase(name))
                                || session.newestRelations().list().stream()
                                        .anyMatch(relation -> relation.name().equalsIgnoreCase(name)));
    }

    List<Token> inStatement(List<Token> statement) {
        return isPlain() || statement.isEmpty() ? statement : TableNames.resolve(statement, this::resolve);
    }

    private boolean isPlain() {
        return schemas().isEmpty() && path().equals(SearchPath.DEFAULT);
    }

    /** A statement that a client keeps. As in PostgreSQL, it is prepared again when the search path has changed. */
    Prepared following(Supplier<Prepared> prepare) {
        return new Following(prepare);
    }

    private final class Following implements Prepared {
        private final Supplier<Prepared> prepare;
        private SearchPath preparedFor = path();
        private Prepared prepared;

        Following(Supplier<Prepared> prepare) {
            this.prepare = prepare;
            this.prepared = prepare.get();
        }

        @Override
        public List<SqlType> parameterTypes() {
            return prepared.parameterTypes();
        }

        @Override
        public boolean givesRows() {
            return prepared.givesRows();
        }

        @Override
        public List<ResultColumn> columns() {
            return prepared.columns();
        }

        @Override
        public Rows run(List<@Nullable Object> arguments) {
            if (!preparedFor.equals(path())) {
                Prepared again = prepare.get();
                if (!again.columns().equals(columns())
                        || !again.parameterTypes().equals(parameterTypes())) {
                    throw new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            "cached plan must not change result type",
                            "Prepare the statement again.");
                }
                prepared = again;
                preparedFor = path();
            }
            return prepared.run(arguments);
        }
    }
}
