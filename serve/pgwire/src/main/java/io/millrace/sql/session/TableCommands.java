package io.millrace.sql.session;

import io.millrace.base.privileges.Privilege;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Reads {@code TRUNCATE}, {@code LOCK}, {@code REFRESH}, {@code VACUUM} and {@code ANALYZE}. */
final class TableCommands {
    static final Set<String> VERBS = Set.of("truncate", "lock", "vacuum", "analyze");
    private static final List<String> SHARED_MODES =
            List.of("access share", "row share", "row exclusive", "share update exclusive");
    private static final List<String> EXCLUSIVE_MODES =
            List.of("share row exclusive", "share", "exclusive", "access exclusive");

    private final Session session;
    private final Writes writes;
    private final Tokens in;

    TableCommands(Session session, Writes writes, List<Token> statement) {
        this.session = session;
        this.writes = writes;
        this.in = new Tokens(statement);
    }

    Prepared read() {
        Token verb = in.take();
        if (verb.is("vacuum") || verb.is("analyze")) {
            return Prepared.doing(
                    verb.text().toUpperCase(Locale.ROOT),
                    () -> {}); // tables compact themselves, and have no statistics
        }
        in.accept("table");
        List<String> tables = new ArrayList<>();
        do {
            in.accept("only");
            tables.add(session.names().relation(in.path()));
        } while (in.accept(","));
        Prepared command = verb.is("lock") ? lock(tables) : truncate(tables);
        in.expectEnd();
        return command;
    }

    /** Reads from the name on. The view is always maintained, so this only waits until it includes what has been committed. */
    Prepared refresh() {
        in.accept("concurrently");
        List<String> path = in.path();
        in.accept("with", "data");
        in.expectEnd();
        return Prepared.doing("REFRESH MATERIALIZED VIEW", () -> {
            String name = session.names().relation(path);
            if (session.tables().read(List.of(name), true).moments().isEmpty()) {
                throw SqlTables.unknown(name, List.of(), -1);
            }
        });
    }

    private Prepared lock(List<String> tables) {
        boolean hasMode = in.accept("in");
        boolean isShared = hasMode && takeMode(SHARED_MODES);
        if (hasMode && !isShared && !takeMode(EXCLUSIVE_MODES)) {
            throw in.unexpected("a lock mode");
        }
        boolean waits = !in.accept("nowait");
        return Prepared.doing("LOCK TABLE", () -> {
            session.transaction().requireBlock("LOCK TABLE");
            for (String table : isShared ? List.<String>of() : tables) {
                writes.lockTable("LOCK TABLE", table, waits);
            }
        });
    }

    private boolean takeMode(List<String> modes) {
        return modes.stream().anyMatch(mode -> in.accept((mode + " mode").split(" ")));
    }

    private Prepared truncate(List<String> named) {
        boolean restarts = !in.accept("continue", "identity") && in.accept("restart", "identity");
        boolean cascades = !in.accept("restrict") && in.accept("cascade");
        return Prepared.doing("TRUNCATE TABLE", () -> {
            List<String> tables = new ArrayList<>();
            named.forEach(name -> tables.add(writes.table("TRUNCATE", name, Privilege.TRUNCATE)
                    .descriptor()
                    .name()));
            for (int i = 0; i < tables.size(); i++) {
                String table = writes.table("TRUNCATE", tables.get(i), Privilege.TRUNCATE)
                        .descriptor()
                        .name();
                writes.lockTable("TRUNCATE", table, true);
                PreparedWrite.truncate(session, writes, table);
                if (restarts) {
                    writes.pending().beginDdl().restartSequences(table);
                }
                for (String other : writes.referencing(table)) {
                    if (!tables.contains(other) && !cascades) {
                        throw new SqlFailure(
                                SqlState.NOT_SUPPORTED,
                                "cannot truncate \"" + table + "\", because a foreign key of \"" + other
                                        + "\" refers to it",
                                "Truncate both tables in one statement, or add CASCADE.");
                    } else if (!tables.contains(other)) {
                        tables.add(other);
                        session.warn("TRUNCATE cascades to table " + other + ".");
                    }
                }
            }
        });
    }
}
