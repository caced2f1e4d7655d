package io.millrace.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The SQL that a package must be able to plan or run, gathered from the examples, the benchmarks and the conformance tests. */
final class SqlCorpus {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path OWN = CHECKOUT.resolve("dev/distribution/src/test/corpus");
    private static final Path CONFORMANCE = CHECKOUT.resolve("dev/conformance/src/test/resources");
    private static final Path NEXMARK = CHECKOUT.resolve("dev/bench/src/main/resources/nexmark");

    /** @param expected text that the command prints */
    record Command(String name, List<String> arguments, List<String> expected) {}

    private final List<Command> commands = new ArrayList<>();
    private final Path scratch;

    private SqlCorpus(Path scratch) {
        this.scratch = scratch;
    }

    /**
     * @param home the unpacked package, whose examples are taken
     * @param scratch a folder for generated scripts and for results
     * @param closedPort stands in for the servers that examples name; planning needs none of them
     */
    static List<Command> commands(Path home, Path scratch, int closedPort) throws IOException {
        SqlCorpus corpus = new SqlCorpus(scratch);
        corpus.addExamples(home.resolve("examples"), closedPort);
        corpus.addNexmark();
        corpus.addConformanceCases();
        corpus.addRuns();
        return corpus.commands;
    }

    private void addExamples(Path examples, int closedPort) throws IOException {
        for (Path file : files(examples, ".*\\.sql")) {
            Path folder = file.getParent();
            if (folder.endsWith("tests")) {
                commands.add(new Command(
                        "examples/" + examples.relativize(file),
                        List.of("test", folder.getParent().toString(), "--filter", "tests/" + file.getFileName()),
                        List.of(" 0 failed")));
            } else if (!folder.endsWith("database") // PostgreSQL's SQL
                    && !folder.endsWith("fraud/python") // needs Python, and a trained model
                    && !file.endsWith("sources.sql") // these two have no query
                    && !file.endsWith("deliveries/customers.sql")) {
                explain(
                        "examples/" + examples.relativize(file),
                        List.of(file),
                        "DB_HOST=127.0.0.1",
                        "DB_PORT=" + closedPort,
                        "SEARCH=http://127.0.0.1:" + closedPort);
            }
        }
    }

    private void addNexmark() throws IOException {
        // Flink cannot plan q6, and q13 and q14 need classes of the benchmarks.
        for (Path query : files(NEXMARK, "q(?!(6|13|14)\\.)\\d+\\.sql")) {
            explain(
                    "nexmark/" + query.getFileName(),
                    List.of(NEXMARK.resolve("events-kafka.sql"), NEXMARK.resolve("views.sql"), query),
                    "SINK='connector' = 'blackhole'",
                    "KEY=",
                    "BOOTSTRAP_SERVERS=kafka.invalid:9092",
                    "TOPIC=events",
                    "OUTPUT=" + scratch.resolve("nexmark"));
        }
    }

    private void addConformanceCases() throws IOException {
        for (Path query : files(CONFORMANCE.resolve("tpch"), ".*\\.sql")) {
            explain("tpch/" + query.getFileName(), List.of(OWN.resolve("tpch-tables.sql"), query));
        }
        for (Path file : files(CONFORMANCE.resolve("database"), ".*\\.case")) {
            // Without comments and input rows; [[a::b]] is "a" in Flink's dialect.
            String query = Files.readString(file)
                    .replaceAll("(?m)^(#|\\w+ \\d+ [+-][IUD] ).*\n?", "")
                    .replaceAll("(?s)\\[\\[(.*?)::.*?]]", "$1");
            explain("database/" + file.getFileName(), List.of(OWN.resolve("database-tables.sql"), write(file, query)));
        }
        for (Path file : files(CONFORMANCE.resolve("oracle"), ".*\\.case")) {
            explain("oracle/" + file.getFileName(), List.of(write(file, oracleScript(Files.readString(file)))));
        }
    }

    /** The tables of a golden case as Kafka topics, and its query. */
    private static String oracleScript(String golden) {
        String[] sections = golden.split("(?m)^(query|result)$");
        StringBuilder script = new StringBuilder();
        for (String table : sections[0].split("(?m)^(?=table )")) {
            if (!table.startsWith("table ")) {
                continue;
            }
            String[] head = table.lines().findFirst().orElseThrow().split(" "); // table NAME MODE DELAY
            List<String> parts = table.lines()
                    .filter(line -> line.startsWith("column "))
                    .map(line -> line.substring("column ".length()))
                    .collect(Collectors.toCollection(ArrayList::new));
            if (head[2].equals("UPSERT")) {
                parts.add("PRIMARY KEY (" + parts.get(0).split(" ")[0] + ") NOT ENFORCED");
            }
            if (!head[3].equals("-1")) {
                String time = parts.get(1).split(" ")[0];
                parts.add("WATERMARK FOR " + time + " AS " + time + " - INTERVAL '" + head[3] + "' SECOND");
            }
            script.append("CREATE TABLE " + head[1] + " (" + String.join(", ", parts) + ") WITH ('connector' = 'kafka',"
                    + " 'topic' = 't', 'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset',"
                    + " 'properties.millrace.exact-changes' = 'true', 'format' = '"
                    + (head[2].equals("APPEND") ? "json" : "debezium-json") + "');\n");
        }
        return script + sections[1];
    }

    private void addRuns() throws IOException {
        for (Path file : files(OWN.resolve("run"), ".*\\.sql")) {
            List<String> expected = directives(file, "-- expect: ");
            commands.add(new Command(
                    "run/" + file.getFileName(),
                    List.of("run", file.toString(), "--dialect=flink", "-D", "OUTPUT=" + scratch.resolve("output")),
                    expected));
        }
    }

    private static List<String> directives(Path script, String prefix) throws IOException {
        return Files.readAllLines(script).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    private void explain(String name, List<Path> files, String... variables) {
        List<String> arguments = new ArrayList<>(List.of("explain"));
        files.forEach(file -> arguments.add(file.toString()));
        if (!name.startsWith("examples/")) {
            arguments.add("--dialect=flink");
        }
        Stream.of(variables).forEach(variable -> arguments.addAll(List.of("-D", variable)));
        commands.add(new Command(name, arguments, List.of("Sink(")));
    }

    private Path write(Path source, String sql) throws IOException {
        return Files.writeString(scratch.resolve(source.getFileName() + ".sql"), sql);
    }

    private static List<Path> files(Path folder, String namePattern) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            List<Path> found = all.filter(file -> file.getFileName().toString().matches(namePattern))
                    .sorted()
                    .toList();
            if (found.isEmpty()) {
                throw new IOException("no " + namePattern + " in " + folder);
            }
            return found;
        }
    }
}
