package io.millrace.app.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.app.Main;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A reader's terminal in the working directory. It runs {@code millrace} in this JVM and other programs in bash, and refuses
 * anything that could connect to more than its own server.
 */
final class Session {
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("manual.seconds", Await.LIMIT.toSeconds()));
    static final Duration START_LIMIT = Duration.ofMinutes(3);

    private static final List<String> SERVER_OPTIONS =
            List.of("--port=0", "--sql-port=0", "--broker-port=0", "--registry-port=0", "--workers=1", "--allow-ddl");
    private static final Set<String> PROGRAMS = Set.of("cat", "cp", "curl", "mkdir", "printf", "psql", "rm", "sed");
    private static final Set<String> WITHOUT_SERVER = Set.of("init", "check", "test", "config");
    private static final Set<String> WITH_SERVER = Set.of(
            "sql", "explain", "send", "read", "topics", "status", "logs", "plan", "apply", "backup", "restore",
            "secure");
    private static final Pattern FOREIGN =
            Pattern.compile("\\w+://|localhost|127\\.0\\.0\\.1|--(broker|registry|url)\\b"
                    + "|connector'? = '(?!(kafka|upsert-kafka|served|filesystem|faker)')"
                    + "|bootstrap\\.servers'? = '(?!\\$\\{BROKER}')|CREATE (CATALOG|MODEL)");

    /** The first tier of the tests has only a JDK, which can stand in for the tutorial's one use of curl. */
    private static final boolean IS_WITHOUT_CURL = Boolean.getBoolean("manual.withoutCurl");

    private static final Pattern GET = Pattern.compile("curl -s '([^']+)'");

    static final String API = "http://localhost:8080";
    private static final String REGISTRY = "http://localhost:8081";
    static final String SQL = "postgresql://127.0.0.1:5432/millrace";
    static final String PSQL = "psql " + SQL;

    /** Where a thread's output goes: the server's threads inherit its log, and a command's threads the command's result. */
    private static final InheritableThreadLocal<OutputStream> OUTPUT = new InheritableThreadLocal<>();

    /** The scheduler's threads serve all commands, but each of its jobs keeps the context class loader of the thread that added it. */
    private static final class OutputLoader extends ClassLoader {
        private final OutputStream output;

        OutputLoader(OutputStream output) {
            super(Session.class.getClassLoader());
            this.output = output;
        }
    }

    private final PrintStream log = System.err;
    private volatile OutputStream lastCommand = System.err;
    private volatile FolderClaim.@Nullable Place place;
    private @Nullable Thread server;

    record Result(int exitCode, String output) {
        /** The manual leaves out the note of {@code millrace sql} on its dialect, and says so. */
        Result {
            output = output.replaceAll("(?m)^Dialect: .*\n", "");
        }

        /** The output, if the exit code is 0. */
        String requireSuccess() {
            if (exitCode != 0) {
                throw new AssertionError("exited with " + exitCode + " and printed\n" + output);
            }
            return output;
        }
    }

    /** Takes over standard output and standard error. */
    Session() {
        OUTPUT.set(log);
        PrintStream routed = new PrintStream(
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        write(new byte[] {(byte) b}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        output().write(bytes, offset, length);
                    }
                },
                true,
                UTF_8);
        System.setOut(routed);
        System.setErr(routed);
        pinDefaultBroker();
    }

    private OutputStream output() {
        Thread thread = Thread.currentThread();
        if (thread.getContextClassLoader() instanceof OutputLoader loader) {
            return loader.output;
        }
        // A command with jars in lib/ has set its own loader.
        return thread.getName().startsWith("millrace-epochs")
                ? lastCommand
                : Objects.requireNonNullElse(OUTPUT.get(), log);
    }

    boolean hasServer() {
        return place != null;
    }

    FolderClaim.Place place() {
        return Objects.requireNonNull(place, "The tutorial has not started the server");
    }

    static void requireLocal(String example) {
        FOREIGN.matcher(example).results().findFirst().ifPresent(found -> {
            throw new AssertionError("Mark the example with 'Needs', because it has " + found.group());
        });
    }

    Result run(ShellCommand command) throws Exception {
        String text = command.text();
        List<String> arguments = command.millraceArguments().orElse(null);
        if (arguments == null) {
            String rest = text.replace(API, "").replace(REGISTRY, "").replace(SQL, "");
            requireLocal(rest);
            boolean isClient = text.matches("(?s).*\\b(curl|psql)\\b.*");
            if (!PROGRAMS.containsAll(command.programs()) || (isClient && rest.equals(text))) {
                throw new AssertionError("Mark the example with 'Needs', or allow its programs: " + text);
            }
            Matcher get = GET.matcher(isClient ? withActualAddresses(text) : text);
            if (IS_WITHOUT_CURL && get.matches()) {
                try (InputStream body = URI.create(get.group(1)).toURL().openStream()) {
                    return new Result(0, new String(body.readAllBytes(), UTF_8));
                }
            }
            return bash(isClient ? withActualAddresses(text) : text);
        }
        requireLocal(text);
        if (arguments.equals(List.of("up"))) {
            return hasServer() ? restart(arguments) : up(arguments);
        }
        boolean isAllowed =
                WITHOUT_SERVER.contains(arguments.get(0)) || (hasServer() && WITH_SERVER.contains(arguments.get(0)));
        if (!isAllowed || command.hasOperators()) {
            throw new AssertionError("This cannot run in the test's JVM: " + text);
        }
        return millrace(arguments.toArray(String[]::new));
    }

    private String withActualAddresses(String text) {
        return text.replace(API, place().url())
                .replace(REGISTRY, Objects.requireNonNull(place().registry()))
                .replace(SQL, Objects.requireNonNull(place().sql()));
    }

    Result millrace(String... arguments) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        routeTo(printed);
        lastCommand = printed;
        try {
            int exitCode = Main.run(arguments);
            return new Result(exitCode, printed.toString(UTF_8));
        } finally {
            routeTo(log);
        }
    }

    private static void routeTo(OutputStream output) {
        OUTPUT.set(output);
        Thread.currentThread().setContextClassLoader(new OutputLoader(output));
    }

    /** Stops the server, and starts it with these arguments of {@code millrace}. */
    Result restart(List<String> arguments) throws Exception {
        server.interrupt();
        Await.until("the server has stopped", START_LIMIT, () -> !server.isAlive());
        place = null;
        return up(arguments);
    }

    private Result up(List<String> arguments) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                log.write(bytes, offset, length);
            }
        };
        server = new Thread(() -> {
            routeTo(printed);
            Main.run(Stream.concat(arguments.stream(), SERVER_OPTIONS.stream()).toArray(String[]::new));
        });
        server.start();
        Await.until(
                "the server has started",
                START_LIMIT,
                () -> !server.isAlive() || printed.toString(UTF_8).contains("Ctrl-C stops.\n"));
        place = FolderClaim.find(Path.of("")).orElseThrow(() -> new AssertionError(printed.toString(UTF_8)));
        String text = printed.toString(UTF_8);
        String end = "Ctrl-C stops.";
        return new Result(0, text.substring(0, text.indexOf(end) + end.length()).replace(place().url(), API));
    }

    /** Each command sets this property for its process. Here that is the server's too, which must keep its own broker. */
    private void pinDefaultBroker() {
        @SuppressWarnings("serial")
        Properties pinned = new Properties() {
            @Override
            public synchronized @Nullable Object setProperty(String key, String value) {
                return hasServer() && key.equals(DefaultBroker.PROPERTY) ? get(key) : super.setProperty(key, value);
            }
        };
        pinned.putAll(System.getProperties());
        System.setProperties(pinned);
    }

    /** @param options of bash */
    Result bash(String script, String... options) throws Exception {
        Process process = bashProcess(script, options).start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), printed);
    }

    static ProcessBuilder bashProcess(String script, String... options) throws IOException {
        Path file = Files.writeString(Files.createTempFile("example", ".sh"), script + "\n");
        ProcessBuilder builder = new ProcessBuilder("bash", "-e").redirectErrorStream(true);
        builder.command().addAll(List.of(options));
        builder.command().add(file.toString());
        builder.environment().clear(); // no proxies, and no defaults of psql
        builder.environment()
                .putAll(Map.of(
                        "PATH", System.getProperty("manual.path"), "HOME", System.getProperty("java.io.tmpdir")));
        return builder;
    }
}
