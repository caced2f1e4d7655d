package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.alert.AlertBoard;
import io.millrace.serve.alert.Alerting;
import io.millrace.serve.alert.Problem;
import io.millrace.serve.alert.ReceiverStatus;
import io.millrace.serve.alert.Signature;
import io.millrace.serve.alert.Silence;
import io.millrace.serve.log.Spans;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Alerts, silences and objectives. */
final class AlertRoutes {
    private static final long LONGEST_SILENCE_MILLIS = TimeUnit.DAYS.toMillis(366);

    private final Alerting alerting;
    private final AlertBoard board;
    private final ServedTables tables;
    private final TopicRights rights;

    AlertRoutes(Alerting alerting, ServedTables tables, TopicRights rights) {
        this.alerting = alerting;
        this.board = alerting.board();
        this.tables = tables;
        this.rights = rights;
    }

    /**
     * @param counts by state, of all that pass the other filters
     * @param user who has logged in; null where nobody has to
     */
    record AlertList(
            List<AlertBoard.View> alerts,
            int matched,
            Map<String, Integer> counts,
            List<ReceiverStatus> receivers,
            @Nullable String user) {}

    List<Route> routes() {
        return List.of(
                Route.get("/api/alerts", this::list),
                Route.post(
                        "/api/alerts/{id}/acknowledgement",
                        context ->
                                acknowledge(context, signature(context, Arguments.ofBody(context, "by", "comment")))),
                Route.delete("/api/alerts/{id}/acknowledgement", context -> acknowledge(context, null)),
                Route.post(
                        "/api/alerts/acknowledgements",
                        context -> acknowledgeAll(
                                context, signature(context, Arguments.ofBody(context, "by", "comment")))),
                Route.delete("/api/alerts/acknowledgements", context -> acknowledgeAll(context, null)),
                Route.get("/api/silences", this::silences),
                Route.post("/api/silences", this::silence),
                Route.delete("/api/silences/{id}", this::endSilence),
                Route.get(
                        "/api/objectives",
                        context -> JsonResponses.answer(
                                context,
                                rights.withholdNames(
                                        rights.of(context), Map.of("objectives", alerting.objectives())))));
    }

    private void list(Context context) {
        Arguments asked = Arguments.ofQuery(context, "state", "source", "pipeline", "search", "limit");
        JsonResponses.answer(context, find(context, asked, asked.limit(10_000)));
    }

    private AlertList find(Context context, Arguments asked, int limit) {
        Map<String, Integer> counts = new LinkedHashMap<>(Map.of("open", 0));
        Stream.of(AlertBoard.State.values()).forEach(state -> counts.put(state.word(), 0));
        String wanted = asked.text("state", "open");
        if (!counts.containsKey(wanted)) {
            throw asked.wrong("There is no state '" + wanted + "'.", NearestName.hint(wanted, counts.keySet(), ""));
        }
        String search = asked.text("search", "").toLowerCase(Locale.ROOT);
        board.awaitLoaded();
        List<AlertBoard.View> matched = new ArrayList<>();
        for (AlertBoard.View alert : board.alerts(rights.of(context)::mayReadTableOf)) {
            Problem problem = alert.problem();
            if (asked.admits("source", alert.source())
                    && asked.admits("pipeline", alert.pipeline())
                    && (search.isEmpty()
                            || String.join(
                                            "\n",
                                            problem.title(),
                                            problem.text(),
                                            problem.severity(),
                                            problem.labels().toString())
                                    .toLowerCase(Locale.ROOT)
                                    .contains(search))) {
                List<String> states = alert.resolvedMillis() == null
                        ? List.of("open", alert.state().word())
                        : List.of(alert.state().word());
                states.forEach(state -> counts.merge(state, 1, Integer::sum));
                if (states.contains(wanted)) {
                    matched.add(alert);
                }
            }
        }
        return new AlertList(
                matched.stream().limit(limit).toList(),
                matched.size(),
                counts,
                alerting.receivers(),
                Caller.of(context).user());
    }

    /** An alert that somebody has acknowledged keeps that signature. */
    private void acknowledgeAll(Context context, @Nullable Signature signature) {
        Arguments asked = Arguments.ofQuery(context, "state", "source", "pipeline", "search");
        if (asked.text("source") == null) {
            throw asked.wrong("The parameter 'source' is missing.", "Name a table of alerts.");
        }
        List<String> ids = find(context, asked, Integer.MAX_VALUE).alerts().stream()
                .filter(alert ->
                        alert.resolvedMillis() == null && (alert.acknowledged() == null) != (signature == null))
                .map(AlertBoard.View::id)
                .toList();
        board.acknowledgeAll(ids, signature);
        JsonResponses.answer(context, Map.of("changed", ids.size()));
    }

    private void acknowledge(Context context, @Nullable Signature signature) {
        String id = context.pathParam("id");
        Supplier<ApiException> unknown =
                () -> ApiException.unknown("alert", id, List.of(), "GET /api/alerts lists the alerts.");
        board.awaitLoaded();
        if (board.alerts(rights.of(context)::mayReadTableOf).stream()
                .noneMatch(alert -> alert.id().equals(id))) {
            throw unknown.get();
        }
        board.acknowledge(id, signature);
        JsonResponses.answer(context, board.find(id).orElseThrow(unknown));
    }

    private static Signature signature(Context context, Arguments asked) {
        return new Signature(asked.author(context), System.currentTimeMillis(), asked.text("comment", ""));
    }

    /** Labels are values of rows, so a silence is for those who may read its table. */
    private void silences(Context context) {
        board.awaitLoaded();
        UserRights user = rights.of(context);
        JsonResponses.answer(
                context,
                Map.of(
                        "silences",
                        board.silences().stream()
                                .filter(silence -> Optional.ofNullable(silence.source())
                                        .flatMap(tables::find)
                                        .map(table -> user.mayRead(table.descriptor()))
                                        .orElse(Alerting.OBJECTIVES.equals(silence.source())
                                                || silence.labels().isEmpty()
                                                || user.mayReadAll()))
                                .toList()));
    }

    private void silence(Context context) throws IOException {
        Arguments asked = Arguments.ofBody(context, "for", "source", "labels", "by", "comment");
        long millis;
        try {
            millis = Spans.millis(asked.text("for", ""), "Field 'for'");
        } catch (MillraceException e) {
            throw asked.wrong(e.getMessage() + ".", String.valueOf(e.hint()));
        }
        if (millis <= 0 || millis > LONGEST_SILENCE_MILLIS) {
            throw asked.wrong("A silence needs a duration of at most one year.", "Write for example \"for\": \"2 h\".");
        }
        String source = asked.text("source");
        Map<String, String> labels = asked.texts("labels");
        Map<String, List<String>> known = new TreeMap<>(Map.of(Alerting.OBJECTIVES, List.of("pipeline", "objective")));
        tables.all().stream()
                .map(ServedTable::descriptor)
                .filter(TableDescriptor::alert)
                .forEach(table -> known.put(
                        table.name(),
                        table.columns().stream().map(TableColumn::name).toList()));
        if (source != null && !known.containsKey(source)) {
            throw ApiException.unknown("source", source, List.copyOf(known.keySet()), "Name a table of alerts.");
        }
        List<String> names = source == null
                ? known.values().stream().flatMap(List::stream).distinct().toList()
                : known.get(source);
        for (String label : labels.keySet()) {
            if (!names.contains(label) && !label.equals("millrace")) {
                throw asked.wrong(
                        "No such alert has a '" + label + "'.",
                        NearestName.hint(label, names, "Name a column of its table."));
            }
        }
        Signature made = signature(context, asked);
        Silence silence = new Silence(UUID.randomUUID().toString(), source, labels, made.atMillis() + millis, made);
        board.silence(silence);
        JsonResponses.answer(context, silence);
    }

    private void endSilence(Context context) {
        String id = context.pathParam("id");
        board.awaitLoaded();
        Silence silence = board.silences().stream()
                .filter(one -> one.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        ApiException.unknown("silence", id, List.of(), "GET /api/silences lists the active silences."));
        board.endSilence(id);
        JsonResponses.answer(context, silence);
    }
}
