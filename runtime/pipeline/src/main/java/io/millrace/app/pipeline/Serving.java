package io.millrace.app.pipeline;

import io.millrace.connect.protobuf.ProtobufFields;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedIndex;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.ServeServer;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.notify.Receiver;
import io.millrace.serve.objective.Objective;
import io.millrace.serve.pipeline.BackupControl;
import io.millrace.serve.pipeline.CheckControl;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.project.DashboardFolder;
import io.millrace.serve.project.ShownProject;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.table.ColumnTypes;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The page and the API of this process, and what they show. */
public final class Serving implements AutoCloseable {
    private final ServeServer server;
    private final List<RunningPipeline> pipelines;
    private final Runnable unsubscribe;
    private PipelineAlerts alerts = PipelineAlerts.none();

    private Serving(ServeServer server, ServeOptions options, List<RunningPipeline> pipelines) {
        this.unsubscribe = TableSubscriber.subscribe(server.followedTables(), options.bootstrapServers());
        this.server = server;
        this.pipelines = pipelines;
        server.measureCpu(new PipelineThreads());
    }

    /** Starts on the port, or on any free one if it is taken. */
    public static Serving start(ServeOptions options, Terminal terminal) {
        List<RunningPipeline> pipelines = new CopyOnWriteArrayList<>();
        ServeServer server = ServeServer.start(options, () -> statuses(pipelines));
        tellPort(server, options.address().port(), terminal);
        return new Serving(server, options, pipelines);
    }

    /** Starts in the same way, and shows the pipelines of somebody who also controls them. */
    public static Serving start(
            ServeOptions options,
            Supplier<List<PipelineStatus>> pipelines,
            PipelineControl control,
            Terminal terminal) {
        ServeServer server = ServeServer.start(options, pipelines, control);
        tellPort(server, options.address().port(), terminal);
        return new Serving(server, options, new CopyOnWriteArrayList<>());
    }

    /** The same, but nobody is answered until {@link #listen}. */
    public static Serving prepare(
            ServeOptions options, Supplier<List<PipelineStatus>> pipelines, PipelineControl control) {
        return new Serving(ServeServer.prepare(options, pipelines, control), options, new CopyOnWriteArrayList<>());
    }

    /** On the port, or on any free one if it is taken. */
    public void listen(HttpAddress address, Terminal terminal) {
        tellPort(server.listen(address), address.port(), terminal);
    }

    /** On the port of the process that this one takes over from; whether the system allows that. */
    public boolean listenBeside(HttpAddress address) {
        return !server.listen(address.shared()).portMoved();
    }

    /** Reads from now on which tables other processes write. */
    public TableCatalog followCatalog() {
        return server.followCatalog();
    }

    private static void tellPort(ServeServer server, int wanted, Terminal terminal) {
        if (server.portMoved()) {
            terminal.say("Port " + wanted + " is taken; the page is on port " + server.port() + " instead.");
        }
    }

    private static List<PipelineStatus> statuses(List<RunningPipeline> pipelines) {
        return pipelines.stream().map(RunningPipeline::status).toList();
    }

    /** Serves the tables that a script writes with the connector {@code served}. */
    public List<ServedTable> serve(PlannedScript script) {
        List<ServedTable> served = new ArrayList<>();
        for (PlannedTable table : script.tables()) {
            if (table.isServed()) {
                served.add(server.tables().register(descriptor(table)));
            }
        }
        return served;
    }

    /** The same, with the alerts and objectives of a pipeline if this process sends any. */
    public List<ServedTable> serve(String pipeline, PlannedScript script) {
        alerts.check(pipeline, script);
        List<ServedTable> served = serve(script);
        alerts.declare(pipeline, script);
        return served;
    }

    /** The tables that are served. */
    public ServedTables tables() {
        return server.tables();
    }

    /** @param catalog the project's newest SQL, which has its collations and the labels of its enums; null where that is not known */
    public void showTypes(Supplier<@Nullable ProjectCatalog> catalog) {
        Supplier<UserTypes> types = () -> Optional.ofNullable(catalog.get())
                .map(known -> known.forReads().types())
                .orElse(UserTypes.NONE);
        tables().setTypes(new ColumnTypes(
                type -> types.get().labels(type),
                type -> types.get().collations().findOrDefault(type)));
    }

    public BrokerAcls acls() {
        return server.acls();
    }

    public void answerBackups(BackupControl control) {
        server.answerBackups(control);
    }

    public void answerChecks(CheckControl control) {
        server.answerChecks(control);
    }

    public void answerVerifications(VerifyControl control) {
        server.answerVerifications(control);
    }

    /**
     * Shows the graph and the dashboards of a project.
     *
     * @param catalog its newest SQL; null until that has been read
     */
    public void showProject(Path folder, Supplier<@Nullable ProjectCatalog> catalog, ShownProject.Writers writers) {
        server.showProject(new ShownProject(new DashboardFolder(folder), CatalogOutline.following(catalog), writers));
    }

    /** The same for a script that runs as one pipeline, named after its file. The dashboards are beside the file, and read-only. */
    public void showProject(Path file, Script script) {
        ProjectCatalog catalog = new ProjectCatalog(
                List.of(ProjectFile.read(
                        String.valueOf(file.getFileName()), () -> script.files().get(0), script.variables())),
                script.variables(),
                new ProjectCatalog.Options(List.of(), any -> true));
        showTypes(() -> catalog);
        showProject(file.resolveSibling(""), () -> catalog, ShownProject.Writers.NOBODY);
    }

    void answerSql(SqlQueries queries) {
        server.answerSql(queries);
    }

    /**
     * A served table as its declaration says.
     *
     * @throws MillraceException if its option {@code indexes} or {@code default-order} is wrong
     */
    public static TableDescriptor descriptor(PlannedTable table) {
        List<TableColumn> columns = table.columns().stream()
                .filter(column -> column.kind() == PlannedTable.Kind.PHYSICAL)
                .map(column -> new TableColumn(column.name(), column.type()))
                .toList();
        String topic = ConnectorSet.topicOf(table);
        TableDescriptor descriptor = table.primaryKey().isEmpty()
                ? TableDescriptor.appendOnly(table.name(), columns, topic)
                : TableDescriptor.keyed(table.name(), columns, table.primaryKey(), topic);
        descriptor = descriptor.indexedBy(table.options().getOrDefault(ServedIndex.OPTION, ""));
        String order = table.options().get("default-order");
        descriptor = order == null ? descriptor : ordered(descriptor, order);
        return table.raisesAlerts() ? descriptor.asAlerts() : descriptor;
    }

    private static TableDescriptor ordered(TableDescriptor table, String order) {
        try {
            return table.orderedBy(order.strip().split("\\s*,\\s*", -1));
        } catch (QueryException e) {
            throw new MillraceException(
                    ErrorCode.OPTION,
                    "Option 'default-order' of table '" + table.name() + "' is not valid: " + e.getMessage(),
                    "List columns of the table, with a minus for descending order, as in '-revenue,country'.",
                    e);
        }
    }

    /**
     * Raises and sends alerts from now on; for the one process that runs the pipelines. Returns at once.
     *
     * @param objectives by pipeline, in place of those in its SQL
     * @param pageUrl where messages send their readers
     */
    public PipelineAlerts sendAlerts(
            List<Receiver> receivers, Map<String, List<Objective>> objectives, String pageUrl) {
        server.alerting().start(receivers, pageUrl);
        alerts = new PipelineAlerts(server.alerting()::declare, receivers, objectives);
        return alerts;
    }

    /** Shows the schemas of a registry on the page. */
    public void showSchemas(String registryUrl) {
        server.showSchemas(registryUrl, ProtobufFields::reader);
    }

    /** Shows a pipeline on the page. */
    public void show(RunningPipeline pipeline) {
        pipelines.add(pipeline);
    }

    /** Waits until the served tables have caught up with their topics; whether they have. */
    public boolean awaitCurrent(Duration timeout) {
        return server.tables().awaitCurrent(timeout);
    }

    public String url() {
        return server.url();
    }

    @Override
    public void close() {
        unsubscribe.run();
        server.close();
    }
}
