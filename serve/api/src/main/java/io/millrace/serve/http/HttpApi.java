package io.millrace.serve.http;

import io.millrace.base.DiskSpace;
import io.millrace.base.Webhooks;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.alert.AlertMetrics;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.browse.Browsing;
import io.millrace.serve.log.Alerts;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.pipeline.BackupControl;
import io.millrace.serve.pipeline.CheckControl;
import io.millrace.serve.pipeline.DiskMetrics;
import io.millrace.serve.pipeline.MemoryReport;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PrometheusMetrics;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.pipeline.VerifyControl;
import io.millrace.serve.project.ShownProject;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ServedTables;
import io.millrace.spill.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The whole HTTP side of the serving process: API, live page, metrics. */
public final class HttpApi implements AutoCloseable {

    /** Each open page of the server holds a thread. Change streams hold none. */
    private static final int MAX_PAGES = 64;

    private final StreamSlots slots;
    private final ChangeStreams streams;
    private final HttpListener server;
    private final WebhookRefusals webhookRefusals = new WebhookRefusals();
    private final List<Route> routes;

    /** What the routes read and write. */
    public record Parts(
            Supplier<@Nullable SqlQueries> sql,
            ServedTables tables,
            StatusSampler sampler,
            PipelineControl control,
            Alerts alerts,
            DeadLetters deadLetters,
            TopicFollower follower,
            EventWriter writer,
            Alerting alerting,
            Browsing browsing,
            BrokerAcls acls,
            String logAddress,
            MemoryBudget budget,
            Supplier<@Nullable DiskSpace> disk,
            Supplier<@Nullable BackupControl> backups,
            Supplier<@Nullable CheckControl> checks,
            Supplier<@Nullable VerifyControl> verifications,
            Supplier<ShownProject> project) {}

    /**
     * @param streams clients that may hold a stream open at once
     * @param queuedChanges changes that may wait for one client before it is dropped
     */
    public record Limits(int maxBodyBytes, int maxEventBytes, int streams, int queuedChanges, long heartbeatMillis) {}

    private HttpApi(HttpAddress address, Parts parts, Limits limits) {
        int pages = Math.min(MAX_PAGES, limits.streams());
        this.slots = new StreamSlots(pages);
        this.streams = new ChangeStreams(parts.tables(), limits);
        this.routes =
                routes(parts, limits, new TopicRights(address.access(), parts.acls(), parts.tables(), parts.sampler()));
        this.server = HttpServer.start(address, pages + WebhookRoutes.MAX_REQUESTS, routes, webhookRefusals::refused);
        Webhooks.addServer(server);
    }

    /** Starts on the port, or on any free one when it is taken. */
    public static HttpApi start(HttpAddress address, Parts parts, Limits limits) {
        return new HttpApi(address, parts, limits);
    }

    /** Where it is reached. */
    public HttpListener listener() {
        return server;
    }

    /** Every route as {@code GET /path}. */
    public List<String> describeRoutes() {
        return routes.stream().map(route -> route.method() + " " + route.path()).toList();
    }

    @Override
    public void close() {
        Webhooks.removeServer(server);
        webhookRefusals.close();
        streams.close();
        slots.close();
        server.close();
    }

    private List<Route> routes(Parts parts, Limits limits, TopicRights rights) {
        CsvDownloads downloads = new CsvDownloads();
        TableRoutes tables =
                new TableRoutes(parts.tables(), parts.sampler(), parts.control(), rights, streams, downloads);
        Function<UserRights, MemoryReport> memory =
                user -> MemoryReport.of(parts.budget(), table -> tables.isReadable(user, table));
        PageFiles page = new PageFiles();
        List<Route> routes = new ArrayList<>(tables.routes());
        routes.addAll(new SqlRoutes(parts.sql(), rights, downloads).routes());
        routes.addAll(new FeatureRoutes(tables).routes());
        routes.addAll(new WebhookRoutes(webhookRefusals).routes());
        routes.addAll(new TopicRoutes(parts.writer(), rights, limits.maxBodyBytes(), limits.maxEventBytes()).routes());
        routes.addAll(new PipelineRoutes(parts.sampler(), parts.follower(), parts.deadLetters(), rights, metrics(parts))
                .routes());
        routes.add(Route.get(
                "/api/memory",
                context -> JsonResponses.answer(
                        context, rights.withholdNames(rights.of(context), memory.apply(rights.of(context))))));
        routes.addAll(new AlertRoutes(parts.alerting(), parts.tables(), rights).routes());
        routes.addAll(new BrowseRoutes(parts.browsing(), parts.writer(), tables, rights).routes());
        routes.addAll(new LetterRoutes(parts.browsing(), parts.writer(), rights, limits.maxEventBytes()).routes());
        routes.addAll(new ControlRoutes(parts.control(), parts.sampler()).routes());
        routes.addAll(new BackupRoutes(parts.backups()).routes());
        routes.addAll(new CheckRoutes(parts.checks()).routes());
        routes.addAll(new VerifyRoutes(parts.verifications(), rights).routes());
        routes.addAll(new ProjectRoutes(parts.project(), rights).routes());
        routes.addAll(new LiveStream(
                        tables,
                        parts.sampler(),
                        parts.alerts(),
                        parts.alerting(),
                        parts.deadLetters(),
                        parts.follower(),
                        parts.logAddress(),
                        memory,
                        rights,
                        slots)
                .routes());
        routes.add(Route.get("/api/openapi.json", context -> JsonResponses.answer(context, page.openApi())));
        routes.addAll(new HealthRoutes(
                        parts.follower()::problem,
                        parts.disk(),
                        parts.verifications(),
                        parts.sampler(),
                        parts.control(),
                        parts.tables(),
                        rights)
                .routes());
        routes.addAll(page.routes());
        return routes;
    }

    /** Made at the first scrape: a process that nobody scrapes need not pay for it at start. */
    private static Supplier<PrometheusMetrics> metrics(Parts parts) {
        return new Supplier<>() {
            private @Nullable PrometheusMetrics made;

            @Override
            public synchronized PrometheusMetrics get() {
                if (made == null) {
                    made = new PrometheusMetrics(
                            parts.sampler(),
                            parts.tables(),
                            parts.deadLetters(),
                            () -> Stream.of(
                                            AlertMetrics.read(parts.alerting()),
                                            DiskMetrics.of(parts.disk().get()),
                                            MemoryReport.of(parts.budget(), table -> true)
                                                    .measures())
                                    .flatMap(List::stream)
                                    .toList());
                }
                return made;
            }
        };
    }
}
