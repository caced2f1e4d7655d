package io.millrace.sql.table;

import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.table.HeldPoint;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds served tables by the names in statements. For one session. */
public final class SqlTables {
    private final ServedTables served;
    private final TableRights rights;
    private final Supplier<UncommittedTables> uncommitted;
    private final Map<String, SqlTable> known = new HashMap<>();

    public SqlTables(ServedTables served, TableRights rights, Supplier<UncommittedTables> uncommitted) {
        this.uncommitted = uncommitted;
        this.rights = rights;
        this.served = served;
    }

    /** Reads the name of a table; null if it is none. */
    @Nullable
    SqlTable read(Tokens tokens) {
        if (tokens.peek().text().equals("public") && tokens.peek(1).is(".")) {
            tokens.next();
            tokens.next();
        }
        if (!tokens.peek().isName()) {
            return null;
        }
        Token name = tokens.next();
        if (uncommitted.get().hidden().stream().anyMatch(name.text()::equalsIgnoreCase)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "cannot subscribe to \"" + name.text() + "\" in the transaction that has changed its definition",
                    "Commit that first.");
        }
        known.values().removeIf(table -> table.served().hasEnded());
        return served.find(name.text())
                .or(() -> named(List.of(name)).stream().findFirst())
                .map(table -> known.computeIfAbsent(table.descriptor().name(), first -> new SqlTable(table, rights)))
                .orElse(null);
    }

    List<String> staleness(ServedTable table) {
        return served.staleness(table);
    }

    SqlFailure unknown(Token name) {
        return unknown(name.text(), served.names(), name.offset());
    }

    public static SqlFailure unknown(String name, Collection<String> names, int offset) {
        return new SqlFailure(
                SqlState.UNKNOWN_TABLE,
                "there is no served table \"" + name + "\"",
                NearestName.hint(
                        name, names, "SHOW TABLES lists the served tables, and psql's \\d also views and sources."),
                offset);
    }

    /**
     * The moments of the tables that a statement names, once they are loaded.
     */
    public ReadPoint read(List<Token> statement, boolean includeAcknowledged) {
        return uncommitted
                .get()
                .over(
                        available(() -> served.read(loaded(statement), includeAcknowledged)),
                        name -> isNamed(name, statement));
    }

    /** The point of a transaction that begins with this statement. */
    public HeldPoint hold(List<Token> statement, boolean includeAcknowledged) {
        return available(() -> served.hold(loaded(statement), includeAcknowledged));
    }

    public ReadPoint read(HeldPoint point, List<Token> statement) {
        return uncommitted.get().over(available(() -> served.read(point, named(statement))), name -> true);
    }

    /** See {@link ServedTables#awaitShown}. */
    public boolean awaitShown(List<Token> statement) {
        return served.awaitShown(name -> isNamed(name, statement));
    }

    private List<ServedTable> loaded(List<Token> statement) {
        var unused = awaitShown(statement);
        boolean asksForEpoch = statement.stream().anyMatch(token -> token.is("millrace_epoch"));
        SqlTable.awaitLoaded(asksForEpoch ? served.all() : named(statement));
        // A table may have been replaced during the wait.
        return named(statement);
    }

    private static <T> T available(Supplier<T> read) {
        try {
            return read.get();
        } catch (MillraceException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, e.getMessage(), e.hint());
        }
    }

    /** All tables as they are now, once those that a statement names are loaded. It serves to describe the statement. */
    public Map<String, TableMoment> present(List<Token> statement) {
        SqlTable.awaitLoaded(named(statement));
        return uncommitted.get().over(served.moment(served.all()));
    }

    public Optional<TableMoment> present(String name) {
        UncommittedTables own = uncommitted.get();
        return own.hidden().contains(name)
                ? Optional.ofNullable(own.own().get(name)).map(UncommittedTables.Table::present)
                : served.find(name).map(ServedTable::moment);
    }

    /** See {@link ServedTables#revision}. */
    public long revision() {
        return served.revision();
    }

    /** The moments of a point, and the other tables as they are now: the catalog lists them too. */
    public Map<String, TableMoment> withOthers(ReadPoint point) {
        Map<String, TableMoment> all = served.moment(served.all());
        all.putAll(point.moments());
        return uncommitted.get().over(all);
    }

    private List<ServedTable> named(List<Token> statement) {
        List<ServedTable> tables = served.all();
        tables.removeIf(table -> !isNamed(table.descriptor().name(), statement));
        tables.removeIf(uncommitted.get()::hides);
        return tables;
    }

    public static boolean isNamed(String table, List<Token> statement) {
        for (Token token : statement) {
            if (token.text().equalsIgnoreCase(table) && token.isName()) {
                return true;
            }
        }
        return false;
    }

    public Stream<TableDescriptor> descriptors() {
        return uncommitted.get().descriptors(served);
    }
}
