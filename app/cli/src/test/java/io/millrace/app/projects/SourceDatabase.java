package io.millrace.app.projects;

import io.millrace.testkit.MariaDbServer;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A real database server, and what differs between the products. */
abstract class SourceDatabase implements AutoCloseable {
    final String name;
    final ColumnTypes types;

    private SourceDatabase(String name, ColumnTypes types) {
        this.name = name;
        this.types = types;
    }

    /** @param zone any number, which chooses the server's time zone, and is the seed of its other settings */
    static SourceDatabase start(String name, long zone) throws Exception {
        return switch (name) {
            case "postgres" ->
                new Postgres(
                        List.of("America/St_Johns", "Asia/Kathmandu", "UTC", "Pacific/Kiritimati")
                                .get(Math.floorMod(zone, 4)),
                        new SplittableRandom(zone));
            case "mariadb", "mysql" ->
                new Mysql(
                        name,
                        List.of("+05:45", "-08:00", "+13:00", "+00:00").get(Math.floorMod(zone, 4)),
                        new SplittableRandom(zone));
            default -> throw new IllegalArgumentException(name + " is none of postgres, mariadb and mysql");
        };
    }

    /** With autocommit. Its session reads and writes values as {@link ColumnTypes} expects. */
    abstract Connection connect() throws SQLException;

    abstract int port();

    abstract String cdcOptions();

    abstract String jdbcOptions();

    /** The declaration of a sink, given that of its source. */
    abstract String sinkDeclaration(String declaration);

    /** The zone of the pipelines. */
    abstract String localTimeZone();

    /** Ends the sessions of the stream's user, and refuses new ones until {@link #admitStream}. */
    abstract void lockOutStream() throws Exception;

    abstract void admitStream() throws Exception;

    abstract void crash() throws Exception;

    abstract void restart() throws Exception;

    /** Restarts it, and keeps a copy of its files. */
    abstract void takeSnapshot() throws Exception;

    abstract void restoreSnapshot() throws Exception;

    /** The query for the number of replication slots or binary log clients. */
    abstract String countReaders();

    /** The end of a {@code CREATE TABLE} that gives it the partitions {@code TABLE_p0} and {@code TABLE_p1}. */
    abstract String partitions(String table, String column);

    abstract String truncatePartition(String table);

    /** The end of a {@code CREATE TABLE}, from its closing parenthesis or key on, if the key is unique only at commits. */
    abstract String looseKey(String table, String primaryKey);

    /** Sets a column to NULL without any row in the log. */
    abstract String clearWithoutRows(String table, String column, ColumnType type);

    /** Replaces one table by another in one step. */
    abstract String swap(String table, String replacement, String retired);

    /** An expression for about so many characters or bytes that compress badly. */
    abstract String largeValue(ColumnType type, int size, long seed);

    /** Whether a {@code TRUNCATE} can be part of a transaction. */
    abstract boolean hasTransactionalDdl();

    @Override
    public abstract void close() throws IOException;

    final void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    final int readers() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery(countReaders())) {
            return count.next() ? count.getInt(1) : 0;
        }
    }

    private static Connection session(String url, String user, String password, String settings) throws SQLException {
        Connection connection = DriverManager.getConnection(url, user, password);
        try (Statement statement = connection.createStatement()) {
            statement.execute(settings);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    private static final class Postgres extends SourceDatabase {
        /** Each setting with values that are not its default. */
        private static final List<List<String>> SETTINGS = Stream.of(
                        "extra_float_digits|0|-5",
                        "bytea_output|escape",
                        "IntervalStyle|sql_standard|iso_8601|postgres_verbose",
                        "DateStyle|German|SQL, DMY|Postgres, MDY",
                        "standard_conforming_strings|off",
                        "quote_all_identifiers|on",
                        "default_transaction_isolation|repeatable read|read committed",
                        "client_min_messages|error|debug1")
                .map(setting -> List.of(setting.split("\\|")))
                .toList();

        private final PostgresServer server;

        Postgres(String zone, SplittableRandom random) throws Exception {
            super("postgres", ColumnTypes.ofPostgres());
            server = PostgresServer.start("wal_level=logical", "timezone=" + zone);
            execute("CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('glad', 'it''s, odd');"
                    + " CREATE TYPE pair AS (a int, b text); CREATE DOMAIN positive AS int CHECK (VALUE > 0);"
                    + " CREATE DOMAIN birthday AS date; CREATE USER stream SUPERUSER");
            for (List<String> setting : SETTINGS) {
                String scope =
                        List.of("SYSTEM", "DATABASE postgres", "ROLE stream").get(random.nextInt(3));
                execute("ALTER %s SET %s = '%s'"
                        .formatted(scope, setting.get(0), setting.get(random.nextInt(1, setting.size()))));
            }
            execute("SELECT pg_reload_conf()");
        }

        @Override
        void lockOutStream() throws SQLException {
            execute("ALTER ROLE stream NOLOGIN");
            execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'stream'");
        }

        @Override
        void admitStream() throws SQLException {
            execute("ALTER ROLE stream LOGIN");
        }

        @Override
        Connection connect() throws SQLException {
            return session(
                    server.jdbcUrl() + "?preferQueryMode=simple",
                    PostgresServer.USER,
                    "any",
                    "SET timezone = 'UTC'; SET extra_float_digits = 3; SET bytea_output = hex; SET IntervalStyle = postgres;"
                            + " SET standard_conforming_strings = on; SET quote_all_identifiers = off; SET default_transaction_isolation = 'read committed'");
        }

        @Override
        int port() {
            return server.port();
        }

        @Override
        String cdcOptions() {
            return "'connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '" + server.port()
                    + "', 'username' = 'stream', 'password' = 'unchecked', 'database-name' = 'postgres'";
        }

        @Override
        String jdbcOptions() {
            return "'connector' = 'jdbc', 'url' = '" + server.jdbcUrl()
                    + "', 'username' = 'postgres', 'password' = 'unchecked'";
        }

        @Override
        String sinkDeclaration(String declaration) {
            return declaration;
        }

        @Override
        String localTimeZone() {
            return "Europe/Berlin";
        }

        @Override
        void crash() throws Exception {
            server.restart();
        }

        @Override
        void restart() throws Exception {
            server.restartCleanly();
        }

        @Override
        void takeSnapshot() throws Exception {
            server.takeSnapshot();
        }

        @Override
        void restoreSnapshot() throws Exception {
            server.restoreSnapshot();
        }

        @Override
        String countReaders() {
            return "SELECT count(*) FROM pg_replication_slots";
        }

        @Override
        String partitions(String table, String column) {
            String partition =
                    "; CREATE TABLE %1$s_p%2$d PARTITION OF %1$s FOR VALUES WITH (MODULUS 2, REMAINDER %2$d)";
            return " PARTITION BY HASH (" + column + ")" + partition.formatted(table, 0)
                    + partition.formatted(table, 1);
        }

        @Override
        String truncatePartition(String table) {
            return "TRUNCATE " + table + "_p0";
        }

        @Override
        String looseKey(String table, String primaryKey) {
            return primaryKey + " DEFERRABLE INITIALLY DEFERRED); ALTER TABLE " + table + " REPLICA IDENTITY FULL";
        }

        @Override
        String clearWithoutRows(String table, String column, ColumnType type) {
            return "ALTER TABLE " + table + " ALTER " + column + " TYPE " + type.sql() + " USING NULL";
        }

        @Override
        String swap(String table, String replacement, String retired) {
            return "BEGIN; ALTER TABLE " + table + " RENAME TO " + retired + "; ALTER TABLE " + replacement
                    + " RENAME TO " + table + "; COMMIT";
        }

        @Override
        String largeValue(ColumnType type, int size, long seed) {
            return "(SELECT string_agg(md5((i + " + seed + ")::text), '') FROM generate_series(1, " + size / 32
                    + ") i)::" + type.sql();
        }

        @Override
        boolean hasTransactionalDdl() {
            return true;
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    private static final class Mysql extends SourceDatabase {
        private static final int UNKNOWN_SESSION = 1094;

        private final MariaDbServer server;
        private final String zone;

        Mysql(String name, String zone, SplittableRandom random) throws Exception {
            super(name, ColumnTypes.ofMysql(name.equals("mariadb")));
            this.zone = zone;
            String timeZone = "--default-time-zone=" + zone;
            String mode = "--sql-mode=STRICT_TRANS_TABLES,PAD_CHAR_TO_FULL_LENGTH"
                    + (random.nextBoolean() ? ",NO_BACKSLASH_ESCAPES" : "");
            server = name.equals("mariadb")
                    ? MariaDbServer.start(timeZone, mode, "--log-bin=log", "--binlog-format=ROW", "--server-id=1")
                    : MariaDbServer.startMySql(timeZone, mode, "--sync-binlog=0");
            server.execute("CREATE USER stream IDENTIFIED BY 'test'; GRANT ALL ON *.* TO stream");
        }

        @Override
        void lockOutStream() throws Exception {
            server.execute("ALTER USER stream ACCOUNT LOCK");
            for (String id : server.execute("SELECT id FROM information_schema.processlist WHERE user = 'stream'")
                    .lines()
                    .toList()) {
                try {
                    execute("KILL " + id);
                } catch (SQLException e) {
                    if (e.getErrorCode() != UNKNOWN_SESSION) {
                        throw e;
                    }
                }
            }
        }

        @Override
        void admitStream() throws Exception {
            server.execute("ALTER USER stream ACCOUNT UNLOCK");
        }

        @Override
        Connection connect() throws SQLException {
            return session(
                    server.jdbcUrl() + "?allowMultiQueries=true&allowPublicKeyRetrieval=true",
                    MariaDbServer.USER,
                    MariaDbServer.PASSWORD,
                    "SET sql_mode = 'ALLOW_INVALID_DATES,NO_BACKSLASH_ESCAPES', time_zone = @@global.time_zone");
        }

        @Override
        int port() {
            return server.port();
        }

        @Override
        String cdcOptions() {
            return "'connector' = 'mysql-cdc', 'hostname' = '127.0.0.1', 'port' = '" + server.port()
                    + "', 'username' = 'stream', 'password' = 'test', 'database-name' = 'test'";
        }

        @Override
        String jdbcOptions() {
            return "'connector' = 'jdbc', 'url' = '" + server.jdbcUrl().replace("mariadb", name)
                    + "', 'username' = 'test', 'password' = 'test'";
        }

        /** The sink takes no instants here, so the pipeline casts them to times in the server's zone. */
        @Override
        String sinkDeclaration(String declaration) {
            return declaration.replace("TIMESTAMP_LTZ", "TIMESTAMP");
        }

        @Override
        String localTimeZone() {
            return "GMT" + zone;
        }

        @Override
        void crash() throws Exception {
            server.restart();
        }

        @Override
        void restart() throws Exception {
            server.restartCleanly();
        }

        @Override
        void takeSnapshot() throws Exception {
            server.takeSnapshot();
        }

        @Override
        void restoreSnapshot() throws Exception {
            server.restoreSnapshot();
        }

        @Override
        String countReaders() {
            return "SELECT count(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'";
        }

        @Override
        String partitions(String table, String column) {
            return " PARTITION BY KEY (" + column + ") (PARTITION " + table + "_p0, PARTITION " + table + "_p1)";
        }

        @Override
        String truncatePartition(String table) {
            return "ALTER TABLE " + table + " TRUNCATE PARTITION " + table + "_p0";
        }

        @Override
        String looseKey(String table, String primaryKey) {
            return ")";
        }

        @Override
        String clearWithoutRows(String table, String column, ColumnType type) {
            return "SET binlog_format = STATEMENT; UPDATE " + table + " SET " + column
                    + " = NULL; SET binlog_format = ROW";
        }

        @Override
        String swap(String table, String replacement, String retired) {
            return "RENAME TABLE " + table + " TO " + retired + ", " + replacement + " TO " + table;
        }

        @Override
        String largeValue(ColumnType type, int size, long seed) {
            return "REPEAT(SHA2(" + seed + ", 256), " + size / 64 + ")";
        }

        @Override
        boolean hasTransactionalDdl() {
            return false;
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }
}
