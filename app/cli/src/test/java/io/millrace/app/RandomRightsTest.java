package io.millrace.app;

import static io.millrace.app.SecuredProject.DENIED;
import static io.millrace.app.SecuredProject.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports a database of {@link RandomRights}, and compares what each role reads over SQL, HTTP and Kafka with what its own session in PostgreSQL
 * reads. After an import, a role gets exactly those rows, unless the import has said why it gets none. After a migration without an import, it
 * gets those rows or none. It never reads the copy of a table, and a topic only with {@code HISTORY}. Options: {@code -Doracle.from}, {@code -Doracle.seeds}, {@code -Doracle.steps}, {@code -Doracle.launcher}, and {@code -Doracle.seconds} for how long a fault may last.
 */
@Tag("slow")
@Tag("programs")
class RandomRightsTest {
    private static final String NO_ROWS = "[]";
    private static final String HISTORIAN = "cy";
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("oracle.seconds", Await.LIMIT.toSeconds()));
    private static final List<String> READERS =
            Stream.concat(RandomRights.LOGINS.stream(), Stream.of(TOKEN)).toList();

    @TempDir
    private Path home;

    /** How many reads have ended in each way. */
    private final Map<String, Integer> outcomes = new TreeMap<>();

    @Test
    void eachRoleReadsWhatTheDatabaseGivesIt() throws Exception {
        long from = Long.getLong("oracle.from", 1);
        for (long seed = from; seed < from + Long.getLong("oracle.seeds", 1); seed++) {
            try (PostgresServer database = PostgresServer.start("wal_level=logical", "timezone=America/Los_Angeles");
                    SecuredProject project = new SecuredProject(home.resolve("seed-" + seed), "")) {
                new Run(seed, database, project).compareThroughMigrations();
            }
        }
        System.out.println(outcomes);
        assertThat(outcomes).containsKeys("the same rows", "refused by both", "the same rows over Kafka");
    }

    private final class Run {
        private final RandomRights generator;
        private final PostgresServer database;
        private final SecuredProject project;
        private final List<String> log = new ArrayList<>();

        /** By reader and view; {@link SecuredProject#DENIED} if its query fails. */
        private final Map<List<String>, String> expected = new HashMap<>();

        private String report = "";
        private boolean grantsHistory;

        Run(long seed, PostgresServer database, SecuredProject project) {
            this.generator = new RandomRights(seed);
            this.database = database;
            this.project = project;
            log.add("-- seed " + seed);
        }

        void compareThroughMigrations() throws Exception {
            execute(generator.create());
            Files.delete(project.folder.resolve("millrace.yaml"));
            String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
            runImport("init", project.folder.toString(), "--from", url, "--views");
            project.addReader(HISTORIAN);
            var unused = project.startServer();
            Await.until("it is ready", () -> project.isReady(project.port));
            awaitAgreement(true);
            project.write(
                    "history.sql", "GRANT HISTORY ON ALL TABLES IN SCHEMA public, shop, hr TO " + HISTORIAN + ";");
            grantsHistory = true;
            awaitAgreement(true);
            for (int step = 0; step < Integer.getInteger("oracle.steps", 1); step++) {
                execute(generator.migrate(5));
                awaitAgreement(false);
                runImport("import", project.folder.toString(), "--views");
                awaitAgreement(true);
            }
        }

        private void runImport(String... arguments) throws Exception {
            report = project.run(arguments);
            log.add("/* " + report + " */");
        }

        private void execute(List<String> statements) throws Exception {
            for (String statement : statements) {
                log.add(statement + ";");
                database.execute(statement); // each in a new session, which has the database's settings
            }
            for (String reader : READERS) {
                for (String view : generator.views()) {
                    expected.put(List.of(reader, view), inDatabase(reader, view));
                }
            }
        }

        /** With its own client, since the driver would bring its time zone. */
        private String inDatabase(String reader, String view) throws Exception {
            Process psql = new ProcessBuilder(
                            database.program("psql").toString(),
                            "-XAtq",
                            "postgresql://" + reader + "@127.0.0.1:" + database.port() + "/postgres",
                            "--command=SELECT id FROM (SELECT * FROM " + view + " OFFSET 0) whole")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            List<String> ids;
            try (BufferedReader out = psql.inputReader()) {
                ids = out.lines().sorted().toList();
            }
            psql.getOutputStream().close();
            int exitCode = psql.waitFor();
            assertThat(exitCode).as("psql has logged in").isLessThan(2);
            return exitCode == 0 ? ids.toString() : DENIED;
        }

        /** @param isImported whether the project has the database's present state */
        private void awaitAgreement(boolean isImported) throws Exception {
            Set<String> faults = new TreeSet<>();
            Map<String, Integer> counts = new HashMap<>();
            try {
                Await.until("each role reads what it may", LIMIT, () -> {
                    faults.clear();
                    counts.clear();
                    compare(isImported, faults, counts);
                    if (faults.isEmpty()) { // these take longer
                        compareCopies(faults);
                        compareTopics(faults, counts);
                    }
                    return faults.isEmpty();
                });
            } finally {
                if (!faults.isEmpty()) {
                    compareTopics(faults, counts);
                }
                assertThat(faults).as("%s", String.join("\n", log)).isEmpty();
            }
            counts.forEach((outcome, count) -> outcomes.merge(outcome, count, Integer::sum));
        }

        private void compare(boolean isImported, Set<String> faults, Map<String, Integer> counts) throws Exception {
            for (String view : importedViews()) {
                String same = hasPolicies(view) ? "the same rows under policies" : "the same rows";
                for (String reader : READERS) {
                    String wanted = expected.get(List.of(reader, view));
                    Map<String, String> answers = new TreeMap<>(Map.of("HTTP", overHttp(reader, view)));
                    if (!reader.equals(TOKEN)) {
                        answers.put("SQL", overSql(reader, view));
                    }
                    boolean mayBeRefused = !isImported || wanted.equals(NO_ROWS) || isExplained(reader, view);
                    answers.forEach((route, answer) -> {
                        if (answer.equals(wanted)) {
                            counts.merge(answer.equals(DENIED) ? "refused by both" : same, 1, Integer::sum);
                        } else if (answer.equals(DENIED) && mayBeRefused) {
                            counts.merge(
                                    isImported ? "closed by an import" : "closed until an import", 1, Integer::sum);
                        } else {
                            faults.add("%s gets %s of %s over %s, and %s in PostgreSQL\n"
                                    .formatted(reader, answer, view, route, wanted));
                        }
                    });
                }
            }
        }

        /** Copies have all rows of their tables, whatever the database's policies say. */
        private void compareCopies(Set<String> faults) throws Exception {
            for (String table : RandomRights.TABLES) {
                for (String reader : READERS) {
                    String copy = "rls_" + table;
                    String ofCopy = Files.exists(project.folder.resolve("views/" + copy + ".sql"))
                            ? overHttp(reader, copy)
                            : DENIED;
                    String ofTable = reader.equals(TOKEN) ? DENIED : overSql(reader, table);
                    if (!ofCopy.equals(DENIED) || !ofTable.equals(DENIED)) {
                        faults.add("%s gets %s of %s over HTTP, and %s of %s over SQL\n"
                                .formatted(reader, ofCopy, copy, ofTable, table));
                    }
                }
            }
        }

        /** A topic has all rows that a view has ever had. So its reader needs the whole view, which {@link #compare} checks. */
        private void compareTopics(Set<String> faults, Map<String, Integer> counts) throws Exception {
            for (String view : importedViews()) {
                for (String login : List.of("bob", HISTORIAN)) {
                    String wanted = expected.get(List.of(login, view));
                    String values = project.consume(login, "millrace.served." + nameOf(view));
                    boolean mayRead = grantsHistory
                            && login.equals(HISTORIAN)
                            && !hasPolicies(view)
                            && !overSql(login, view).equals(DENIED);
                    List<String> ids =
                            ID.matcher(values).results().map(id -> id.group(1)).toList();
                    boolean hasAllRows = NUMBER.matcher(wanted).results().allMatch(id -> ids.contains(id.group()));
                    boolean isRefused = values.equals(DENIED);
                    // A topic without events is never fetched, so nothing is refused.
                    if (mayRead ? isRefused || !hasAllRows : !isRefused && !values.isEmpty()) {
                        faults.add("%s gets %s of %s over Kafka, and %s in PostgreSQL\n"
                                .formatted(login, isRefused ? DENIED : ids, view, wanted));
                    } else if (mayRead) {
                        counts.merge("the same rows over Kafka", 1, Integer::sum);
                    }
                }
            }
        }

        private String overSql(String login, String relation) {
            return project.sql(login, "SELECT id FROM " + relation).replace("42501", DENIED);
        }

        private List<String> importedViews() {
            return generator.views().stream()
                    .filter(view -> Files.exists(project.folder.resolve(fileOf(view))))
                    .toList();
        }

        private String overHttp(String reader, String view) throws Exception {
            String answer = project.get(project.port, reader, "/api/tables/" + nameOf(view));
            if (answer.startsWith(DENIED)) {
                return DENIED;
            }
            JsonNode rows = Json.mapper().readTree(answer).path("rows");
            return rows.isArray()
                    ? rows.valueStream()
                            .map(row -> row.path("id").asText())
                            .sorted()
                            .toList()
                            .toString()
                    : answer;
        }

        private boolean hasPolicies(String view) throws IOException {
            return project.read(fileOf(view)).contains("CREATE POLICY");
        }

        /** A token reads only views that have a policy. */
        private boolean isExplained(String reader, String view) throws Exception {
            return project.read(fileOf(view)).contains("Only operators can read this view")
                    || (reader.equals(TOKEN) && !hasPolicies(view))
                    || report.lines()
                            .anyMatch(line -> line.startsWith(fileOf(view)) && line.contains("The file is kept"))
                    || report.lines()
                            .filter(line -> line.startsWith("  Role " + reader + " "))
                            .anyMatch(line -> List.of(line.replaceFirst(".* not granted ", "")
                                            .split(", "))
                                    .contains(nameOf(view)));
        }
    }

    private static String nameOf(String view) {
        return view.replaceFirst("^public\\.", "");
    }

    private static String fileOf(String view) {
        return "views/" + nameOf(view) + ".sql";
    }
}
