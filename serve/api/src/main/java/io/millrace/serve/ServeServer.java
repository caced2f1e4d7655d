package io.millrace.serve;

import io.millrace.base.DiskSpace;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.browse.Browsing;
import io.millrace.serve.browse.ProtobufReaders;
import io.millrace.serve.browse.Resender;
import io.millrace.serve.browse.Schemas;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.HttpApi;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.log.Alerts;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.FollowedTables;
import io.millrace.serve.log.KafkaLogClients;
import io.millrace.serve.log.LogClients;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.log.TopicReaders;
import io.millrace.serve.pipeline.BackupControl;
import io.millrace.serve.pipeline.CheckControl;
import io.millrace.serve.pipeline.CpuMeter;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.project.ShownProject;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.table.ServedTables;
import io.millrace.spill.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A running serving process: tables that follow their topics, the HTTP API over them, the live page and the metrics.
 *
 * <p>Starting does not wait for the log: the page is there at once, and says so while the log is away.
 */
public final class ServeServer implements AutoCloseable {

    private final LogClients clients;
    private final TopicFollower follower;
    private final EventWriter writer;
    private final Alerts alerts = new Alerts();
    private final DeadLetters deadLetters = new DeadLetters();
    private final FollowedTables followed;
    private final ServedTables tables;
    private final StatusSampler sampler;

    private final Browsing browsing;
    private final BrokerAcls acls;
    private final Alerting alerting;
    private final Function<HttpAddress, HttpApi> api;
    private volatile @Nullable HttpApi http;
    private volatile @Nullable SqlQueries sql;
    private volatile @Nullable BackupControl backups;
    private volatile @Nullable CheckControl checks;
    private volatile @Nullable VerifyControl verifications;
    private volatile ShownProject project = ShownProject.NONE;
    private final AtomicBoolean closed = new AtomicBoolean();

    private ServeServer(
            ServeOptions options,
            LogClients clients,
            Supplier<List<PipelineStatus>> pipelines,
            PipelineControl control) {
        this.clients = clients;
        this.follower = clients.newFollower();
        this.writer = new EventWriter(clients);
        MemoryBudget budget = options.tableBytes() == ServeOptions.PROCESS_BUDGET
                ? MemoryBudget.ofProcess()
                : new MemoryBudget(options.tableBytes());
        this.followed = new FollowedTables(follower, clients, alerts, budget, options.tableFolder());
        this.tables = new ServedTables(followed);
        this.sampler = new StatusSampler(pipelines, control::hasLoadedPipelines, tables);

        TopicReaders readers = new TopicReaders(clients);
        this.browsing = new Browsing(clients, readers, new Schemas(), new Resender(follower, writer, readers));
        this.acls = new BrokerAcls(clients, tables);
        this.alerting = new Alerting(follower, writer, readers, tables, pipelines);
        this.api = address -> HttpApi.start(
                address,
                new HttpApi.Parts(
                        () -> sql,
                        tables,
                        sampler,
                        control,
                        alerts,
                        deadLetters,
                        follower,
                        writer,
                        alerting,
                        browsing,
                        acls,
                        clients.address(),
                        budget,
                        () -> disk(options.tableFolder()),
                        () -> backups,
                        () -> checks,
                        () -> verifications,
                        () -> project),
                new HttpApi.Limits(
                        options.maxBodyBytes(),
                        options.maxEventBytes(),
                        options.streams(),
                        options.queuedChanges(),
                        options.heartbeatMillis()));
        follower.follow(DeadLetters.TOPIC, deadLetters);
        follower.start();
        sampler.measureDisk(() -> disk(options.tableFolder()));
        sampler.start();
    }

    /** Tables keep their files beside the state of pipelines, which an embedded broker keeps beside its log. */
    private static @Nullable DiskSpace disk(@Nullable Path tableFolder) {
        return tableFolder == null ? null : DiskSpace.of(tableFolder);
    }

    /**
     * Starts serving.
     *
     * @param pipelines asked once a second, on a thread of the server, for the pipelines to show; it must not block
     */
    public static ServeServer start(ServeOptions options, Supplier<List<PipelineStatus>> pipelines) {
        return start(options, pipelines, PipelineControl.NONE);
    }

    /**
     * Starts serving.
     *
     * @param pipelines asked once a second, on a thread of the server, for the pipelines to show; it must not block
     * @param control starts and stops them
     */
    public static ServeServer start(
            ServeOptions options, Supplier<List<PipelineStatus>> pipelines, PipelineControl control) {
        return prepare(options, pipelines, control).listen(options.address());
    }

    /** The same without a port: tables are read, and nobody is answered until {@link #listen}. */
    public static ServeServer prepare(
            ServeOptions options, Supplier<List<PipelineStatus>> pipelines, PipelineControl control) {
        return new ServeServer(
                options,
                new KafkaLogClients(options.bootstrapServers(), options.clientProperties(), options.maxEventBytes()),
                pipelines,
                control);
    }

    static ServeServer start(ServeOptions options, LogClients clients, Supplier<List<PipelineStatus>> pipelines) {
        return start(options, clients, pipelines, PipelineControl.NONE);
    }

    /** Starts serving over a log that the caller brings; the server closes it. */
    static ServeServer start(
            ServeOptions options,
            LogClients clients,
            Supplier<List<PipelineStatus>> pipelines,
            PipelineControl control) {
        return new ServeServer(options, clients, pipelines, control).listen(options.address());
    }

    /** Answers at this address from now on, in place of where it did; closes the server if it cannot. */
    public ServeServer listen(HttpAddress address) {
        try {
            stopListening();
            http = api.apply(address);
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void stopListening() {
        HttpApi listening = http;
        if (listening != null) {
            listening.close();
        }
    }

    private HttpApi http() {
        return Objects.requireNonNull(http, "the server does not listen yet");
    }

    /** Reads from now on which tables other processes write. */
    public TableCatalog followCatalog() {
        return new TableCatalog(follower, tables);
    }

    /** The tables served; register a descriptor to serve one more. */
    public ServedTables tables() {
        return tables;
    }

    /** Where the tables get their rows from. */
    public FollowedTables followedTables() {
        return followed;
    }

    /** Who may read which table. */
    public BrokerAcls acls() {
        return acls;
    }

    /** Has {@code POST /api/sql} answered from now on. */
    public void answerSql(SqlQueries queries) {
        sql = queries;
    }

    /** Adds CPU time to the status of pipelines from now on. */
    public void measureCpu(CpuMeter meter) {
        sampler.measureCpu(meter);
    }

    /** Has {@code /api/backups} answered from now on. */
    public void answerBackups(BackupControl control) {
        backups = control;
    }

    /** Has {@code /api/check} answered from now on. */
    public void answerChecks(CheckControl control) {
        checks = control;
    }

    /** Has {@code /api/verify} answered, and differences reported by {@code /health}, from now on. */
    public void answerVerifications(VerifyControl control) {
        verifications = control;
    }

    /** Shows the graph and the dashboards of a project from now on. */
    public void showProject(ShownProject shown) {
        project = shown;
    }

    /** Alerts are shown from the start, and sent only once somebody starts that. */
    public Alerting alerting() {
        return alerting;
    }

    /** Shows the schemas of this registry, and decodes events by them. */
    public void showSchemas(String registryUrl, ProtobufReaders protobuf) {
        browsing.schemas().readFrom(registryUrl, protobuf);
    }

    /** The port that is bound. */
    public int port() {
        return http().listener().port();
    }

    /** Whether the asked port was taken and another one is bound: worth telling the user. */
    public boolean portMoved() {
        return http().listener().isOnOtherPort();
    }

    /** The page's address for this machine; the API is below it. */
    public String url() {
        return http().listener().url();
    }

    /** Every route as {@code GET /path}. */
    List<String> routes() {
        return http().describeRoutes();
    }

    /** Stops within two seconds, and a few more while an alert is being sent or checkpoints are written; safe to call twice. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            alerting.close();
            sampler.close();

            try {
                stopListening(); // fails if a request outlasts its time limit
            } finally {
                browsing.readers().close();
                followed.close();
                follower.close();
                writer.close();
                clients.close();
            }
        }
    }
}
