package io.millrace.app.command;

import io.millrace.access.AuditEntry;
import io.millrace.access.AuditSpool;
import io.millrace.app.control.BrokerLoginOption;
import io.millrace.app.deploy.DeployClient;
import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.app.deploy.JobDeployer;
import io.millrace.app.deploy.JobOperation;
import io.millrace.app.deploy.KubernetesFiles;
import io.millrace.app.deploy.Wishes;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.Journal;
import io.millrace.server.project.StandardPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** {@code millrace deploy}: the same SQL on a Flink cluster. */
@Command(
        name = "deploy",
        description = {
            "Run SQL files, or the folder of a project, as one job on a Flink cluster. Their state moves with them.",
            "Served tables, alerts and dead letters stay in Kafka. Deploy again to apply an edit or another parallelism. See also: millrace status, logs, stop, start."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class DeployCommand implements Callable<Integer> {
    private static final String FLINK = "flink://";
    private static final String HERE = "here";
    private static final String KUBERNETES = "kubernetes";

    @Mixin
    private ScriptOptions script = new ScriptOptions();

    @Option(
            names = "--to",
            paramLabel = "PLACE",
            description =
                    "flink://HOST:PORT, the address of the cluster's REST API. Default: the cluster where it already runs."
                            + " 'here' stops the job and returns it to millrace up. 'kubernetes' submits nothing, and writes a jar and a manifest for the Flink Kubernetes Operator.")
    private @Nullable String place;

    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description =
                    "Kafka brokers that the cluster can reach; the SQL sees them as $${BROKER}. Default: those of the"
                            + " running millrace up, or localhost:9092 outside a project.")
    private @Nullable String broker;

    @Mixin
    private BrokerLoginOption login = new BrokerLoginOption();

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "Schema registry that the cluster can reach; the SQL sees it as $${REGISTRY}.")
    private @Nullable String registry;

    @Option(
            names = "--parallelism",
            paramLabel = "N",
            description = "Flink's parallelism of the job, at most 128. Default: the cluster's.")
    private @Nullable Integer parallelism;

    @Option(
            names = "--savepoints",
            paramLabel = "URI",
            description =
                    "Where savepoints are written, such as s3://bucket/savepoints. Default: the cluster's savepoint folder.")
    private @Nullable String savepoints;

    @Option(
            names = "--begin-anew",
            description = "Discard the existing state, empty the served tables, and read all input again.")
    private boolean isAnew;

    @Option(
            names = {"--yes", "-y"},
            description = "Do not ask if rows would be lost or repeated, or a guarantee is weaker on the cluster.")
    private boolean isAccepted;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "With --to kubernetes: the file for the FlinkDeployment. Default: standard output.")
    private @Nullable Path output;

    @Option(
            names = "--image",
            paramLabel = "NAME",
            description = "With --to kubernetes: the container image. Default: Flink's own.")
    private @Nullable String image;

    @Option(
            names = "--jar-uri",
            paramLabel = "URI",
            description =
                    "With --to kubernetes: where the cluster finds the jar, such as s3://bucket/jars/. Default: in the"
                            + " folder /opt/flink/usrlib of the image.")
    private @Nullable String jarUri;

    @Override
    public Integer call() throws Exception {
        Terminal terminal = new Terminal();
        if (parallelism != null && parallelism < 1) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--parallelism must be at least 1, not " + parallelism,
                    "Leave it out to keep that of the job or the cluster.",
                    null);
        }
        Path first = script.filesOrFolder().get(0).toAbsolutePath().normalize();
        boolean isProject = Files.isDirectory(first);
        if (isProject && script.filesOrFolder().size() > 1) {
            throw new MillraceException(
                    ErrorCode.USAGE, "A project is deployed by itself", "Name its SQL files instead.", null);
        }
        Path folder = isProject
                ? first
                : script.givenFolder()
                        .map(given -> given.toAbsolutePath().normalize())
                        .orElseGet(() -> StandaloneScript.projectOf(first));
        if (!first.startsWith(folder)) {
            throw new MillraceException(
                    ErrorCode.USAGE, first + " is not in the project " + folder, "Leave out -C.", null);
        }
        String name = isProject ? Objects.toString(folder.getFileName(), "project") : nameIn(folder, first);
        String brokers = login.brokers(broker).orElseGet(() -> defaultBroker(folder, isProject ? null : name));
        Addresses addresses = new Addresses(brokers, registry == null ? FolderClaim.registry(folder) : registry);
        try (JobOperation operation = DeployClient.begin(folder, terminal::say);
                Journal journal = new Journal(FolderClaim.journalToWrite(folder), List::of);
                PipelineRuntime runtime = PipelineRuntime.create(brokers, terminal)) {
            Consumer<String> notices = text -> {
                terminal.say(text);
                journal.write(name, text);
            };

            DeployClient client = new DeployClient(
                    target(folder, name, isProject, addresses), runtime, notices, isAccepted, terminal::confirm);
            JobDeployer jobs = client.deployer(operation);
            Wishes wishes = new Wishes(addresses.log(), savepoints, parallelism, isAnew);
            if (place == null && jobs.isOnKubernetes()) {
                place = KUBERNETES;
            }
            checkKubernetesOptions();
            URI known = jobs.place() == null ? jobs.formerPlace() : jobs.place();
            URI cluster = HERE.equals(place) || KUBERNETES.equals(place) ? null : cluster(known);
            AuditEntry audit = AuditEntry.ofCommand("deploy", name, Objects.toString(cluster, place));
            if (!HERE.equals(place)) {
                jobs.requireDeployable(cluster);
            } else if (known == null) {
                terminal.say(name + " does not run on a cluster."); // the server may have undone an interrupted move
                return 0;
            }
            jobs.retireFlinkSqlJobs();
            if (KUBERNETES.equals(place)) {
                jobs.operator()
                        .deploy(wishes, new KubernetesFiles.Places(image, jarUri), outputFolder(), this::writeManifest);
                AuditSpool.of(folder).add(audit);
            } else if (cluster == null && jobs.isOnKubernetes()) { // the user acts meanwhile, for any length of time
                jobs.takeBack(isAnew);
                AuditSpool.of(folder).add(audit);
            } else {
                client.run(operation, jobs, cluster, wishes, audit);
            }
        }
        return 0;
    }

    private void checkKubernetesOptions() {
        if (!KUBERNETES.equals(place) && !HERE.equals(place) && (output != null || image != null || jarUri != null)) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--output, --image and --jar-uri are for --to kubernetes", null, null);
        }
    }

    /** A jar comes beside the manifest, or into the current folder. */
    private Path outputFolder() {
        return (output == null ? Path.of("") : output.resolveSibling("")).toAbsolutePath();
    }

    private void writeManifest(String yaml) throws IOException {
        if (output == null) {
            System.out.print(yaml);
        } else {
            Files.writeString(output, yaml);
        }
    }

    private static String nameIn(Path folder, Path file) {
        return folder.equals(file.getParent())
                ? RunCommand.nameOf(file)
                : ProjectFiles.relative(folder, file.resolveSibling(RunCommand.nameOf(file)))
                        .replace('/', '.');
    }

    private static Map<String, String> places(Addresses addresses) {
        return Map.of(LogOptions.VARIABLE, addresses.log(), LogOptions.REGISTRY_VARIABLE, addresses.registry());
    }

    /** The files with the variables and folders that {@code millrace up} has, so that they get the plans of their state. */
    private JobDeployer.Target target(Path folder, String name, boolean isProject, Addresses addresses) {
        ParseResult up = ServiceSettings.parsed(folder);
        ProjectZone.adopt(ServiceSettings.zone(up));
        UpCommand settings = ServiceSettings.commandOf(up);
        if (!settings.hasEarlierData()) {
            settings.layout(null).recordFormatIfNew();
        }
        List<String> runFolders = new ArrayList<>(up.matchedOptionValue("--run-folders", List.<String>of()));
        Set<String> files = new TreeSet<>();
        for (Path each : isProject ? List.<Path>of() : script.filesOrFolder()) {
            Path file = each.toAbsolutePath().normalize();
            files.add(nameIn(folder, file));
            if (file.startsWith(folder) && !folder.equals(file.getParent())) {
                runFolders.add(ProjectFiles.relative(folder, file.resolveSibling("")));
            }
        }
        Map<String, String> variables =
                ProjectOptions.variables(folder, up, places(addresses), script.givenVariables());
        return new JobDeployer.Target(folder, name, files, variables, runFolders, addresses);
    }

    /** Without a running server, a pipeline that comes back is checked against the broker that it was deployed with. */
    private String defaultBroker(Path folder, @Nullable String name) {
        String deployed = HERE.equals(place) && FolderClaim.find(folder).isEmpty()
                ? DeployedPipelines.brokerOf(folder, name)
                : null;
        return deployed == null ? StandardPorts.broker(folder) : deployed;
    }

    private URI cluster(@Nullable URI known) {
        if (place == null && known != null) {
            return known;
        }
        if (place != null && place.startsWith(FLINK)) {
            try {
                URI address = URI.create("http://" + place.substring(FLINK.length()));
                if (address.getHost() != null) {
                    return address.getPort() < 0 ? URI.create(address + ":8081") : address;
                }
            } catch (IllegalArgumentException e) {
                // Told below.
            }
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                place == null ? "No deployment target is given" : "--to " + place + " is not a valid deployment target",
                "Give the address of a Flink cluster, such as --to flink://localhost:8081.",
                null);
    }
}
