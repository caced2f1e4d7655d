package io.millrace.app.manual;

import io.millrace.testkit.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Takes {@linkplain Step steps} through the manual in the working directory, on the one server that the tutorial starts, and writes the
 * result of each into the folder {@code manual.results}. It ends as if it were killed.
 */
public final class ExampleRunner {
    /** The test has done this by choosing the working directory. */
    private static final String ENTER_FOLDER = "mkdir shop && cd shop";

    private static final Pattern FILE_NAME =
            Pattern.compile("(?:--|#) (?:shop/)?([\\w/]+\\.(?:sql|yaml))(, continued)?");
    /** Commands that change nothing, and can be repeated until the pipelines have caught up. */
    private static final Pattern READ = Pattern.compile("(?s)millrace (status|read|sql .*\"SELECT).*|psql .*\"SELECT.*"
            + "|curl -s \\S+|curl -s \\S+/api/(sql|features) .*");

    private final Session session = new Session();
    private final ExampleProject project = new ExampleProject(session);
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private String place = "";

    private ExampleRunner() {}

    /** @param arguments the names of the steps */
    public static void main(String[] arguments) {
        int exitCode = 1;
        try {
            new ExampleRunner().takeAll(List.of(arguments));
            exitCode = 0;
        } catch (Exception | AssertionError e) {
            System.err.println(stackTrace(e));
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    private void takeAll(List<String> names) throws Exception {
        Path results = Path.of(System.getProperty("manual.results"));
        for (Step step : Step.all()) {
            if (names.contains(step.name())) {
                Step.Result result = attempt(step);
                result.write(results, step);
                if (result.outcome() != Step.Outcome.PASSED && step.isPrerequisite()) {
                    break;
                }
            }
        }
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private Step.Result attempt(Step step) {
        place = step.name();
        try {
            take(step);
            return new Step.Result(Step.Outcome.PASSED, "");
        } catch (TestAbortedException e) {
            return new Step.Result(Step.Outcome.SKIPPED, String.valueOf(e.getMessage()));
        } catch (Exception | AssertionError e) {
            return new Step.Result(Step.Outcome.FAILED, place + ": " + stackTrace(e));
        }
    }

    private static String stackTrace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private void take(Step step) throws Exception {
        Scenario scenario = step.scenario();
        if (scenario != null) {
            new ScenarioRun(step.page(), session, project, resources).execute(scenario.body());
        } else if (step.isPrerequisite()) {
            run(step.page());
            Path sample = Path.of("examples/retail/countries.csv"); // README's commands run in a checkout
            Files.createDirectories(sample.getParent());
            Files.copy(Page.ROOT.resolve(sample), sample, StandardCopyOption.REPLACE_EXISTING);
            project.keep();
        } else {
            try {
                run(step.page());
            } finally {
                project.restore();
            }
        }
    }

    private void run(Page page) throws Exception {
        for (Page.Block block : page.blocks()) {
            place = block.place();
            switch (block.language()) {
                case "sql" -> sql(block, page.isInFlink() ? Page.SET_FLINK : "");
                case "sh", "console" -> shell(block);
                case "yaml" -> yaml(block);
                default -> {} // output, and the files of other programs
            }
        }
        project.save();
        place = page.name();
        new ExpressionTables(session).check(page);
    }

    private void sql(Page.Block block, String preamble) throws Exception {
        if (block.needsMore()) {
            return; // see ManualCoverageTest
        }
        Session.requireLocal(block.text());
        if (write(block, preamble)) {
            return;
        }
        project.save();
        if (block.firstLine().equals("-- In psql")) {
            String command = Session.PSQL + " -v ON_ERROR_STOP=1 <<'END'\n" + block.text() + "END";
            session.run(new ShellCommand(command, null)).requireSuccess();
        } else {
            Path file = Files.writeString(Files.createTempFile("example", ".sql"), preamble + block.text());
            session.run(new ShellCommand("millrace sql -f '" + file + "'", null))
                    .requireSuccess();
        }
    }

    /** False if the block does not name a file. */
    private boolean write(Page.Block block, String preamble) throws Exception {
        Matcher name = FILE_NAME.matcher(block.firstLine());
        if (name.matches()) {
            boolean appends = name.group(2) != null;
            project.write(name.group(1), (appends ? "" : preamble) + block.text(), appends);
        }
        return name.matches();
    }

    private void yaml(Page.Block block) throws Exception {
        if (block.firstLine().equals("# millrace.yaml")) {
            Path folder = Files.createTempDirectory("settings");
            Files.writeString(folder.resolve("millrace.yaml"), block.text());
            session.millrace("config", folder.toString()).requireSuccess();
        } else if (block.firstLine().startsWith("# dashboards/") && write(block, "")) {
            project.save();
            project.queryDashboard(block.firstLine().replaceAll(".*/|\\.yaml", ""));
        }
    }

    private void shell(Page.Block block) throws Exception {
        if (block.needsMore()) {
            session.bash(block.text(), "-n").requireSuccess();
            for (ShellCommand command : ShellCommand.of(block)) {
                command.millraceArguments()
                        .ifPresent(words -> CommandReference.root().parseArgs(words.toArray(String[]::new)));
            }
            return;
        }
        project.save();
        for (ShellCommand command : ShellCommand.of(block)) {
            if (!command.text().equals(ENTER_FOLDER)) {
                run(command);
                if (command.text().equals("millrace up")) {
                    project.awaitPipelines(Session.START_LIMIT);
                }
            }
        }
    }

    private void run(ShellCommand command) throws Exception {
        Session.Result[] last = {session.run(command)};
        if (!fits(command, last[0])
                && READ.matcher(command.text().replaceFirst("^\\./", "")).matches()) {
            try {
                Await.until("the output fits", Session.LIMIT, () -> {
                    last[0] = session.run(command);
                    return fits(command, last[0]);
                });
            } catch (AssertionError e) {
                // Reported below, with the last output.
            }
        }
        if (!fits(command, last[0])) {
            throw new AssertionError(
                    command.text() + "\nexited with " + last[0].exitCode() + " and printed\n" + last[0].output());
        }
    }

    private static boolean fits(ShellCommand command, Session.Result result) {
        String expected = command.expected();
        if (expected == null) {
            return result.exitCode() == 0;
        }
        // The tutorial leaves a dead letter, which other pages do not show each time.
        String output = expected.contains(" lacks ")
                ? result.output()
                : result.output().replaceAll("(?im)^warning: +Table \\w+ lacks 1 event of paid_orders.*\n", "");
        String regex =
                Stream.of(expected.split("(?m)^…\n|…", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        String printed = output.lines()
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n"))
                .stripTrailing();
        return printed.matches("(?s)" + regex) && result.exitCode() == (expected.contains("FAILED") ? 1 : 0);
    }
}
