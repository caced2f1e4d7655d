package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.LinkedHashSet;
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
    private @Nullable Scanned last;

    /** The steps that prepare and run a statement each ask for its names. */
    private record Scanned(List<Token> statement, SearchPath path, List<String> names) {}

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

    /** The same, with the written name for a relation that does not exist. */
    String relation(List<String> written) {
        boolean isPlain = written.size() == 1 && path().equals(SearchPath.DEFAULT);
        return isPlain ? written.get(0) : resolve(written).orElse(String.join(".", written));
    }

    /** All that could name a relation in a statement. It tells which tables to wait for before the statement is bound. */
    List<String> in(List<Token> statement) {
        if (last == null || !last.path().equals(path()) || !last.statement().equals(statement)) {
            last = new Scanned(statement, path(), scan(statement));
        }
        return last.names();
    }

    private List<String> scan(List<Token> statement) {
        Set<String> names = new LinkedHashSet<>();
        for (Tokens tokens = new Tokens(statement); !tokens.isAtEnd(); ) {
            List<String> schemas =
                    tokens.peek(-1).is(".") ? List.of(tokens.peek(-2).value()) : path().schemas();
            Token token = tokens.take();
            if (token.isLabel()) {
                schemas.forEach(schema -> names.add(
                        token.value().contains(".") ? token.value() : SearchPath.qualified(schema, token.value())));
            }
        }
        return List.copyOf(names);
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
