package io.millrace.app.projects;

import io.millrace.app.projects.DatabaseTable.Row;
import io.millrace.testkit.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tables of one seed in one database, the application that writes them, and every state that it has committed. Each transaction
 * also increments the seed's row in a table of counters, which tells a reader which state it has to see. One thread uses it at a time.
 */
final class DatabaseSeed implements AutoCloseable {
    /** Transactions mostly choose among so many rows, so that they meet. */
    private static final int HOT_ROWS = 2 * ColumnTypes.EDGES;

    /** Where the rows begin that only a replacement of the table has. */
    private static final int SWAPPED_ROWS = 50;

    /** Where the rows begin that make a copy take a while. */
    private static final int BULK = 100;

    private static final int BULK_ROWS = 2_500;
    private static final int MEGABYTE_ROW = 1_200_000;

    /** For long runs: one followed table instead of two, and a second pipeline for half of the seeds. */
    private static final boolean IS_SMALL = Boolean.getBoolean("oracle.small");

    /** A long run has many seeds side by side, so each writes less often, and fewer have many or very large rows. */
    private static final int THINNING = IS_SMALL ? 5 : 1;

    final long seed;

    /** The tables that are followed from start to end. */
    final List<DatabaseTable> followed = new ArrayList<>();

    /** The tables that a second pipeline follows for a while: one that joins the stream, or one that has got a column. */
    final List<DatabaseTable> joining = new ArrayList<>();

    final List<Commit> commits = new ArrayList<>();

    private final SourceDatabase database;
    private final String counters;
    private final List<DatabaseTable> tables = new ArrayList<>();
    private final List<String> ddl = new ArrayList<>();
    private final List<Range> touched = new ArrayList<>();
    private int restoredCommit = -1;
    private Random random;
    private int phase;
    private Connection connection;
    private Statement statement;

    /**
     * @param counter several states have the same if DDL came between them
     * @param unlogged the table whose rows changed without a trace in the log, which Millrace has to notice and copy again
     */
    record Commit(
            int counter,
            Map<DatabaseTable, Map<Integer, Row>> rows,
            @Nullable DatabaseTable unlogged) {}

    private record Range(DatabaseTable table, int first, int last) {}

    DatabaseSeed(long seed, SourceDatabase database, String counters) throws SQLException {
        this.seed = seed;
        this.database = database;
        this.counters = counters;
        nextPhase();
        // Four consecutive tables have all types between them.
        List<ColumnType> types = new ArrayList<>(database.types.ordinary());
        int count = IS_SMALL ? 1 : 2;
        Collections.shuffle(types, random(seed * count / 4, -1));
        for (int i = 0; i < count; i++) {
            int quarter = (int) (seed * count % 4) + i;
            followed.add(table(types.subList(types.size() * quarter / 4, types.size() * (quarter + 1) / 4)));
        }
        if (IS_SMALL ? seed % 4 == 2 : seed % 2 == 0 || random.nextInt(4) == 0) {
            Collections.shuffle(types, random);
            joining.add(table(types.subList(0, 4)));
        }
        connect();
    }

    private static Random random(long seed, int phase) {
        return new Random(new SplittableRandom(seed * 100 + phase).nextLong());
    }

    /** How many transactions a phase has depends on timing; this keeps that from changing later phases. */
    private void nextPhase() {
        random = random(seed, phase++);
    }

    private DatabaseTable table(List<ColumnType> types) {
        String name = database.name + "_s" + seed + "_" + (char) ('a' + tables.size());
        tables.add(new DatabaseTable(name, database, types, random));
        return tables.get(tables.size() - 1);
    }

    private void connect() throws SQLException {
        connection = database.connect();
        statement = connection.createStatement();
        statement.setEscapeProcessing(false);
    }

    void create() throws SQLException {
        for (DatabaseTable table : tables) {
            alter(table.create(table.name));
            if (table == tables.get(0) || random.nextInt(8) > 0) {
                execute(table.insertEdges(table.name, 0));
            }
        }
        for (DatabaseTable table : followed) {
            execute(table.createSink());
        }
        if (hasBulk()) {
            execute(DatabaseTable.pick(tables, random).insertKeys(BULK, BULK_ROWS));
        } else if (hasMegabyteRow()) {
            execute(tables.get(0).enlarge(0, MEGABYTE_ROW));
        }
        execute("INSERT INTO " + counters + " VALUES (" + seed + ", 0)");
        recordAll(null);
    }

    /** Commits transactions until it is told to stop, ever more slowly, and outlasts restarts of the database. */
    void write(CountDownLatch stop) throws Exception {
        nextPhase();
        for (int count = 0; stop.getCount() > 0; count++) {
            int pauseMillis = random.nextInt(100 + 40 * THINNING * THINNING * count);
            boolean pausesInside = random.nextBoolean();
            try {
                begin();
                boolean unused = stop.await(pausesInside ? pauseMillis : 0, TimeUnit.MILLISECONDS);
                end();
                unused = stop.await(pausesInside ? 0 : pauseMillis, TimeUnit.MILLISECONDS);
            } catch (SQLException e) {
                if (!isPassing(e)) {
                    throw e;
                }
                reconnect();
            }
        }
        if (!connection.isValid(0)) {
            reconnect();
        }
    }

    /** A lost connection, a shutdown or a deadlock. Millrace must not make a write fail in any other way. */
    private boolean isPassing(SQLException failure) throws SQLException {
        return String.valueOf(failure.getSQLState()).matches("(08|40|57|70).*") || !connection.isValid(0);
    }

    /** The index of the first commit after the database was restored; -1 if it was not. */
    int restoredCommit() {
        return restoredCommit;
    }

    /** The database has gone back to a snapshot. The counter jumps, so that it tells the new states from the lost ones. */
    void continueAfterRestore() throws Exception {
        int next = last().counter() + 1;
        reconnect();
        commits.remove(commits.size() - 1);
        execute("UPDATE " + counters + " SET n = " + next + " WHERE seed = " + seed);
        restoredCommit = commits.size();
        recordAll(null);
    }

    void reconnect() throws Exception {
        Await.until(database.name + " is back", Server.LIMIT, () -> {
            try {
                connection.close();
                connect();
                recordAll(null); // the last commit may have happened or not
                return true;
            } catch (SQLException e) {
                return false;
            }
        });
    }

    /** Commits a few transactions at once; the first time, one of them has every edge value. */
    void burst(boolean hasEdges) throws SQLException {
        nextPhase();
        if (hasEdges) {
            execute("BEGIN");
            for (DatabaseTable table : tables) {
                change(table, ColumnTypes.EDGES, HOT_ROWS - 1, table.delete(ColumnTypes.EDGES, HOT_ROWS - 1));
                execute(table.insertEdges(table.name, ColumnTypes.EDGES));
            }
            // Together, these versions exceed one table's share of the memory for a step.
            for (int version = 0; hasMegabyteRow() && version < 6; version++) {
                execute(tables.get(0).enlarge(ColumnTypes.EDGES, MEGABYTE_ROW + 64 * version));
            }
            commit();
            return;
        }
        for (int i = 0; i < 5; i++) {
            begin();
            end();
        }
        execute("BEGIN");
        commit();
    }

    private void begin() throws SQLException {
        touched.clear();
        execute("BEGIN");
        changeSome();
    }

    private void end() throws SQLException {
        if (random.nextInt(5) == 0) {
            execute("SAVEPOINT s");
            changeSome();
            execute(random.nextInt(3) > 0 ? "ROLLBACK TO SAVEPOINT s" : "RELEASE SAVEPOINT s");
        }
        changeSome();
        if (random.nextInt(10) == 0) {
            execute("ROLLBACK");
        } else {
            commit();
        }
    }

    private void changeSome() throws SQLException {
        for (int i = random.nextInt(3); i >= 0; i--) {
            DatabaseTable table = DatabaseTable.pick(tables, random);
            int n = number();
            int other = number();
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> change(table, n, n, table.replace(n, random));
                case 3 -> change(table, n, n, table.delete(n, n));
                case 4, 5 -> {
                    change(table, other, other, table.delete(other, other));
                    change(table, n, n, table.changeKey(n, other));
                }
                case 6 -> change(table, n, n + 12, table.update(n, n + 12, random));
                default -> change(table, n, n, table.update(n, n, random));
            }
        }
    }

    private boolean hasBulk() {
        return seed % (4L * THINNING) == 0;
    }

    private boolean hasMegabyteRow() {
        return seed % (8L * THINNING) == 1;
    }

    private int number() {
        return hasBulk() && random.nextInt(3) == 0 ? BULK + random.nextInt(BULK_ROWS) : random.nextInt(HOT_ROWS);
    }

    private void change(DatabaseTable table, int first, int last, String sql) throws SQLException {
        touched.add(new Range(table, first, last));
        execute(sql);
    }

    private void commit() throws SQLException {
        execute("UPDATE " + counters + " SET n = n + 1 WHERE seed = " + seed);
        Map<DatabaseTable, Map<Integer, Row>> rows = new HashMap<>(last().rows());
        for (Range range : touched) {
            DatabaseTable table = range.table();
            Map<Integer, Row> changed = new HashMap<>(rows.get(table));
            changed.keySet().removeIf(n -> n >= range.first() && n <= range.last());
            changed.putAll(table.read(statement, table.name, table.declaredColumns(), range.first(), range.last()));
            rows.put(table, changed);
        }
        touched.clear();
        execute("COMMIT");
        commits.add(new Commit(last().counter() + 1, rows, null));
    }

    /** Adds a column, which the second pipeline declares, and may drop one that nobody does. */
    void changeColumns() throws SQLException {
        nextPhase();
        String drop = random.nextBoolean() ? DatabaseTable.pick(tables, random).dropUndeclaredColumn() : null;
        if (drop != null) {
            alter(drop);
        }
        if (IS_SMALL ? seed % 4 == 3 : joining.isEmpty() || random.nextInt(4) == 0) {
            DatabaseTable table = DatabaseTable.pick(followed, random);
            alter(table.addColumn(random));
            joining.add(table);
            recordAll(null);
        }
    }

    /** May truncate a table or a partition, swap a table, or rewrite its values. */
    void replaceRows() throws SQLException {
        nextPhase();
        DatabaseTable table = DatabaseTable.pick(followed, random);
        if (seed % 3 == 0 && database.hasTransactionalDdl()) {
            begin();
            execute("SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED"); // TRUNCATE refuses pending checks
            change(table, 0, Integer.MAX_VALUE, "TRUNCATE " + table.name);
            ddl.add("TRUNCATE " + table.name);
            changeSome();
            commit();
        } else if (seed % 3 == 0) {
            alter("TRUNCATE " + table.name);
            recordAll(null);
        } else if (seed % 6 == 1) {
            execute(table.create(table.name + "_new"));
            execute(table.insertEdges(table.name + "_new", SWAPPED_ROWS));
            alter(database.swap(table.name, table.name + "_new", table.name + "_old"));
            recordAll(table);
        } else if (table.isPartitioned) {
            alter(database.truncatePartition(table.name));
            recordAll(table);
        } else {
            alter(table.migrate());
            recordAll(table);
        }
    }

    private void recordAll(@Nullable DatabaseTable unlogged) throws SQLException {
        Map<DatabaseTable, Map<Integer, Row>> rows = new HashMap<>();
        for (DatabaseTable table : tables) {
            rows.put(table, table.read(statement, table.name, table.declaredColumns(), 0, Integer.MAX_VALUE));
        }
        try (ResultSet counter = statement.executeQuery("SELECT n FROM " + counters + " WHERE seed = " + seed)) {
            commits.add(new Commit(counter.next() ? counter.getInt(1) : -1, rows, unlogged));
        }
    }

    Commit last() {
        return commits.get(commits.size() - 1);
    }

    /** How the table that the JDBC sink writes differs from the one that it follows, both as they are now. */
    List<String> sinkDifferences(DatabaseTable table, List<String> columns) throws SQLException {
        return table.differences(
                table.read(statement, table.name, columns, 0, Integer.MAX_VALUE),
                table.read(statement, table.name + "_sink", columns, 0, Integer.MAX_VALUE)
                        .values(),
                columns);
    }

    void drop() throws SQLException {
        for (DatabaseTable table : tables) {
            execute("DROP TABLE IF EXISTS %1$s, %1$s_old, %1$s_sink".formatted(table.name));
        }
    }

    private void alter(String sql) throws SQLException {
        ddl.add(sql);
        execute(sql);
    }

    private void execute(String sql) throws SQLException {
        try {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new SQLException(
                    e.getMessage() + "\nin: " + sql.substring(0, Math.min(sql.length(), 2_000)), e.getSQLState(), e);
        }
    }

    @Override
    public String toString() {
        return ddl.stream().collect(Collectors.joining(";\n  ", "  ", ";"));
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
