package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.data.MillraceException;
import io.millrace.serve.pipeline.ChangeControl;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.StatusSampler;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starting and stopping pipelines, for the command line of the same machine. */
final class ControlRoutes {

    private static final String APPLY = "apply";
    private static final long MAX_WAIT_SECONDS = 60;

    private final PipelineControl control;
    private final StatusSampler sampler;

    ControlRoutes(PipelineControl control, StatusSampler sampler) {
        this.control = control;
        this.sampler = sampler;
    }

    /** The pipeline after what was asked for. */
    record Outcome(String name, PipelineStatus.State state, PipelineStatus.@Nullable Problem problem, long revision) {}

    /** @param changing the pipelines that have yet to reach it */
    record Revision(long revision, List<String> changing) {}

    /** The same after a rewind. */
    record Rewound(
            String name,
            PipelineStatus.State state,
            PipelineStatus.@Nullable Problem problem,
            long pointMillis,
            List<String> notes,
            long revision) {}

    List<Route> routes() {
        return List.of(
                Route.post("/api/plan", this::plan),
                Route.post(
                        "/api/revisions",
                        context -> awaitRevision(context, () -> changes().readFiles())),
                Route.get(
                        "/api/revisions/{revision}",
                        context -> awaitRevision(
                                context,
                                () -> number(
                                        "revision",
                                        context.pathParam("revision"),
                                        changes().revision()))),
                Route.get("/api/history", this::removed),
                Route.get("/api/pipelines/{name}/history", this::history),
                Route.post("/api/pipelines/{name}/rewind", this::rewind),
                Route.post("/api/pipelines/{name}/{action}", this::apply));
    }

    private void apply(Context context) {
        String word = context.pathParam("action");
        String name = context.pathParam("name");
        String version = context.queryParam("to");
        PipelineStatus after = change(context, () -> {
            if (word.equals(APPLY)) {
                return changes().applySafe(name);
            }
            PipelineControl.Action action = action(word);
            if (action == PipelineControl.Action.ROLLBACK && version != null) {
                return changes().rollBackTo(name, version);
            }
            if (action == PipelineControl.Action.RESET && !flag(context, "accept-loss")) {
                requireNoLoss(name, flag(context, "resend"));
            }
            return action == PipelineControl.Action.RESET && flag(context, "resend")
                    ? changes().resetAndResend(name)
                    : control.apply(name, action);
        });
        JsonResponses.answer(context, new Outcome(after.name(), after.state(), after.problem(), revision()));
    }

    private void requireNoLoss(String name, boolean resends) {
        ChangeControl changes = control.changes();
        String loss = changes == null ? null : changes.lossOfReset(name, resends);
        if (loss != null) {
            throw new ApiException(
                    409,
                    "rows_would_be_lost",
                    "Resetting " + name + " discards rows that cannot be computed again: " + loss,
                    "Add accept-loss=true to accept that.");
        }
    }

    private void rewind(Context context) {
        ChangeControl.Rewound done = change(
                context,
                () -> changes()
                        .rewind(
                                context.pathParam("name"),
                                new ChangeControl.Rewind(
                                        time(context.queryParam("to")),
                                        context.queryParams("skip").stream()
                                                .map(ChangeControl.Skip::parse)
                                                .toList(),
                                        flag(context, "resend"),
                                        flag(context, "keep-appended"))));
        PipelineStatus after = done.status();
        JsonResponses.answer(
                context,
                new Rewound(
                        after.name(), after.state(), after.problem(), done.pointMillis(), done.notes(), revision()));
    }

    private long revision() {
        ChangeControl changes = control.changes();
        return changes == null ? 0 : changes.revision();
    }

    private void awaitRevision(Context context, LongSupplier revision) {
        JsonResponses.answer(context, change(context, () -> {
            long seconds =
                    number("wait", Objects.requireNonNullElse(context.queryParam("wait"), "0"), MAX_WAIT_SECONDS);
            long wanted = revision.getAsLong();
            return new Revision(wanted, changes().awaitRevision(wanted, Duration.ofSeconds(seconds)));
        }));
    }

    private static long number(String name, String text, long max) {
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) > max) {
            throw new ApiException(
                    400, "bad_request", name + " must be a whole number from 0 to " + max + ", not '" + text + "'", "");
        }
        return Long.parseLong(text);
    }

    private void history(Context context) {
        JsonResponses.answer(context, call(context, () -> changes().history(context.pathParam("name"))));
    }

    private void removed(Context context) {
        JsonResponses.answer(
                context, call(context, () -> Map.of("removed", changes().removed())));
    }

    private void plan(Context context) {
        JsonResponses.answer(
                context, call(context, () -> changes().plan(context.queryParam("draft"), flag(context, "diff"))));
    }

    /** Gives an order. Every status that is read after the answer shows its effect. */
    private <T> T change(Context context, Supplier<@Nullable T> order) {
        T result = call(context, order);
        sampler.refresh();
        return result;
    }

    /** @param work gives null if there is no such pipeline */
    private <T> T call(Context context, Supplier<@Nullable T> work) {
        ControlGuard.check(context);
        T result;
        try {
            result = work.get();
        } catch (MillraceException e) {
            String hint = e.hint();
            throw new ApiException(409, "not_possible", String.valueOf(e.getMessage()), hint == null ? "" : hint);
        }
        if (result == null) {
            throw PipelineRoutes.unknown(context.pathParam("name"), sampler);
        }
        return result;
    }

    private ChangeControl changes() {
        ChangeControl changes = control.changes();
        if (changes == null) {
            throw new ApiException(409, "not_possible", "This process does not run a project", "Ask 'millrace up'.");
        }
        return changes;
    }

    static boolean flag(Context context, String name) {
        String value = Objects.requireNonNullElse(context.queryParam(name), "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new ApiException(400, "bad_request", name + " must be true or false, not '" + value + "'", "");
        }
        return value.equals("true");
    }

    private static long time(@Nullable String text) {
        try {
            return OffsetDateTime.parse(Objects.requireNonNullElse(text, ""))
                    .toInstant()
                    .toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new ApiException(
                    400, "bad_request", "The parameter to must be a time", "Give one such as 2026-01-31T08:00:00Z.");
        }
    }

    private static PipelineControl.Action action(String word) {
        List<String> words = new ArrayList<>();
        for (PipelineControl.Action action : PipelineControl.Action.values()) {
            String its = action.name().toLowerCase(Locale.ROOT).replace('_', '-');
            if (its.equals(word)) {
                return action;
            }
            words.add(its);
        }
        words.add(APPLY);
        throw ApiException.unknown("action", word, words, "");
    }
}
