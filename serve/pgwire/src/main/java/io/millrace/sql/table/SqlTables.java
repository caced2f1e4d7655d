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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds served tables by the names that a statement may mean. For one session. */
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

    /** The table of a subscription. */
    SqlTable find(String name, int offset) {
        if (uncommitted.get().hidden().stream().anyMatch(name::equalsIgnoreCase)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "cannot subscribe to \"" + name + "\" in the transaction that has changed its definition",
                    "Commit that first.");
        }
        known.values().removeIf(table -> table.served().hasEnded());
        return served.find(name)
                .or(() -> named(List.of(name)).stream().findFirst())
                .map(table -> known.computeIfAbsent(table.descriptor().name(), first -> new SqlTable(table, rights)))
                .orElseThrow(() -> unknown(name, served.names(), offset));
    }

    List<String> staleness(ServedTable table) {
        return served.staleness(table);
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
    public ReadPoint read(List<String> statement, boolean includeAcknowledged) {
        return uncommitted
                .get()
                .over(
                        available(() -> served.read(loaded(statement), includeAcknowledged)),
                        name -> isNamed(name, statement));
    }

    /** The point of a transaction that begins with this statement. */
    public HeldPoint hold(List<String> statement, boolean includeAcknowledged) {
        return available(() -> served.hold(loaded(statement), includeAcknowledged));
    }

    public ReadPoint read(HeldPoint point, List<String> statement) {
        return uncommitted.get().over(available(() -> served.read(point, named(statement))), name -> true);
    }

    /** See {@link ServedTables#awaitShown}. */
    public boolean awaitShown(List<String> statement) {
        return served.awaitShown(name -> isNamed(name, statement));
    }

    private List<ServedTable> loaded(List<String> statement) {
        var unused = awaitShown(statement);
        boolean asksForEpoch = statement.contains("millrace_epoch");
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
    public Map<String, TableMoment> present(List<String> statement) {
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

    private List<ServedTable> named(List<String> statement) {
        List<ServedTable> tables = served.all();
        tables.removeIf(table -> !isNamed(table.descriptor().name(), statement));
        tables.removeIf(uncommitted.get()::hides);
        return tables;
    }

    public static boolean isNamed(String table, List<String> statement) {
        for (String name : statement) {
            if (name.equalsIgnoreCase(table)) {
                return true;
            }
        }
        return false;
    }

    public Stream<TableDescriptor> descriptors() {
        return uncommitted.get().descriptors(served);
    }
}
