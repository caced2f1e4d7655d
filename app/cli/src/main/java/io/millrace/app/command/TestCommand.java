package io.millrace.app.command;

import static io.millrace.app.command.ProjectOptions.count;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.sqltest.BoundTest;
import io.millrace.app.sqltest.Failure;
import io.millrace.app.sqltest.JunitReport;
import io.millrace.app.sqltest.Recorder;
import io.millrace.app.sqltest.TestProject;
import io.millrace.app.sqltest.TestResult;
import io.millrace.app.sqltest.TestSuite;
import io.millrace.app.sqltest.syntax.TestCase;
import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace test}: runs the tests of a project. */
@Command(
        name = "test",
        description = "Run the tests in a project's folder 'tests', without brokers or databases.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:all tests passed", "1:a test failed", "2:an error in the project or in a test, or no test"})
final class TestCommand extends OfflineCommand {
    @Mixin
    private ProjectOptions options = new ProjectOptions();

    @Option(
            names = {"-k", "--filter"},
            paramLabel = "TEXT",
            description = "Run only the tests whose name or file contains this text.")
    private String filter = "";

    @Option(names = "--record", description = "Rewrite the expectations that fail with the actual rows.")
    private boolean records;

    @Option(names = "--junit", paramLabel = "FILE", description = "Write the results as JUnit XML.")
    private @Nullable Path junitFile;

    // Run state.
    private final JunitReport report = new JunitReport();
    private final Map<SqlFile, List<Failure.Edit>> edits = new LinkedHashMap<>();
    private int passed;
    private int failed;
    private int recorded;
    private int errors;

    @Override
    ProjectOptions project() {
        return options;
    }

    @Override
    Optional<List<String>> serverOptions() {
        List<String> selection = filter.isEmpty() ? List.of() : List.of("--filter=" + filter);
        return records || junitFile != null ? Optional.empty() : Optional.of(selection);
    }

    @Override
    int run(Invocation invocation) {
        PipelineRuntime runtime = invocation.runtime();
        ProjectOptions.Opened opened = options.open(invocation);
        OfflineProject project = opened.project();
        TestSuite suite = new TestSuite(invocation.workspace(), options.folder(), opened.variables(), filter);
        if (suite.isEmpty()) {
            throw noTests();
        }
        project.plan().forEach(error -> report(error, invocation));
        // A recording could miss the rows of a pipeline that has an error.
        if (errors == 0 || (!records && !project.plans().isEmpty())) {
            project.offline(() ->
                    runTests(suite, invocation, new TestProject(project, runtime.connectors(), runtime.userClasses())));
        }
        suite.errors().forEach(error -> report(error, invocation));
        edits.forEach(TestCommand::record);
        if (junitFile != null) {
            write(junitFile.toAbsolutePath(), report.toXml());
        }
        invocation.println(passed + " passed, " + failed + " failed"
                + (recorded == 0 ? "" : ", " + recorded + " recorded")
                + (errors == 0 ? "" : ", " + count(errors, "error")));
        if (errors > 0) {
            return ExitCode.USAGE;
        }
        return failed > 0 ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private MillraceException noTests() {
        Path folder = options.folder().resolve(ProjectFiles.TESTS).normalize();
        return filter.isEmpty()
                ? new MillraceException(
                        ErrorCode.USAGE,
                        "There is no SQL file in '" + folder + "'",
                        "Write one; 'millrace init NEW_FOLDER' creates a project with an example.",
                        null)
                : new MillraceException(ErrorCode.USAGE, "No test in '" + folder + "' matches '" + filter + "'");
    }

    private List<TestResult> runTests(TestSuite suite, Invocation invocation, TestProject project) {
        List<TestResult> results = new ArrayList<>();
        for (BoundTest test : suite.bind(project)) {
            TestResult result = test.run();
            report(result, invocation);
            results.add(result);
        }
        return results;
    }

    private void report(Diagnostic error, Invocation invocation) {
        errors++;
        invocation.println(error.render());
        report.addError(error.position().file(), error.position().line(), error.render());
    }

    private void report(TestResult result, Invocation invocation) {
        TestCase test = result.test();
        List<Failure> failures = result.failures();
        String status;
        if (failures.isEmpty()) {
            passed++;
            status = "ok      ";
            report.add(result);
        } else if (records && failures.stream().allMatch(failure -> failure.edit() != null)) {
            recorded++;
            status = "recorded";
            List<Failure.Edit> ofFile =
                    edits.computeIfAbsent(test.place().statement().file(), file -> new ArrayList<>());
            failures.forEach(failure -> ofFile.add(failure.edit()));
            report.add(new TestResult(test, List.of(), result.duration()));
        } else {
            failed++;
            status = "FAILED  ";
            report.add(result);
        }
        invocation.println(status + " " + test.file() + ": " + test.name());
        failures.forEach(failure -> invocation.out().accept(failure.render().indent(2)));
    }

    private static void record(SqlFile file, List<Failure.Edit> edits) {
        Path path = Path.of(file.name());
        if (!SqlFile.read(path).equals(file)) {
            throw new MillraceException(
                    ErrorCode.IN_USE, path + " was edited while its tests ran", "Run the command again.", null);
        }
        write(path.toAbsolutePath(), Recorder.apply(file.text(), edits));
    }

    /** A symbolic link stays one. */
    private static void write(Path file, String text) {
        try {
            AtomicFile.createDirectories(file.getParent());
            AtomicFile.write(Files.exists(file) ? file.toRealPath() : file, text);
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "File " + file + " cannot be written: " + e, null, e);
        }
    }
}
