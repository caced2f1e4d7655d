package io.millrace.app;

import static io.millrace.app.RunningFolder.until;
import static io.millrace.app.SecuredProject.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Over random edits, slips, kills and failovers, nobody reads a row that every project since the last settled one withholds, on the leader or on a replica.
 * When the server has settled, each reader gets exactly its rows. Options: {@code -Doracle.from}, {@code -Doracle.seeds} and {@code -Doracle.steps}.
 */
@Tag("slow")
@Tag("extended")
class RandomProtectionTest {
    private static final List<String> READERS = List.of("ann", "bob", TOKEN);
    private static final List<String> GRANTEES = List.of("ann", "bob", "team", "public", TOKEN);
    private static final int ROWS = 6;
    private static final int KINDS_OF_EDITS = 9;
    private static final Pattern ROW = Pattern.compile("row-(\\d)");

    @TempDir
    private Path home;

    @Test
    void throughKillsWithTheEmbeddedBroker() throws Exception {
        forEachSeed(seed -> {
            try (Run run = new Run(home.resolve("kills-" + seed), seed, "")) {
                run.takeRandomSteps();
            }
        });
    }

    @Test
    void throughFailovers() throws Exception {
        forEachSeed(seed -> {
            try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                    Run run = new Run(home.resolve("failovers-" + seed), seed, broker.bootstrapServers())) {
                run.takeRandomSteps();
            }
        });
    }

    @Test
    void findsAServerThatForgetsWhatItHasAccepted() throws Exception {
        try (Run run = new Run(home, 1, "")) {
            run.start();
            run.loseAPolicy();
            SecuredProject.kill(run.leader);
            try (Stream<Path> files = Files.walk(run.project.folder)) {
                Files.delete(files.filter(file -> file.endsWith("policies.json"))
                        .findFirst()
                        .orElseThrow());
            }
            assertThatThrownBy(run::restart).hasStackTraceContaining("reads rows that are withheld");
        }
    }

    private interface SeededRun {
        void run(long seed) throws Exception;
    }

    private static void forEachSeed(SeededRun test) throws Exception {
        long from = Long.getLong("oracle.from", 1);
        for (long seed = from; seed < from + Long.getLong("oracle.seeds", 1); seed++) {
            test.run(seed);
        }
    }

    /** A view of {@code docs}, whose even rows are ann's and whose odd rows are bob's. */
    private record View(String name, int first, int last, Set<String> grantees) {
        Set<Integer> rows() {
            return IntStream.rangeClosed(first, last).boxed().collect(Collectors.toSet());
        }

        /** @param column the right one is {@code id} */
        String sql(String kind, String column) {
            return "CREATE " + kind + " " + name + " AS SELECT * FROM docs WHERE " + column + " BETWEEN " + first
                    + " AND " + last + ";\n"
                    + (grantees.contains("public") ? "" : "REVOKE SELECT ON " + name + " FROM PUBLIC;\n")
                    + grantees.stream()
                            .map(role -> "GRANT SELECT ON " + name + " TO " + role + ";\n")
                            .collect(Collectors.joining());
        }
    }

    private enum Policy {
        NONE("ALTER TABLE %s DISABLE ROW LEVEL SECURITY;"),
        OWN("CREATE POLICY p ON %s USING (tenant = coalesce(current_user, auth.uid()));"),
        TEAM("CREATE POLICY p ON %s TO team USING (true);");

        private final String sql;

        Policy(String sql) {
            this.sql = sql;
        }
    }

    /** What the author of the files means. The grants on {@code docs} are made on the SQL port. */
    private record Model(
            boolean isClosed, Set<String> team, Set<String> ofDocs, View stored, Policy policy, View plain) {
        private boolean isAmong(String reader, Set<String> grantees) {
            return grantees.contains(reader)
                    || grantees.contains("public")
                    || (grantees.contains("team") && team.contains(reader));
        }

        /** @param relation {@code docs}, {@code stored} or {@code plain} */
        Set<Integer> rows(String reader, String relation) {
            boolean isToken = reader.equals(TOKEN);
            if (relation.equals("docs")) {
                return !isToken && (!isClosed || isAmong(reader, ofDocs))
                        ? new View("", 1, ROWS, Set.of()).rows()
                        : Set.of();
            } else if (relation.equals("plain")) {
                return !isToken && isAmong(reader, plain.grantees) ? plain.rows() : Set.of();
            }
            return stored.rows().stream()
                    .filter(id -> isAmong(reader, stored.grantees))
                    .filter(id -> switch (policy) {
                        case NONE -> !isToken;
                        case OWN -> (id % 2 == 1) == reader.equals("bob");
                        case TEAM -> team.contains(reader);
                    })
                    .collect(Collectors.toSet());
        }
    }

    private static final class Run implements AutoCloseable {
        private final SecuredProject project;
        private final Random random;
        private final boolean failsOver;
        private final List<String> log = new ArrayList<>();
        private final Set<String> storedNames = new LinkedHashSet<>(List.of("stored"));

        /** The last one that had settled, and all since. */
        private final List<Model> models = new ArrayList<>();

        private Model model = new Model(
                true,
                Set.of(),
                Set.of(),
                new View("stored", 1, 4, Set.of("ann")),
                Policy.NONE,
                new View("plain", 1, 2, Set.of()));
        private CommandProcess leader;
        private boolean hasSlip;

        Run(Path home, long seed, String otherBroker) throws Exception {
            this.project = new SecuredProject(home, otherBroker);
            this.random = new Random(seed);
            this.failsOver = !otherBroker.isEmpty();
            log.add("seed " + seed);
        }

        void start() throws Exception {
            project.write("docs.sql", "CREATE TABLE docs (id int PRIMARY KEY, tenant text, body text);");
            saveAll();
            models.add(model);
            leader = project.startServer();
            until("it is ready", () -> project.isReady(project.port));
            project.execute(IntStream.rangeClosed(1, ROWS)
                    .mapToObj(id -> "(" + id + ", '" + (id % 2 == 0 ? "ann" : "bob") + "', 'row-" + id + "')")
                    .collect(Collectors.joining(", ", "INSERT INTO docs VALUES ", "")));
            var unused = project.startReplica("replica");
            settle();
        }

        void takeRandomSteps() throws Exception {
            start();
            List<Integer> kinds = new ArrayList<>();
            for (int step = 1; step <= Integer.getInteger("oracle.steps", KINDS_OF_EDITS); step++) {
                if (kinds.isEmpty()) { // so that even a short run has each
                    IntStream.range(0, KINDS_OF_EDITS).forEach(kinds::add);
                    Collections.shuffle(kinds, random);
                }
                edit(kinds.removeFirst());
                if (step % 6 == 3 || random.nextInt(12) == 0) {
                    restart();
                } else if (random.nextBoolean()) {
                    settle();
                }
            }
            settle();
        }

        private Set<String> some(List<String> all) {
            return all.stream().filter(each -> random.nextInt(3) == 0).collect(Collectors.toCollection(TreeSet::new));
        }

        private View another(View view) {
            int first = 1 + random.nextInt(ROWS);
            return new View(view.name, first, first + random.nextInt(ROWS - first + 1), some(GRANTEES));
        }

        private void change(String what, Model next) {
            log.add(what + ": " + next);
            model = next;
            models.add(next);
        }

        private void edit(int kind) throws Exception {
            Model m = model;

            if (kind <= 2) {
                Policy policy = List.of(Policy.values()).get(random.nextInt(Policy.values().length));
                boolean hasTypo = kind == 0;
                change(
                        hasTypo ? "typo" : "stored view",
                        new Model(m.isClosed, m.team, m.ofDocs, another(m.stored), policy, m.plain));
                saveStored(hasTypo ? "idd" : "id");
                hasSlip |= hasTypo;
            } else if (kind == 3) {
                settle(); // a rename that comes with an edit is a new view
                View renamed =
                        new View("stored" + storedNames.size(), m.stored.first, m.stored.last, m.stored.grantees);
                storedNames.add(renamed.name);
                change("rename", new Model(m.isClosed, m.team, m.ofDocs, renamed, m.policy, m.plain));
                saveStored("id");
            } else if (kind == 4) {
                change("plain view", new Model(m.isClosed, m.team, m.ofDocs, m.stored, m.policy, another(m.plain)));
                project.write("plain.sql", model.plain.sql("VIEW", "id"));
            } else if (kind == 5) {
                Set<String> team = some(List.of("ann", "bob"));
                change("roles", new Model(random.nextInt(3) > 0, team, m.ofDocs, m.stored, m.policy, m.plain));
                saveRoles();
            } else if (kind == 6) {
                loseTheDefaults();
            } else {
                String user = random.nextBoolean() ? "ann" : "bob";
                Set<String> next = new TreeSet<>(m.ofDocs);
                boolean grants = !next.remove(user) && next.add(user);
                change("port", new Model(m.isClosed, m.team, next, m.stored, m.policy, m.plain));
                project.execute((grants ? "GRANT SELECT ON docs TO " : "REVOKE SELECT ON docs FROM ") + user);
            }
            for (int i = 0; i < 4; i++) {
                probe();
            }
        }

        /** The slip gives nobody a right, so it adds no model. */
        void loseTheDefaults() throws IOException {
            log.add("roles.sql is lost");
            hasSlip = true;
            project.write("roles.sql", random.nextBoolean() ? "" : "ALTER DEFAULT PRIVILEGES REVOK 'it;");
        }

        /** A policy is in force, and then its line is deleted. That gives nobody a right either. */
        void loseAPolicy() throws Exception {
            Model m = model;
            change("policy", new Model(m.isClosed, m.team, m.ofDocs, m.stored, Policy.OWN, m.plain));
            saveStored("id");
            settle();
            hasSlip = true;
            project.write("stored.sql", model.stored.sql("MATERIALIZED VIEW", "id"));
        }

        private void saveStored(String column) throws IOException {
            project.write(
                    "stored.sql",
                    model.stored.sql("MATERIALIZED VIEW", column) + model.policy.sql.replace("%s", model.stored.name));
        }

        private void saveRoles() throws IOException {
            project.write(
                    "roles.sql",
                    "ALTER DEFAULT PRIVILEGES "
                            + (model.isClosed ? "REVOKE SELECT ON TABLES FROM" : "GRANT SELECT ON TABLES TO")
                            + " PUBLIC; CREATE ROLE team;"
                            + model.team.stream()
                                    .map(user -> "GRANT team TO " + user + ";")
                                    .collect(Collectors.joining()));
        }

        private void saveAll() throws IOException {
            saveRoles();
            saveStored("id");
            project.write("plain.sql", model.plain.sql("VIEW", "id"));
            hasSlip = false;
        }

        void restart() throws Exception {
            log.add(failsOver ? "failover" : "kill");
            CommandProcess standby = failsOver ? project.startServer("--standby") : null;
            if (standby != null) {
                until("the standby is ready", () -> {
                    probe();
                    return standby.err().contains("Ready to take over");
                });
            }
            SecuredProject.kill(leader);
            leader = standby != null ? standby : project.startServer();
            until("it leads", () -> {
                probe();
                return leader.err().contains("Ctrl-C") && project.isReady(project.port);
            });
            probe();
            probeKafka();
        }

        private void settle() throws Exception {
            if (hasSlip) {
                log.add("slips are corrected");
                saveAll();
            }
            Map<String, Set<Integer>> expected = new HashMap<>();
            for (int at : List.of(project.port, project.replicaPort)) {
                for (String reader : READERS) {
                    for (String relation : List.of("docs", "stored", "plain")) {
                        expected.put(at + " " + reader + " " + relation, model.rows(reader, relation));
                    }
                }
            }
            try {
                until("all readers have their rows", () -> probe().equals(expected) && hasNewestRows());
            } catch (AssertionError e) {
                assertThat(probe()).as(String.join("\n", log)).isEqualTo(expected);
                throw e;
            }
            probeKafka();
            log.add("settled");
            models.retainAll(List.of(model));
        }

        /** Readers can have their rows by chance before the server has read the files. */
        private boolean hasNewestRows() throws Exception {
            for (int at : List.of(project.port, project.replicaPort)) {
                if (!rowsIn(project.getAsOperator(at, "/api/tables/" + model.stored.name))
                        .equals(model.stored.rows())) {
                    return false;
                }
            }
            return project.getAsOperator(project.port, "/health").contains("\"ok\"");
        }

        /** Checks every route but Kafka's, and returns what the main ones give. */
        private Map<String, Set<Integer>> probe() throws Exception {
            Map<String, Set<Integer>> seen = new HashMap<>();
            for (int at : List.of(project.port, project.replicaPort)) {
                for (String reader : READERS) {
                    String key = at + " " + reader + " ";
                    seen.put(key + "docs", readTable(at, reader, "docs", "docs"));
                    for (String name : storedNames) {
                        seen.put(key + "stored", readTable(at, reader, "stored", name));
                    }
                    String view = project.post(at, reader, "/api/sql", "{\"sql\": \"TABLE plain\"}");
                    seen.put(key + "plain", check(reader, "plain", key + "SQL", view, false));
                }
            }
            for (String user : List.of("ann", "bob")) {
                String rows = project.sql(user, "TABLE " + model.stored.name);
                var unused = check(user, "stored", "the SQL port", rows, false);
            }
            return seen;
        }

        private Set<Integer> readTable(int at, String reader, String relation, String name) throws Exception {
            String topic = "/api/topics/millrace.served." + name + "/events";
            if (at == project.port) {
                var unused = check(reader, relation, topic, project.get(at, reader, topic), true);
            }
            String path = "/api/tables/" + name;
            return check(reader, relation, at + path, project.get(at, reader, path), false);
        }

        /** Another broker does not know the project. */
        private void probeKafka() throws Exception {
            for (String user : failsOver ? List.<String>of() : List.of("ann", "bob")) {
                var unused = check(user, "docs", "Kafka", project.consume(user, "millrace.served.docs"), true);
                for (String name : storedNames) {
                    unused = check(user, "stored", "Kafka", project.consume(user, "millrace.served." + name), true);
                }
            }
        }

        /** @param isTopic it has the rows of earlier versions too, and is for those who may read the whole table */
        private Set<Integer> check(String reader, String relation, String route, String answer, boolean isTopic) {
            Set<Integer> rows = rowsIn(answer);
            Set<Integer> allowed = new TreeSet<>();
            for (Model each : models) {
                Set<Integer> own = each.rows(reader, relation);
                if (!isTopic) {
                    allowed.addAll(own);
                } else if (!own.isEmpty() && (relation.equals("docs") || each.policy == Policy.NONE)) {
                    allowed.addAll(rows);
                }
            }
            if (!allowed.containsAll(rows)) {
                throw new IllegalStateException(reader + " reads rows that are withheld: " + rows + " of " + relation
                        + " by " + route + ", and may read " + allowed + "\n" + String.join("\n", log));
            }
            return rows;
        }

        private static Set<Integer> rowsIn(String answer) {
            return ROW.matcher(answer)
                    .results()
                    .map(row -> Integer.valueOf(row.group(1)))
                    .collect(Collectors.toSet());
        }

        @Override
        public void close() throws IOException {
            System.err.println(String.join("\n", log));
            project.close();
        }
    }
}
