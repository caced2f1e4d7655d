package io.millrace.app.command;

import io.millrace.app.backup.Backups;
import io.millrace.app.backup.ProjectLayout;
import io.millrace.app.backup.Restore;
import io.millrace.app.backup.StateStore;
import io.millrace.app.backup.UnconfirmedRestore;
import io.millrace.app.control.FolderOption;
import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.ConnectService;
import io.millrace.app.pipeline.EarlierFiles;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.pipeline.ProjectUpgrade;
import io.millrace.app.pipeline.ProjectUpgrade.Plans;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.Protection;
import io.millrace.app.service.CatalogSettings;
import io.millrace.app.service.Publisher;
import io.millrace.app.service.Service;
import io.millrace.app.settings.Settings;
import io.millrace.app.verify.Verifications;
import io.millrace.connect.kafka.ProjectFeeds;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.project.ShownProject.Writers;
import io.millrace.serve.table.RowPolicies;
import io.millrace.server.control.ProjectChanges;
import io.millrace.server.project.AccessControl;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.Journal;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code millrace up}: everything that a folder of SQL files needs, until stopped. */
@Command(
        name = ServiceSettings.COMMAND,
        description = {
            "Run a project until stopped: a broker, the pipelines of its SQL files, the API and the page.",
            "Changes to the files take effect when you save them. A pipeline that fails is restarted, and the"
                    + " others keep running. See also: millrace status, logs, restart.",
            "You can also set every option in the folder's millrace.yaml or in the environment; see millrace config."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "1:the broker in this process has failed",
            "2:wrong use",
            "3:another process has taken over; a restart without --standby would take the project back",
            "130, 143:stopped"
        })
final class UpCommand implements Callable<Integer> {
    /** The packaged systemd unit does not restart the server after this exit code. */
    private static final int FENCED = 3;

    private static final long CHECK_INTERVAL_MILLIS = 500;
    /** Planning takes seconds; whoever waits for the address should not have to wait for a slow source as well. */
    private static final Duration START_LIMIT = Duration.ofSeconds(20);

    @Mixin
    private FolderOption folder = new FolderOption.OrArgument();

    @Option(
            names = {"-D", "--set"},
            paramLabel = "NAME=VALUE",
            description = "Value of the variable $${NAME} in the SQL. $${DATA} is the folder unless defined.")
    private Map<String, String> variables = new LinkedHashMap<>();

    @Option(
            names = "--dialect",
            paramLabel = "flink|postgres",
            description = "The SQL dialect of the project's files, tests and 'millrace sql'. Default: postgres.")
    private @Nullable SqlDialect dialect;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "The time zone of views, queries and tests. Default: the one that is stored, at first UTC.")
    private @Nullable ZoneId timeZone;

    @Option(
            names = "--json-strings",
            paramLabel = "TABLE",
            split = ",",
            description =
                    "Sources and sinks whose JSON events have json and jsonb values as strings, and not nested. Default: none.")
    private @Nullable List<String> jsonStrings;

    @Option(
            names = "--run-folders",
            paramLabel = "FOLDER",
            split = ",",
            description = "Subfolders whose INSERT and CREATE TABLE AS statements run; '.' means all. Definitions and"
                    + " materialized views are read from every subfolder.")
    private List<String> runFolders = List.of();

    @Option(
            names = "--wait-for-apply",
            description =
                    "Make every edit of a pipeline wait for millrace apply. Default: a safe edit takes effect when it is saved.")
    private boolean waitsForApply;

    @Option(
            names = "--confirm-restore",
            description =
                    "Let a project that was restored from a backup use the sinks and databases of the original. Needed once.")
    private boolean confirmsRestore;

    @Option(
            names = "--keep-files",
            paramLabel = "FILE",
            split = ",",
            description =
                    "SQL files that stay as they are, although they may lack DDL that clients have run on another machine. Needed once.")
    private List<String> keptFiles = List.of();

    @Option(
            names = "--keep-removed-state",
            paramLabel = "DURATION",
            converter = RetentionConverter.class,
            description =
                    "How long a removed pipeline keeps its state, from which it continues if it returns. Default: "
                            + Service.REMOVED_STATE_DAYS + "d.")
    private Duration removedStateRetention = Duration.ofDays(Service.REMOVED_STATE_DAYS);

    @Mixin
    private WorkersOption workers = new WorkersOption();

    @Mixin
    private ServiceLogOptions log = new ServiceLogOptions();

    @Mixin
    private ServiceRegistryOptions registry = new ServiceRegistryOptions();

    @Mixin
    private SqlPortOptions sqlPort = new SqlPortOptions();

    @Option(
            names = "--allow-python",
            description =
                    "Let SQL clients that log in with the role operate create Python functions, which can do whatever the server's process can.")
    private boolean allowsPython;

    @Option(
            names = "--allow-ddl",
            description =
                    "Let clients without a login change files in the folder: run CREATE, ALTER and DROP, and save dashboards on the page.")
    private boolean allowsDdl;

    @Option(
            names = "--ddl-servers",
            paramLabel = "SERVER",
            split = ",",
            description =
                    "Servers of CREATE SERVER in which SQL clients, such as dbt, may define sources and sinks. Default: none.")
    private List<String> ddlServers = List.of();

    @Mixin
    private ServiceConnectOptions connect = new ServiceConnectOptions();

    @Mixin
    private StandbyOptions standby = new StandbyOptions();

    @Mixin
    private PageOptions page = new PageOptions();

    @Mixin
    private AlertOptions alerts = new AlertOptions();

    @Mixin
    private BackupOptions backup = new BackupOptions();

    @Mixin
    private VerifyOptions verify = new VerifyOptions();

    /** Found once, because the start migrates the data. */
    private @Nullable ProjectUpgrade upgrade;

    Path folder() {
        return folder.orCurrent();
    }

    SqlDialect dialect() {
        return upgrade().dialect();
    }

    JsonStrings jsonStrings() {
        return upgrade().jsonStrings();
    }

    /** Whether an earlier release has written the project's data, here or in its state store. */
    boolean hasEarlierData() {
        findAllData();
        return upgrade().format() < ProjectFormat.CURRENT;
    }

    private ProjectUpgrade upgrade() {
        if (upgrade == null) {
            ProjectLayout data = layout(existingData());
            upgrade = upgrade(data.storedFormat(), Plans.in(data.statesIfHere()));
        }
        return upgrade;
    }

    /** For data of this format. */
    ProjectUpgrade upgrade(int format, @Nullable Plans plans) {
        Path project = folder();
        BiPredicate<String, String> hasKey = (text, key) -> Settings.read(
                        CommandSpec.forAnnotatedObject(new UpCommand()), project, text, Map.of(), warning -> {})
                .has(key);
        return new ProjectUpgrade(
                project,
                new ProjectUpgrade.SettingsFile(Settings.file(project), () -> Settings.text(project), hasKey),
                format,
                plans,
                dialect,
                jsonStrings);
    }

    /** A start also uses the state store, and the current folder if the project's is read-only. */
    private void findAllData() {
        Path marks = FolderClaim.marks(folder());
        boolean isWritable =
                Files.exists(marks) ? Files.isDirectory(marks) && Files.isWritable(marks) : Files.isWritable(folder());
        boolean isElsewhere = log.given().isPresent() && !isWritable;
        ProjectLayout local = layout(isElsewhere ? FolderClaim.marks(Path.of("")) : existingData());
        int inStore = backup.storedFormat(folder());
        upgrade = upgrade(
                Math.min(local.storedFormat(), inStore),
                inStore < ProjectFormat.CURRENT ? backup.storedPlans(folder()) : Plans.in(local.statesIfHere()));
    }

    Backups.Settings backupSettings() {
        return backup.settings(folder());
    }

    /** The data directory that an embedded broker would continue with; null if there is none. */
    @Nullable
    Path existingData() {
        return log.existingData(folder());
    }

    /** The data directory of the settings, or the default one. */
    Path configuredData() {
        return log.configuredData(folder());
    }

    /** @param data of the embedded broker; null with an external one */
    ProjectLayout layout(@Nullable Path data) {
        return new ProjectLayout(folder(), data, page.secureFolder(folder()));
    }

    /** Every command asks for it before it uses the project's data, so this also refuses the data of a later release. */
    ZoneId zone() {
        ProjectLayout layout = layout(existingData());
        var unused = layout.format().read();
        return ProjectZone.of(timeZone, layout, ZoneId.systemDefault());
    }

    @Override
    public Integer call() throws Exception {
        Terminal terminal = new Terminal();
        int workerCount = workers.count();
        Said said = new Said(terminal);

        Restore.requireFinished(folder());
        ProjectZone.adopt(zone());
        if (confirmsRestore) {
            UnconfirmedRestore.confirm(folder());
        }
        UnconfirmedRestore.requireConfirmed(folder());
        var unused = backupSettings(); // a mistake in them is reported before anything starts
        var unusedToo = verify.settings();
        findAllData();
        upgrade().edits().ifPresent(EarlierFiles.Edits::requirePossible);
        alerts.read(this::mayBePipeline, terminal);
        FolderClaim.Place other = standby.predecessor(folder()).orElse(null);
        if (other != null) {
            standby.inheritPorts(other);
        }
        HttpAddress address = page.address(folder());
        if (other != null) {
            Warmup.run(workerCount, dialect());
        }
        try (Leadership leadership = new Leadership(backup, address, terminal);
                Service service = new Service(said::say, DeployedPipelines.watch(folder()));
                Stage ready = other == null ? null : new Stage(projectOf(other), service, address, terminal);
                FolderClaim claim = other == null
                        ? FolderClaim.take(folder()).orElse(null)
                        : standby.succeed(
                                other,
                                folder(),
                                ready,
                                address,
                                terminal,
                                () -> log.given().ifPresent(broker -> leadership.follow(broker, layout(null))))) {
            if (claim == null) {
                terminal.say("Cannot write to " + folder() + ", so commands such as millrace status need --url.");
            }
            try {
                return run(claim, leadership, service, ready, address, said);
            } catch (RuntimeException e) {
                if (!leadership.isLost()) {
                    throw e;
                }
                ErrorReport.print(Leadership.lost(e), false, System.err);
                return FENCED;
            }
        }
    }

    /** What some SQL files would change. The project must not run; its broker does for so long, but none of its pipelines. */
    ChangePlan planStopped(Path files, boolean comparesRows) throws IOException {
        Terminal terminal = new Terminal();
        Restore.requireFinished(folder());
        ProjectZone.adopt(zone());
        findAllData();
        try (FolderClaim claim = FolderClaim.take(folder()).orElse(null);
                KafkaLog kafka = log.open(folder(), new PageOptions(), terminal);
                SchemaRegistry schemas =
                        registry.open(HttpAddress.onThisMachine(0), kafka.bootstrapServers(), terminal);
                PipelineRuntime runtime = PipelineRuntime.create(kafka.bootstrapServers(), terminal);
                RemotePipelines elsewhere = DeployedPipelines.watch(folder())) {
            return ProjectChanges.plan(runtime, project(claim, kafka, schemas), elsewhere, files, comparesRows);
        }
    }

    /** Whether a file or a table has the name; the catalog cannot be read before the variables are known. */
    private boolean mayBePipeline(String name) {
        Pattern defined = Pattern.compile("(?i:TABLE|VIEW|INTO|EXISTS)\\s+`?" + Pattern.quote(name) + "(?!\\w)");
        return Files.isDirectory(folder())
                && ProjectCatalog.read(folder(), variables).files().stream()
                        .anyMatch(file -> ProjectFiles.pipelineName(file.path()).equals(name)
                                || defined.matcher(file.source().text()).find());
    }

    /** @param ready what this process has set up as a standby; null if it was none */
    private int run(
            @Nullable FolderClaim claim,
            Leadership leadership,
            Service service,
            @Nullable Stage ready,
            HttpAddress address,
            Said said)
            throws Exception {
        Terminal terminal = said.terminal;
        upgrade().edits().ifPresent(edits -> edits.apply(terminal::say));
        if (claim != null) {
            layout(existingData()).migrateFiles(); // the broker's compaction reads the manifests
        }
        AtomicReference<Supplier<RowPolicies>> policies = new AtomicReference<>(policiesAtStart(address, ready));
        if (address.access() != null) {
            address.access().withholdTopics(() -> policies.get().get().topics());
            address.access().enforce(() -> policies.get().get().privileges());
        }
        try (KafkaLog kafka = openAsLeader(claim, leadership, ready, terminal);
                Publisher publisher = new Publisher(
                        kafka.bootstrapServers(),
                        claim == null ? null : folder(),
                        service,
                        () -> policies.get().get());
                SchemaRegistry schemas = registry.open(address, kafka.bootstrapServers(), terminal);
                ConnectService plugins = connect.open(address, kafka.bootstrapServers(), terminal);
                Journal journal = claim == null ? null : new Journal(claim.journal(), service::names);
                Stage stage = stage(project(claim, kafka, schemas), ready, service, address, terminal);
                StateStore store =
                        backup.openStateStore(folder(), kafka, stage.states(), leadership.gate(), said::say);
                Backups backups = new Backups(
                        layout(kafka.dataDirectory()),
                        stage.jobStates(text -> said.say(null, text)),
                        backupSettings(),
                        said::say);
                ProjectFeeds feeds = ProjectFeeds.open(
                        kafka.bootstrapServers(),
                        layout(kafka.dataDirectory())::id,
                        service::areAllPipelinesRunning,
                        service::isPlanning);
                SqlService sql =
                        sqlPort.open(address, stage.serving(), service.edits(allowsDdl, allowsPython), terminal);
                Verifications verifications = new Verifications(
                        () -> service.checks(sql.momentQueries()),
                        verify.settings(),
                        FolderClaim.marks(folder()).resolve("verified.json"),
                        text -> said.say(null, text))) {
            said.journal = journal;
            Serving serving = stage.serving();
            serving.tables().setPolicies(policies.get().get());
            policies.set(serving.tables()::policies);
            serving.answerBackups(backups);
            serving.answerVerifications(verifications);
            serving.showProject(
                    folder(), service::catalog, allowsDdl ? Writers.OPERATORS_AND_LOCAL_CLIENTS : Writers.OPERATORS);
            leadership.closeProbes();
            stage.listen(address, terminal);
            ShutdownGuard guard = ShutdownGuard.closing(List.of(
                    () -> terminal.say("Stopping."),
                    verifications,
                    backups,
                    feeds,
                    service,
                    store == null ? () -> {} : store,
                    sql,
                    serving,
                    plugins,
                    schemas,
                    publisher,
                    leadership,
                    kafka));
            try {
                serving.showSchemas(schemas.url());
                service.alertWith(alerts.start(serving, page.forOthers(folder(), serving.url())));
                announce(claim, address, serving, kafka, schemas, sql);
                service.keepRemovedState(removedStateRetention);
                if (waitsForApply) {
                    service.waitForApply();
                }
                service.allowDdlServers(ddlServers);
                service.recoverWith(new CatalogSettings(
                        store == null ? null : store.jars(), page.ownUsers(folder()), Set.copyOf(keptFiles)));
                service.protectWith(AccessControl.of(address, serving.acls()));
                stage.start(START_LIMIT);
                backups.start();
                verifications.startSchedule();
                boolean isStarting = countStarting(service.statuses()) > 0;
                said.say(
                        null,
                        address(serving, kafka, schemas) + "   SQL: " + sql.url()
                                + (plugins.url() == null ? "" : "   Kafka Connect: " + plugins.url()) + "   Pipelines: "
                                + pipelines(service) + "   Ctrl-C stops.");
                page.forOthers(folder(), serving.url())
                        .ifPresent(url -> said.say(null, forOthers(url, kafka, address.access() != null)));
                while (!guard.awaitStopped(CHECK_INTERVAL_MILLIS)) {
                    guard.requireAlive();
                    if (leadership.isLost()) {
                        said.say(null, "This process no longer leads the project. Stopping.");
                        closePorts(sql, serving);
                        throw Leadership.lost(null);
                    } else if (kafka.hasFailed()) {
                        return 1;
                    } else if (isStarting && !guard.isStopping() && countStarting(service.statuses()) == 0) {
                        isStarting = false;
                        said.say(null, "Startup is complete. Pipelines: " + pipelines(service));
                    }
                }
                return 0;
            } catch (InterruptedException e) {
                return 0; // how a program that runs this command on a thread stops it
            } finally {
                service.close();
                guard.close();
            }
        }
    }

    /** Before the pipelines stop, which can take seconds. */
    private static void closePorts(SqlService sql, Serving serving) {
        try {
            serving.close();
        } finally {
            sql.close();
        }
    }

    /** Nothing may be fetched from the state store or written to the log before this returns. */
    private KafkaLog openAsLeader(
            @Nullable FolderClaim claim, Leadership leadership, @Nullable Stage ready, Terminal terminal)
            throws InterruptedException {
        KafkaLog kafka = log.open(folder(), page, terminal);
        if (claim != null) {
            BrokerFolder.recordChoice(folder(), kafka.isOwn());
        }
        layout(claim == null && !kafka.isOwn() ? FolderClaim.marks(Path.of("")) : kafka.dataDirectory())
                .recordFormatIfNew();
        if (claim != null || kafka.isOwn()) {
            ProjectZone.store(ZoneId.systemDefault(), layout(kafka.dataDirectory()));
        }
        if (!kafka.isOwn()) { // so there is nothing to close after a failure
            ProjectLayout layout = layout(claim == null ? FolderClaim.marks(Path.of("")) : null);
            leadership.take(kafka.bootstrapServers(), layout, standby.waitsForLeader(), ready);
        }
        return kafka;
    }

    /** The broker admits users before the server has read the project. */
    private Supplier<RowPolicies> policiesAtStart(HttpAddress address, @Nullable Stage ready) {
        if (ready != null) {
            return ready.serving().tables()::policies;
        } else if (address.access() == null) {
            return () -> RowPolicies.NONE;
        }
        ProjectCatalog catalog = ProjectCatalog.read(
                folder(),
                variables(new Addresses("localhost:9092", SchemaRegistry.STANDARD_URL)),
                new ProjectCatalog.Options(runFolders, file -> false));
        ProjectPolicies declared = new ProjectPolicies(folder(), catalog, null);
        RowPolicies written = Protection.read(layout(log.existingData(folder())).protection())
                .map(stored ->
                        stored.declarePrivileges(declared, relation -> "").inForce(declared, role -> true))
                .orElseGet(declared::inForce);
        return () -> written;
    }

    /** What is said goes to whoever watches, and is written down for {@code millrace logs}. */
    private static final class Said {
        private final Terminal terminal;
        private volatile @Nullable Journal journal;

        private Said(Terminal terminal) {
            this.terminal = terminal;
        }

        private void say(@Nullable String pipeline, String text) {
            terminal.say(text);
            Journal written = journal;
            if (written != null) {
                written.write(pipeline, text);
            }
        }
    }

    private void announce(
            @Nullable FolderClaim claim,
            HttpAddress address,
            Serving serving,
            KafkaLog kafka,
            SchemaRegistry schemas,
            SqlService sql)
            throws IOException {
        if (claim != null) {
            claim.shareToken(
                    address.asksOwnMachine()
                            ? Objects.requireNonNull(address.access())
                                    .localToken()
                                    .text()
                            : null);
            claim.announce(new FolderClaim.Place(
                    ProcessHandle.current().pid(),
                    serving.url(),
                    kafka.bootstrapServers(),
                    schemas.url(),
                    log.loginFile(),
                    sql.url(),
                    schemas.publicUrl()));
        }
    }

    private static Stage stage(
            Project project, @Nullable Stage ready, Service service, HttpAddress address, Terminal terminal) {
        if (ready != null && !ready.isClosed()) {
            if (ready.isFor(project)) {
                return ready;
            }
            terminal.say(
                    "The address of the broker or the schema registry has changed, so pipelines start from their snapshots.");
            ready.close();
        }
        return new Stage(project, service, address, terminal);
    }

    /** The project as another process runs it. */
    private Project projectOf(FolderClaim.Place other) {
        Addresses addresses = new Addresses(log.given().orElse(other.broker()), other.registry());
        return project(addresses, log.existingData(folder()), folder());
    }

    private Project project(@Nullable FolderClaim claim, KafkaLog kafka, SchemaRegistry schemas) {
        Addresses addresses = new Addresses(kafka.bootstrapServers(), schemas.url());
        return project(addresses, kafka.dataDirectory(), claim == null ? Path.of("") : folder());
    }

    /**
     * State belongs to the log that it was computed from: both are there, or neither.
     *
     * @param ownLog the folder of a broker in this process; null with somebody else's
     * @param writable where state is kept with such a broker
     */
    private Project project(Addresses addresses, @Nullable Path ownLog, Path writable) {
        Path states = (ownLog == null ? writable.resolve(".millrace") : ownLog).resolve("pipelines");
        return new Project(
                folder(),
                variables(addresses),
                addresses.log(),
                ownLog != null,
                workers.count(),
                new PipelineStates(states, addresses, false),
                runFolders);
    }

    private Map<String, String> variables(Addresses addresses) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put(LogOptions.VARIABLE, addresses.log());
        all.put(LogOptions.REGISTRY_VARIABLE, addresses.registry());
        all.put("DATA", folder().toAbsolutePath().normalize().toString());
        all.putAll(dialect().asVariables());
        all.putAll(jsonStrings().asVariables());
        all.putAll(variables);
        return all;
    }

    private static String address(Serving serving, KafkaLog kafka, SchemaRegistry schemas) {
        return "Broker: " + kafka.bootstrapServers() + "   Page and API: " + serving.url() + "   Schema registry: "
                + Objects.requireNonNullElse(schemas.publicUrl(), schemas.url());
    }

    private static String forOthers(String url, KafkaLog kafka, boolean isSecured) {
        return "Other machines can reach " + url
                + kafka.outsideServers()
                        .map(servers -> " and the broker at " + servers)
                        .orElse("")
                + (isSecured ? ", with a login." : ", without a login.");
    }

    /** Such as {@code 3, 1 of them not running}. A file that is not planned yet may turn out to have no pipeline. */
    private static String pipelines(Service service) {
        List<PipelineStatus> all = service.statuses();
        long starting = countStarting(all);
        long troubled =
                all.stream().filter(status -> !status.state().isHealthy()).count() - starting;
        return all.size()
                + (starting == 0 ? "" : " at most")
                + (troubled == 0 ? "" : ", " + troubled + " of them not running")
                + (starting == 0 ? "" : ", " + starting + " still starting");
    }

    private static long countStarting(List<PipelineStatus> statuses) {
        return statuses.stream()
                .filter(status -> status.state() == PipelineStatus.State.STARTING)
                .count();
    }
}
