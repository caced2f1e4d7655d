package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A running project that gets transfers all the time, and what its tables have to show wherever their pipelines run. */
final class MovingProject implements AutoCloseable {
    private static final int PIPELINES = 9;
    private static final int PAYERS = 7;
    private static final int PAYEES = 11;

    /** Every so many transfers have no cents, and cannot be copied. */
    private static final int FAILING = 50;

    private static final String CHECKPOINTS = "SET 'execution.checkpointing.interval' = '300 ms';\n";
    private static final String KAFKA =
            "'connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json'";

    private static final String BOOKS =
            "SELECT (SELECT SUM(cents) FROM debits), (SELECT SUM(cents) FROM credits), (SELECT cents FROM turnover), (SELECT cents FROM gap)";

    /** The step after which the leader has all that it needs of a command. */
    static final String REQUESTED = "deploy requested";

    private final Path folder;
    private final Callable<RunningFolder> servers;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> traffic;

    private RunningFolder up;
    private Connection sql;
    private boolean isDown;
    private int sent;
    private long fee = 1;
    private long bonus;
    private int filterEdits;
    private boolean hasExpired;
    private int addedViews;
    private int renames;

    /** @param options for {@code millrace up} */
    MovingProject(Path folder, String... options) throws Exception {
        this(folder, () -> new RunningFolder(folder, PIPELINES, options));
    }

    /** One for {@link #killServer}. */
    static MovingProject inChildJvm(Path folder, String... options) throws Exception {
        return new MovingProject(folder, () -> RunningFolder.inChildJvm(folder, PIPELINES, options));
    }

    private MovingProject(Path folder, Callable<RunningFolder> servers) throws Exception {
        this.folder = folder;
        this.servers = servers;
        CommandRun.file(folder, "sources.sql", """
                CREATE TABLE transfers (id INT, payer INT, payee INT, cents BIGINT) WITH (KAFKA, 'topic' = 'transfers');
                CREATE TABLE copies (id INT, part BIGINT) WITH (KAFKA, 'topic' = 'copies');
                CREATE TABLE fees (payer INT PRIMARY KEY, fee BIGINT);""".replace("KAFKA", KAFKA));
        writeBooks();
        CommandRun.file(folder, "copy.sql", CHECKPOINTS + "INSERT INTO copies SELECT id, 100 / cents FROM transfers;");
        CommandRun.file(folder, "audit.sql", CHECKPOINTS + """
                CREATE MATERIALIZED VIEW gap AS SELECT SUM(cents) AS cents FROM (SELECT cents FROM debits UNION ALL SELECT -cents FROM credits);
                CREATE MATERIALIZED VIEW copied AS SELECT COUNT(*) AS n, COUNT(DISTINCT id) AS ids FROM copies;""");
        startServer();
        execute("INSERT INTO fees VALUES (1, 1)");
        send(500);
        traffic = clock.scheduleWithFixedDelay(() -> send(3), 0, 100, TimeUnit.MILLISECONDS);
    }

    synchronized void startServer() throws Exception {
        up = servers.call();
        sql = DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable");
        isDown = false;
    }

    /** Right after some transfers. No more arrive until it is started again. */
    synchronized void killServer() throws SQLException {
        sql.close();
        send(PAYERS);
        up.close();
        isDown = true;
    }

    private void writeBooks() throws Exception {
        CommandRun.file(
                folder,
                "books.sql",
                CHECKPOINTS
                        + """
                CREATE MATERIALIZED VIEW debits AS SELECT payer, SUM(cents) AS cents, COUNT(DISTINCT payee) AS payees FROM transfers GROUP BY payer;
                CREATE MATERIALIZED VIEW credits AS SELECT payee, SUM(cents) AS cents FROM transfers GROUP BY payee;
                CREATE MATERIALIZED VIEW turnover AS SELECT SUM(cents) + %d AS cents FROM debits;
                CREATE MATERIALIZED VIEW charged AS SELECT d.payer, d.cents * f.fee AS cents FROM debits d JOIN fees f ON f.payer = d.payer;
                CREATE MATERIALIZED VIEW picked AS SELECT payee, SUM(cents) AS cents FROM transfers WHERE cents > %d AND payee <> %d GROUP BY payee;
                CREATE MATERIALIZED VIEW %s AS SELECT COUNT(*) AS n, SUM(cents) AS cents FROM picked;
                """.formatted(bonus, floor(), leftOutPayee(), pickedTotal())
                        + IntStream.rangeClosed(1, addedViews)
                                .mapToObj(view ->
                                        "CREATE MATERIALIZED VIEW both_%d AS SELECT SUM(cents) * %1$d AS cents FROM (SELECT cents FROM debits UNION ALL SELECT cents FROM picked);%n"
                                                .formatted(view))
                                .collect(Collectors.joining()));
    }

    private String pickedTotal() {
        return "picked_total" + (renames == 0 ? "" : renames);
    }

    private long floor() {
        return 20L * filterEdits;
    }

    private int leftOutPayee() {
        return filterEdits % PAYEES;
    }

    synchronized int sent() {
        return sent;
    }

    RunningFolder server() {
        return up;
    }

    private static long centsOf(int id) {
        return id % FAILING == 0 ? 0 : id;
    }

    private synchronized void send(int count) {
        if (isDown) {
            return;
        }
        try {
            up.post(
                    "/api/topics/transfers",
                    IntStream.rangeClosed(sent + 1, sent + count)
                            .mapToObj(id ->
                                    Map.of("id", id, "payer", id % PAYERS, "payee", id % PAYEES, "cents", centsOf(id)))
                            .toList());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        sent += count;
    }

    /** Runs {@code millrace deploy} for files, or for the project if the list is empty, and returns what it has said. */
    String deploy(List<String> files, String... options) {
        CommandRun run = tryDeploy(files, options);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    CommandRun tryDeploy(List<String> files, String... options) {
        return CommandRun.of(arguments(files, options));
    }

    /** Options with which {@code millrace deploy} does the work itself, since the leader lacks one of its variables. */
    static String[] withoutLeader(String... options) {
        return Stream.concat(Stream.of(options), Stream.of("--set", "unused=1")).toArray(String[]::new);
    }

    /** Kills a {@code millrace deploy} when it has made its request, or at a later step of one that does the work itself. */
    void killDeploy(Path output, String step, List<String> files, String... options) throws Exception {
        String[] line = arguments(files, step.equals(REQUESTED) ? options : withoutLeader(options));
        try (CommandProcess deploy = KilledAtStep.start(output, step, 1, line)) {
            assertThat(deploy.await(RunningFolder.LIMIT)).as(deploy.err()).isEqualTo(137);
        }
    }

    /** The command line of {@link #deploy}. */
    String[] arguments(List<String> files, String... options) {
        Stream<Path> paths =
                files.isEmpty() ? Stream.of(folder) : files.stream().map(file -> folder.resolve(file + ".sql"));
        return Stream.of(Stream.of("deploy"), paths.map(Path::toString), Stream.of(options))
                .flatMap(words -> words)
                .toArray(String[]::new);
    }

    /** An edit that needs no earlier events. If books.sql is deployed, it has to be deployed again. */
    void editTurnover() throws Exception {
        bonus += 1_000;
        writeBooks();
    }

    /** An edit for which the state of a view in books.sql has to come to the server. */
    void renameView() throws Exception {
        renames++;
        writeBooks();
    }

    /** Whether {@link #editFilter} can be applied. */
    boolean hasAllTransfers() {
        return !hasExpired;
    }

    /** An edit that needs all events again. It removes a row of a view that another one reads, adds one, and changes the rest. */
    void editFilter() throws Exception {
        filterEdits++;
        writeBooks();
    }

    /** Adds a view over two others to books.sql. */
    void addView() throws Exception {
        addedViews++;
        writeBooks();
    }

    /** Waits until the server has finished the edit of a command that was killed. */
    void awaitDeployed() throws Exception {
        RunningFolder.until("no edit is being deployed", () -> {
            if (Files.exists(folder.resolve(".millrace/deploy-request.json"))) {
                return false;
            }
            try (Stream<Path> files = Files.list(folder.resolve(".millrace/deployed"))) {
                return files.noneMatch(file -> file.toString().endsWith(".follows"))
                        && !Files.exists(folder.resolve(".millrace/deploy.json"));
            }
        });
    }

    void raiseFee() throws SQLException {
        execute("UPDATE fees SET fee = " + ++fee);
    }

    synchronized void expireTransfers() throws Exception {
        assertRight();
        up.expire("transfers");
        hasExpired = true;
    }

    /**
     * While transfers arrive, each statement sees the books at one point. They must not be split between two places.
     *
     * <p>Reads are refused until a pipeline that has just resumed has published its first point. So the
     * reads count from the first one that is not refused.
     */
    void assertAtOnePoint(int reads) throws Exception {
        RunningFolder.until("the books are read", () -> {
            try {
                assertBalanced(query(BOOKS));
                return true;
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("55000");
                return false;
            }
        });
        for (int read = 1; read < reads; read++) {
            TimeUnit.MILLISECONDS.sleep(30);
            assertBalanced(query(BOOKS));
        }
    }

    private void assertBalanced(Result books) {
        long debits = books.row().get(0);
        assertThat(books.row()).as("%s", books).containsExactly(debits, debits, debits + bonus, 0L);
    }

    /** Holds the traffic up until all tables equal their queries. */
    synchronized void assertRight() throws Exception {
        assertThat(traffic).isNotDone();
        send(3); // or a job that was killed a moment ago could have all rows already
        long cents =
                IntStream.rangeClosed(1, sent).mapToLong(MovingProject::centsOf).sum();
        int copied = sent - sent / FAILING;
        up.awaitRows("debits", sums(PAYERS, " " + PAYEES));
        up.awaitRows("credits", sums(PAYEES, ""));
        up.awaitRows("turnover", String.valueOf(cents + bonus));
        up.awaitRows("charged", "1 " + sumOf(PAYERS, 1) * fee);
        up.awaitRows("gap", "0");
        Map<Integer, Long> picked = IntStream.rangeClosed(1, sent)
                .filter(id -> centsOf(id) > floor() && id % PAYEES != leftOutPayee())
                .boxed()
                .collect(Collectors.groupingBy(id -> id % PAYEES, Collectors.summingLong(MovingProject::centsOf)));
        long pickedCents = picked.values().stream().mapToLong(Long::longValue).sum();
        up.awaitRows(
                "picked",
                picked.entrySet().stream()
                        .map(row -> row.getKey() + " " + row.getValue())
                        .toArray(String[]::new));
        up.awaitRows(pickedTotal(), picked.size() + " " + pickedCents);
        for (int view = 1; view <= addedViews; view++) {
            up.awaitRows("both_" + view, String.valueOf((cents + pickedCents) * view));
        }
        up.awaitRows("copied", copied + " " + copied);
    }

    /** The same for two views, which {@link #editTurnover} does not change. */
    synchronized void assertDebits() throws Exception {
        send(3);
        up.awaitRows("debits", sums(PAYERS, " " + PAYEES));
        up.awaitRows("charged", "1 " + sumOf(PAYERS, 1) * fee);
    }

    private String[] sums(int accounts, String suffix) {
        return IntStream.range(0, accounts)
                .mapToObj(account -> account + " " + sumOf(accounts, account) + suffix)
                .toArray(String[]::new);
    }

    private long sumOf(int accounts, int account) {
        return IntStream.rangeClosed(1, sent)
                .filter(id -> id % accounts == account)
                .mapToLong(MovingProject::centsOf)
                .sum();
    }

    /** One read, right after a transfer and a change of the fee, includes both. */
    synchronized void assertReadsItsWrites() throws Exception {
        send(PAYERS);
        raiseFee();
        execute("SET millrace.read_your_writes = on");
        assertThat(query("SELECT cents FROM charged").row()).containsExactly(sumOf(PAYERS, 1) * fee);
        execute("SET millrace.read_your_writes = off");
    }

    private void execute(String text) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute(text);
        }
    }

    /** The only row of a statement, and its first warning. */
    private record Result(List<Long> row, @Nullable SQLWarning warning) {}

    private Result query(String text) throws SQLException {
        try (Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery(text)) {
            assertThat(row.next()).isTrue();
            List<Long> values = new ArrayList<>();
            for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                values.add(row.getLong(column));
            }
            return new Result(values, statement.getWarnings());
        }
    }

    @Override
    public void close() throws SQLException {
        clock.shutdownNow();
        try {
            sql.close();
        } finally {
            up.close();
        }
    }
}
