package io.millrace.app.command;

import static io.millrace.app.command.ProjectOptions.count;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.sqltest.TestProject;
import io.millrace.app.sqltest.TestSuite;
import io.millrace.serve.project.Dashboard;
import io.millrace.serve.project.DashboardFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace check}: all errors and warnings of a project, its tests and its dashboards. */
@Command(
        name = "check",
        description = "Plan a project without brokers or databases, and print all errors and warnings.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:no errors", "1:warnings, with --strict", "2:errors"})
final class CheckCommand implements Callable<Integer> {
    @Mixin
    private ProjectOptions options = new ProjectOptions();

    @Option(names = "--strict", description = "Fail on warnings too.")
    private boolean isStrict;

    @Override
    public Integer call() {
        try (PipelineRuntime runtime = ProjectOptions.runtime()) {
            ProjectOptions.Opened opened = options.open(runtime);
            OfflineProject project = opened.project();
            List<Diagnostic> found = new ArrayList<>(project.check());
            TestSuite tests = new TestSuite(options.folder(), opened.variables(), "");
            if (!tests.isEmpty() && found.stream().noneMatch(Diagnostic::isError)) {
                project.offline(() ->
                        tests.bind(new TestProject(project.plans(), runtime.connectors(), runtime.userClasses())));
            }
            found.addAll(tests.errors());
            found.addAll(dashboardErrors());
            found.forEach(diagnostic -> System.out.println(diagnostic.render()));
            long errors = found.stream().filter(Diagnostic::isError).count();
            System.err.println(count(errors, "error") + ", " + count(found.size() - errors, "warning"));
            if (errors > 0) {
                return ExitCode.USAGE;
            }
            return isStrict && !found.isEmpty() ? ExitCode.SOFTWARE : ExitCode.OK;
        }
    }

    private List<Diagnostic> dashboardErrors() {
        List<Diagnostic> errors = new ArrayList<>();
        for (Dashboard dashboard : new DashboardFolder(options.folder()).list()) {
            Dashboard.Problem problem = dashboard.problem();
            if (problem != null) {
                errors.add(Diagnostic.errorIn(dashboard.file(), problem.message(), problem.hint()));
            }
        }
        return errors;
    }
}
