package io.millrace.app.command;

import static io.millrace.app.command.ProjectOptions.count;

import io.millrace.app.check.ContractNotes;
import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.control.BrokerCheck;
import io.millrace.app.control.BrokerLoginOption;
import io.millrace.app.deploy.ClusterCheck;
import io.millrace.app.foreign.DatabaseComparison;
import io.millrace.app.pipeline.OperatorCost;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.app.sqltest.TestProject;
import io.millrace.app.sqltest.TestSuite;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.project.Dashboard;
import io.millrace.serve.project.DashboardFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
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
final class CheckCommand extends OfflineCommand {
    @Mixin
    private ProjectOptions options = new ProjectOptions();

    @Option(names = "--strict", description = "Fail on warnings too.")
    private boolean isStrict;

    @Option(
            names = "--for",
            paramLabel = "TARGET",
            description =
                    "flink: also print what millrace deploy would refuse, and warn of tables that other machines cannot reach.")
    private @Nullable String target;

    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description =
                    "Also list the topics and rights that the project needs on this Kafka cluster. Missing ones are errors.")
    private @Nullable String broker;

    @Option(
            names = "--database",
            paramLabel = "URL",
            arity = "0..1",
            fallbackValue = "",
            description =
                    "Check against the project's databases as they are now, or against the one at this URL, such as a migrated copy.")
    private @Nullable String database;

    @Mixin
    private BrokerLoginOption login = new BrokerLoginOption();

    @Override
    ProjectOptions project() {
        return options;
    }

    @Override
    Optional<List<String>> serverOptions() {
        boolean isOffline = target == null && broker == null && database == null && login.file() == null;
        return isOffline ? Optional.of(isStrict ? List.of("--strict") : List.of()) : Optional.empty();
    }

    @Override
    int run(Invocation invocation) {
        if (target != null && !target.equals("flink")) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--for " + target + " is not a known target", "Use --for flink.", null);
        }
        PipelineRuntime runtime = invocation.runtime();
        ProjectOptions.Opened opened = options.open(invocation);
        DatabaseComparison comparison =
                database == null ? null : new DatabaseComparison(runtime, database.isEmpty() ? null : database);
        OfflineProject project = comparison == null ? opened.project() : comparison.migrated(opened.project());
        List<Diagnostic> found = new ArrayList<>(project.check());
        if (target != null && found.stream().noneMatch(Diagnostic::isError)) {
            found.addAll(project.checkPlans((plan, position) -> ClusterCheck.of(plan, position, runtime)));
        }
        TestSuite tests = new TestSuite(invocation.workspace(), options.folder(), opened.variables(), "");
        if (!tests.isEmpty() && found.stream().noneMatch(Diagnostic::isError)) {
            project.offline(() -> tests.bind(new TestProject(project, runtime.connectors(), runtime.userClasses())));
        }
        found.addAll(tests.errors());
        found.addAll(dashboardErrors(invocation.workspace().resolve(options.folder())));
        found.forEach(diagnostic -> invocation.println(diagnostic.render()));
        long errors = found.stream().filter(Diagnostic::isError).count();
        long warnings = found.size() - errors;
        if (comparison != null) {
            List<SchemaSource.Problem> problems = compare(comparison, project);
            errors += problems.stream().filter(SchemaSource.Problem::isError).count();
            warnings = found.size() + problems.size() + comparison.changes().size() - errors;
        }
        if (errors == 0) {
            project.offline(() -> ContractNotes.of(project.plans().values(), new TableTraits(runtime.userClasses())))
                    .forEach(invocation::note);
            project.offline(() -> project.plans().values().stream()
                            .flatMap(plan -> runtime.costs(plan).stream())
                            .map(OperatorCost::render)
                            .distinct()
                            .toList())
                    .forEach(invocation::println);
        }
        Optional<String> cluster = login.brokers(broker);
        if (errors == 0 && cluster.isPresent()) {
            errors = checkBroker(cluster.get(), project, runtime);
        }
        invocation.note(count(errors, "error") + ", " + count(warnings, "warning"));
        if (errors > 0) {
            return ExitCode.USAGE;
        }
        return isStrict && warnings > 0 ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    /** Prints and returns what would keep the pipelines from reading the database. */
    private static List<SchemaSource.Problem> compare(DatabaseComparison comparison, OfflineProject project) {
        comparison.changes().forEach(System.out::println);
        List<SchemaSource.Problem> problems = comparison.problems(project);
        problems.forEach(problem -> System.out.println("database: " + (problem.isError() ? "error: " : "warning: ")
                + problem.message() + ". " + problem.fix()));
        return problems;
    }

    /** Returns how many resources lack something. */
    private int checkBroker(String cluster, OfflineProject project, PipelineRuntime runtime) {
        BrokerCheck check = new BrokerCheck(
                new TableTraits(runtime.userClasses()),
                !ServiceSettings.parsed(options.folder()).hasMatchedOption("--registry"));
        var unused = project.offline(() -> {
            project.plans().values().stream()
                    .flatMap(plan -> plan.tables().stream())
                    .filter(table -> (table.isSource() || table.isSink()) && isOn(cluster, table.options()))
                    .forEach(check::add);
            return check;
        });
        return check.run(KafkaClients.of(cluster, "millrace-check"), System.out);
    }

    /** A table with a login of its own has other rights than the project. */
    private static boolean isOn(String cluster, Map<String, String> table) {
        String servers = table.getOrDefault("properties.bootstrap.servers", cluster);
        return (servers.equals(cluster) || servers.equals(ProjectOptions.BROKER))
                && !table.containsKey("properties.security.protocol");
    }

    private static List<Diagnostic> dashboardErrors(Path folder) {
        List<Diagnostic> errors = new ArrayList<>();
        for (Dashboard dashboard : new DashboardFolder(folder).list()) {
            Dashboard.Problem problem = dashboard.problem();
            if (problem != null) {
                errors.add(Diagnostic.errorIn(dashboard.file(), problem.message(), problem.hint()));
            }
        }
        return errors;
    }
}
