package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.table.Rows;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the statements about transactions and settings. */
final class Commands {
    private final Session session;
    private final Transaction transaction;
    private final Tokens tokens;

    private record Ending(Supplier<String> tag) implements Prepared {
        @Override
        public boolean endsFailure() {
            return true;
        }

        @Override
        public Rows run(List<@Nullable Object> arguments) {
            return Rows.done(tag.get());
        }
    }

    Commands(Session session, Tokens tokens) {
        this.session = session;
        this.transaction = session.transaction();
        this.tokens = tokens;
    }

    Prepared read() {
        return switch (tokens.take().value()) {
            case "begin", "start" -> begin();
            case "commit", "end" -> end(true);
            case "rollback", "abort" -> end(false);
            case "savepoint" -> withSavepoint("SAVEPOINT", transaction::save);
            case "release" -> withSavepoint("RELEASE", transaction::release);
            case "set" -> tokens.accept("constraints") ? setConstraints() : Prepared.doing("SET", set());
            case "reset" -> reset();
            case "show" -> show();
            case "unlisten" -> unlisten();
            default -> discard();
        };
    }

    private Prepared setConstraints() {
        List<String> names = new ArrayList<>();
        if (!tokens.accept("all")) {
            do {
                List<String> path = tokens.path();
                names.add(path.get(path.size() - 1));
            } while (tokens.accept(","));
        }
        boolean defers = tokens.accept("deferred");
        if (!defers) {
            tokens.expect("immediate");
        }
        return Prepared.doing("SET CONSTRAINTS", () -> {
            if (session.allowsEdits()) {
                session.writes("SET CONSTRAINTS").foreignKeys().setDeferred(names, defers);
            }
        });
    }

    /** There is no LISTEN, so there is never anything to end. */
    private Prepared unlisten() {
        if (!tokens.accept("*")) {
            tokens.label();
        }
        return Prepared.doing("UNLISTEN", () -> {});
    }

    /** A session has no temporary tables or cached plans. */
    private Prepared discard() {
        if (tokens.accept("sequences")) {
            return Prepared.doing("DISCARD SEQUENCES", session.functions()::forgetSequences);
        } else if (tokens.acceptAny("temp", "temporary", "plans")) {
            String what = tokens.peek(-1).text().toUpperCase(Locale.ROOT);
            return Prepared.doing("DISCARD " + what.replace("TEMPORARY", "TEMP"), () -> {});
        }
        tokens.expect("all");
        return Prepared.doing("DISCARD ALL", session::discard);
    }

    private Prepared begin() {
        tokens.acceptAny("transaction", "work");
        Runnable modes = modes(Settings.ISOLATION, true);
        return Prepared.doing("BEGIN", () -> {
            transaction.begin();
            modes.run();
        });
    }

    /** READ WRITE is accepted on any server, since drivers say it unasked; it is the write that fails. */
    private Runnable modes(String setting, boolean isLocal) {
        List<String> levels = new ArrayList<>();
        List<String> readOnly = new ArrayList<>();
        while (!tokens.isAtEnd()) {
            if (tokens.accept("isolation", "level")) {
                levels.add(Settings.ISOLATIONS.stream()
                        .filter(level -> tokens.accept(level.split(" ")))
                        .findFirst()
                        .orElseThrow(() -> tokens.unexpected("an isolation level")));
            } else if (tokens.accept("read", "only") || tokens.accept("read", "write")) {
                readOnly.add(tokens.peek(-1).is("only") ? "on" : "off");
            } else if (!tokens.acceptAny(",", "not", "deferrable")) {
                throw tokens.unexpected("a transaction mode");
            }
        }
        return () -> {
            levels.forEach(level -> transaction.set(setting, level, isLocal));
            if (!isLocal || transaction.isInBlock()) {
                readOnly.forEach(value ->
                        transaction.set(isLocal ? Settings.READ_ONLY : Settings.DEFAULT_READ_ONLY, value, isLocal));
            }
        };
    }

    private Prepared end(boolean commits) {
        tokens.acceptAny("transaction", "work");
        if (!commits && tokens.accept("to")) {
            Prepared back = withSavepoint("ROLLBACK", transaction::rollBackTo);
            return new Ending(() -> back.run(List.of()).tag(0));
        }
        boolean chains = !tokens.accept("and", "no", "chain") && tokens.accept("and", "chain");
        return new Ending(
                () -> (chains ? transaction.chain(commits) : transaction.end(commits)) ? "COMMIT" : "ROLLBACK");
    }

    private Prepared withSavepoint(String tag, Consumer<String> action) {
        tokens.accept("savepoint");
        String name = tokens.label();
        return Prepared.doing(tag, () -> action.accept(name));
    }

    private Runnable set() {
        if (tokens.accept("session", "characteristics", "as", "transaction")) {
            return modes(Settings.DEFAULT_ISOLATION, false);
        }
        boolean isLocal = tokens.accept("local");
        if (!tokens.peek(1).is("authorization")) {
            tokens.accept("session");
        }
        if (tokens.accept("transaction")) {
            return modes(Settings.ISOLATION, true);
        }
        String name = setting();
        tokens.acceptAny("=", "to");
        String value = tokens.acceptAny("default", "local")
                ? null
                : name.equals(SearchPath.SETTING)
                        ? schemaList()
                        : tokens.take().value()
                                + tokens.rest().stream()
                                        .map(token -> token.is(",") ? ", " : token.value())
                                        .collect(Collectors.joining());
        return () -> {
            if (name.equals(Settings.ROLE) && value != null && !value.equalsIgnoreCase(Settings.NO_ROLE)) {
                session.requireRole(value);
            }
            transaction.set(name, value, isLocal);
        };
    }

    /** Drivers also send a whole list as one string. */
    private String schemaList() {
        StringJoiner list = new StringJoiner(", ");
        do {
            Token schema = tokens.take();
            list.add(
                    schema.value().matches("[a-z_0-9]*|.*[,\"].*") ? schema.value() : Token.identifier(schema.value()));
        } while (tokens.accept(","));
        return list.toString();
    }

    private String setting() {
        if (tokens.accept("time", "zone") || tokens.accept("timezone")) {
            return "TimeZone";
        } else if (tokens.accept("transaction", "isolation", "level")) {
            return Settings.ISOLATION;
        } else if (tokens.accept("session", "authorization")) {
            return "session_authorization";
        } else if (tokens.accept("schema")) {
            return "search_path";
        }
        StringJoiner name = new StringJoiner(".").add(tokens.accept("names") ? "client_encoding" : tokens.label());
        while (tokens.accept(".")) {
            name.add(tokens.label());
        }
        return name.toString();
    }

    private Prepared reset() {
        if (tokens.accept("all")) {
            return Prepared.doing("RESET", () -> {
                String role = session.settings().get(Settings.ROLE); // as in PostgreSQL, it stays
                transaction.resetAll();
                transaction.set(Settings.ROLE, role, false);
            });
        }
        String name = setting();
        return Prepared.doing("RESET", () -> transaction.set(name, null, false));
    }

    private Prepared show() {
        if (tokens.accept("all")) {
            return shown(
                    () -> session.settings().all().entrySet().stream()
                            .map(entry -> List.of(entry.getKey(), entry.getValue())),
                    "name",
                    "setting");
        } else if (tokens.accept("tables")) {
            return shown(
                    () -> session.tables()
                            .descriptors()
                            .map(table -> List.of(
                                    table.name(),
                                    table.hasHiddenKey() ? "(hidden)" : String.join(", ", table.primaryKey()))),
                    "name",
                    "primary_key");
        }
        String name = setting();
        return shown(() -> Stream.of(List.of(session.settings().get(name))), name);
    }

    private static Prepared shown(Supplier<Stream<List<String>>> rows, String... names) {
        List<ResultColumn> columns = Stream.of(names)
                .map(name -> new ResultColumn(name, BaseType.TEXT.single()))
                .toList();
        return Prepared.giving(
                () -> columns,
                () -> new Rows.Listed(columns, rows.get().map(List::toArray).iterator(), "SHOW"));
    }
}
