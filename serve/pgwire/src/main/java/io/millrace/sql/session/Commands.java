package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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
        return switch (tokens.next().text()) {
            case "begin", "start" -> begin();
            case "commit", "end" -> end(true);
            case "rollback", "abort" -> end(false);
            case "savepoint" -> withSavepoint("SAVEPOINT", transaction::save);
            case "release" -> withSavepoint("RELEASE", transaction::release);
            case "set" -> tokens.take("constraints") ? setConstraints() : Prepared.doing("SET", set());
            case "reset" -> reset();
            case "show" -> show();
            case "unlisten" -> unlisten();
            default -> discard();
        };
    }

    private Prepared setConstraints() {
        List<String> names = new ArrayList<>();
        if (!tokens.take("all")) {
            do {
                List<String> path = tokens.path();
                names.add(path.get(path.size() - 1));
            } while (tokens.take(","));
        }
        boolean defers = tokens.take("deferred");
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
        if (!tokens.take("*")) {
            tokens.name();
        }
        return Prepared.doing("UNLISTEN", () -> {});
    }

    /** A session has no temporary tables or cached plans. */
    private Prepared discard() {
        if (tokens.take("sequences")) {
            return Prepared.doing("DISCARD SEQUENCES", session.functions()::forgetSequences);
        } else if (tokens.takeAny("temp", "temporary", "plans")) {
            String what = tokens.peek(-1).text().toUpperCase(Locale.ROOT);
            return Prepared.doing("DISCARD " + what.replace("TEMPORARY", "TEMP"), () -> {});
        }
        tokens.expect("all");
        return Prepared.doing("DISCARD ALL", session::discard);
    }

    private Prepared begin() {
        tokens.takeAny("transaction", "work");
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
            if (tokens.take("isolation", "level")) {
                levels.add(Settings.ISOLATIONS.stream()
                        .filter(level -> tokens.take(level.split(" ")))
                        .findFirst()
                        .orElseThrow(tokens::unexpected));
            } else if (tokens.take("read", "only") || tokens.take("read", "write")) {
                readOnly.add(tokens.peek(-1).is("only") ? "on" : "off");
            } else if (!tokens.takeAny(",", "not", "deferrable")) {
                throw tokens.unexpected();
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
        tokens.takeAny("transaction", "work");
        if (!commits && tokens.take("to")) {
            Prepared back = withSavepoint("ROLLBACK", transaction::rollBackTo);
            return new Ending(() -> back.run(List.of()).tag(0));
        }
        boolean chains = !tokens.take("and", "no", "chain") && tokens.take("and", "chain");
        return new Ending(
                () -> (chains ? transaction.chain(commits) : transaction.end(commits)) ? "COMMIT" : "ROLLBACK");
    }

    private Prepared withSavepoint(String tag, Consumer<String> action) {
        tokens.take("savepoint");
        String name = tokens.name();
        return Prepared.doing(tag, () -> action.accept(name));
    }

    private Runnable set() {
        if (tokens.take("session", "characteristics", "as", "transaction")) {
            return modes(Settings.DEFAULT_ISOLATION, false);
        }
        boolean isLocal = tokens.take("local");
        if (!tokens.peek(1).is("authorization")) {
            tokens.take("session");
        }
        if (tokens.take("transaction")) {
            return modes(Settings.ISOLATION, true);
        }
        String name = setting();
        tokens.takeAny("=", "to");
        String value = tokens.takeAny("default", "local")
                ? null
                : name.equals(SearchPath.SETTING)
                        ? schemaList()
                        : tokens.next().text()
                                + tokens.until(Set.of()).stream()
                                        .map(token -> token.is(",") ? ", " : token.text())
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
            Token schema = tokens.next();
            list.add(schema.text().matches("[a-z_0-9]*|.*[,\"].*") ? schema.text() : Token.name(schema.text()));
        } while (tokens.take(","));
        return list.toString();
    }

    private String setting() {
        if (tokens.take("time", "zone") || tokens.take("timezone")) {
            return "TimeZone";
        } else if (tokens.take("transaction", "isolation", "level")) {
            return Settings.ISOLATION;
        } else if (tokens.take("session", "authorization")) {
            return "session_authorization";
        } else if (tokens.take("schema")) {
            return "search_path";
        }
        StringJoiner name = new StringJoiner(".").add(tokens.take("names") ? "client_encoding" : tokens.name());
        while (tokens.take(".")) {
            name.add(tokens.name());
        }
        return name.toString();
    }

    private Prepared reset() {
        if (tokens.take("all")) {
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
        if (tokens.take("all")) {
            return shown(
                    () -> session.settings().all().entrySet().stream()
                            .map(entry -> List.of(entry.getKey(), entry.getValue())),
                    "name",
                    "setting");
        } else if (tokens.take("tables")) {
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
