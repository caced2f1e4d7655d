package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.millrace.base.Json;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.log.Alerts;
import io.millrace.serve.log.DeadLetter;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.log.NewestLog;
import io.millrace.serve.objective.ObjectiveStatus;
import io.millrace.serve.pipeline.DiskForecast;
import io.millrace.serve.pipeline.MemoryReport;
import io.millrace.serve.pipeline.PipelineHistory;
import io.millrace.serve.pipeline.PipelineView;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.JsonBytes;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableQuery;
import io.millrace.serve.table.TableState;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything the page shows, on one stream: {@code status} once a second, and four times a second what has moved of
 * the shown table, the alerts and the dead letters.
 *
 * <p>The stream sends states, not changes: between two looks a thousand changes of a row are one, and a slow client
 * misses looks, never the newest state. So nothing is queued.
 *
 * <p>With {@code $patches=true}, as the page asks, there is no {@code history}, and each status after the first is a {@code patch} of the
 * previous one. Most of a large project's status, such as its columns and operators, does not change.
 */
final class LiveStream {

    private static final long LOOK_MILLIS = 250;
    private static final int TABLE_ROWS = 50;
    private static final int FEED_ROWS = 100;

    private final TableRoutes tables;
    private final StatusSampler sampler;
    private final Alerts alerts;
    private final Alerting alerting;
    private final DeadLetters deadLetters;
    private final TopicFollower follower;
    private final String logAddress;
    private final Function<UserRights, MemoryReport> memory;
    private final TopicRights rights;
    private final StreamSlots slots;
    private final LiveViews views = new LiveViews();

    LiveStream(
            TableRoutes tables,
            StatusSampler sampler,
            Alerts alerts,
            Alerting alerting,
            DeadLetters deadLetters,
            TopicFollower follower,
            String logAddress,
            Function<UserRights, MemoryReport> memory,
            TopicRights rights,
            StreamSlots slots) {
        this.tables = tables;
        this.sampler = sampler;
        this.alerts = alerts;
        this.alerting = alerting;
        this.deadLetters = deadLetters;
        this.follower = follower;
        this.logAddress = logAddress;
        this.memory = memory;
        this.rights = rights;
        this.slots = slots;
    }

    List<Route> routes() {
        return List.of(Route.get("/api/live", slots.handler(this::open)));
    }

    record Status(
            long atMillis,
            String logAddress,
            @Nullable String logProblem,
            List<PipelineView> pipelines,
            List<TableRoutes.TableView> tables,
            long alerts,
            long deadLetters,
            long firingAlerts,
            List<ObjectiveStatus> objectives,
            MemoryReport memory,
            DiskForecast.@Nullable Report disk,
            int processors) {}

    record DeadLetterNews(long total, List<DeadLetter> deadLetters) {}

    /** What one client has been sent. */
    private static final class Sent {
        private long sample = -1;
        private long tableSequence = -1;
        private List<String> staleness = List.of();
        private long alerts = -1;
        private long deadLetters = -1;
        private boolean history;
        private final boolean takesPatches;
        private @Nullable JsonNode status;

        Sent(boolean takesPatches) {
            this.takesPatches = takesPatches;
        }
    }

    private StreamSlots.Body open(Context context) {
        Map<String, List<String>> parameters = new LinkedHashMap<>(context.queryParamMap());
        List<String> names = parameters.remove("table");
        boolean takesPatches = parameters.remove("$patches", List.of("true"));
        ServedTable table = names == null ? null : tables.findWhole(context, names.get(0));
        TableQuery query = table == null ? null : TableQuery.parse(table.descriptor(), parameters, TABLE_ROWS);
        Supplier<UserRights> user = rights.following(context);
        return events -> stream(events, new Sent(takesPatches), user, table, query);
    }

    private void stream(
            EventStream events,
            Sent sent,
            Supplier<UserRights> caller,
            @Nullable ServedTable table,
            @Nullable TableQuery query)
            throws IOException, InterruptedException {
        while (slots.open() && (table == null || !table.hasEnded())) {
            UserRights user = caller.get();
            if (table != null && !user.mayRead(table.descriptor())) {
                return;
            }
            sendStatus(events, sent, user);
            if (table != null && query != null) {
                sendTable(events, sent, table, query);
            }
            sendAlerts(events, sent, user);
            sendDeadLetters(events, sent, user);
            events.flush();
            Thread.sleep(LOOK_MILLIS);
        }
    }

    private void sendStatus(EventStream events, Sent sent, UserRights user) throws IOException {
        StatusSampler.Sample sample = sampler.newest();
        if (sample.number() == sent.sample) {
            return;
        }
        sent.sample = sample.number();
        if (!sent.history && !sent.takesPatches) {
            sent.history = true;
            Map<String, List<PipelineHistory.Point>> histories = new LinkedHashMap<>();
            for (PipelineView view : sample.pipelines()) {
                histories.put(
                        view.summary().name(), sampler.history(view.summary().name()));
            }
            histories.keySet().removeIf(rights.hiddenFrom(user)::hidesPipeline);
            events.event("history", Json.bytes(histories));
        }
        Object status = rights.withholdProblems(
                user,
                new Status(
                        sample.atMillis(),
                        logAddress,
                        follower.problem(),
                        sample.pipelines(),
                        tables.list(user),
                        alerts.count(),
                        deadLetters.count(),
                        alerting.board().firing(),
                        alerting.objectives(),
                        memory.apply(user),
                        sampler.disk(),
                        Runtime.getRuntime().availableProcessors()));
        JsonNode previous = sent.status;
        JsonNode tree = sent.takesPatches ? Json.mapper().valueToTree(status) : null;
        sent.status = tree;
        if (previous == null || tree == null) {
            events.event("status", Json.bytes(status));
        } else {
            JsonNode patch = JsonPatches.between(previous, tree);
            events.event("patch", Json.bytes(patch == null ? Map.of() : patch));
        }
    }

    private void sendTable(EventStream events, Sent sent, ServedTable table, TableQuery query) throws IOException {
        if (table.state().word() == TableState.Word.LOADING) {
            return;
        }
        LiveViews.View view = views.view(tables, table, query);
        if (view.sequence() != sent.tableSequence || !view.staleness().equals(sent.staleness)) {
            sent.staleness = view.staleness();
            sent.tableSequence = view.sequence();
            events.event("table", view.json());
        }
    }

    private void sendAlerts(EventStream events, Sent sent, UserRights user) throws IOException {
        NewestLog.Slice<Alerts.Alert> news = alerts.newest(Math.max(0, sent.alerts), FEED_ROWS);
        if (news.upTo() == sent.alerts) {
            return;
        }
        sent.alerts = news.upTo();
        JsonBytes json =
                new JsonBytes().ascii("{\"total\":").number(news.upTo()).ascii(",\"alerts\":[");
        List<Alerts.Alert> entries = news.entries().stream()
                .filter(alert -> tables.isReadable(user, alert.table()))
                .toList();
        for (int i = 0; i < entries.size(); i++) {
            Alerts.Alert alert = entries.get(i);
            json.ascii(i == 0 ? "{\"number\":" : ",{\"number\":").number(alert.number());
            json.ascii(",\"table\":").quoted(alert.table());
            json.ascii(",\"timestamp\":").number(alert.timestampMillis());
            json.ascii(",\"row\":").raw(alert.row()).ascii("}");
        }
        events.event("alerts", json.ascii("]}").toByteArray());
    }

    private void sendDeadLetters(EventStream events, Sent sent, UserRights user) throws IOException {
        NewestLog.Slice<DeadLetter> news = deadLetters.newest(Math.max(0, sent.deadLetters), FEED_ROWS);
        if (news.upTo() != sent.deadLetters) {
            sent.deadLetters = news.upTo();
            events.event(
                    "dead-letters",
                    Json.bytes(new DeadLetterNews(news.upTo(), PipelineRoutes.readable(user, news.entries()))));
        }
    }
}
