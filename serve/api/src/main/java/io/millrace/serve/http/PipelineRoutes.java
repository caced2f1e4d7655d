package io.millrace.serve.http;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.javalin.http.Context;
import io.millrace.base.Futures;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.log.DeadLetter;
import io.millrace.serve.log.DeadLetters;
import io.millrace.serve.pipeline.CpuBreakdown;
import io.millrace.serve.pipeline.DiskForecast;
import io.millrace.serve.pipeline.PipelineHistory;
import io.millrace.serve.pipeline.PipelineView;
import io.millrace.serve.pipeline.PrometheusMetrics;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.pipeline.WatermarkReport;
import io.millrace.serve.rights.UserRights;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the pipelines do, for people and for Prometheus. */
final class PipelineRoutes {

    private static final long PATIENCE_MILLIS = 1_000;

    private final StatusSampler sampler;
    private final TopicFollower follower;
    private final DeadLetters deadLetters;
    private final TopicRights rights;
    private final Supplier<PrometheusMetrics> metrics;

    PipelineRoutes(
            StatusSampler sampler,
            TopicFollower follower,
            DeadLetters deadLetters,
            TopicRights rights,
            Supplier<PrometheusMetrics> metrics) {
        this.sampler = sampler;
        this.follower = follower;
        this.deadLetters = deadLetters;
        this.rights = rights;
        this.metrics = metrics;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/api/pipelines", context -> answer(context, list())),
                Route.get("/api/pipelines/{name}", this::pipeline),
                Route.get("/api/pipelines/{name}/watermarks", this::watermarks),
                Route.get("/api/disk", context -> JsonResponses.answer(context, new Disk(sampler.disk()))),
                Route.get("/api/cpu", context -> JsonResponses.answer(context, new Cpu(sampler.processCpu()))),
                Route.get("/api/dead-letters", this::deadLetters),
                Route.get(
                        "/metrics",
                        context -> context.contentType("text/plain; version=0.0.4; charset=utf-8")
                                .result(rights.hiddenFrom(rights.of(context))
                                        .removeFromMetrics(metrics.get().scrape()))));
    }

    record PipelineList(long sampledAtMillis, List<PipelineView> pipelines) {}

    record PipelineDetail(@JsonUnwrapped PipelineView pipeline, List<PipelineHistory.Point> history) {}

    record Disk(DiskForecast.@Nullable Report disk) {}

    record Cpu(@Nullable CpuBreakdown cpu) {}

    record DeadLetterList(long total, List<DeadLetter> deadLetters) {}

    private PipelineList list() {
        StatusSampler.Sample sample = sampler.newest();
        return new PipelineList(sample.atMillis(), sample.pipelines());
    }

    private void pipeline(Context context) {
        PipelineView view = find(context);
        answer(context, new PipelineDetail(view, sampler.history(view.summary().name())));
    }

    private PipelineView find(Context context) {
        String name = context.pathParam("name");
        HiddenNames hidden = rights.hiddenFrom(rights.of(context));
        return sampler.pipeline(name)
                .filter(view -> !hidden.hidesPipeline(name))
                .orElseThrow(() -> unknown(name, sampler, hidden));
    }

    private void answer(Context context, Object aboutPipelines) {
        JsonResponses.answer(context, rights.withholdProblems(rights.of(context), aboutPipelines));
    }

    /** The letters that a user may read. */
    static List<DeadLetter> readable(UserRights user, List<DeadLetter> letters) {
        return letters.stream()
                .filter(letter ->
                        user.mayReadLetter(letter.topic(), letter.partition() != null && letter.offset() != null))
                .toList();
    }

    private void watermarks(Context context) {
        JsonResponses.answer(context, rights.withholdNames(rights.of(context), WatermarkReport.of(find(context))));
    }

    static ApiException unknown(String name, StatusSampler sampler) {
        return unknown(name, sampler, HiddenNames.NONE);
    }

    private static ApiException unknown(String name, StatusSampler sampler, HiddenNames hidden) {
        List<String> names = sampler.newest().pipelines().stream()
                .map(known -> known.summary().name())
                .filter(known -> !hidden.hidesPipeline(known))
                .toList();
        return ApiException.unknown("pipeline", name, names, "GET /api/pipelines lists the pipelines.");
    }

    private void deadLetters(Context context) {
        awaitDeadLetters();
        String topic = context.queryParam("topic");
        String pipeline = context.queryParam("pipeline");
        List<DeadLetter> letters = readable(rights.of(context), deadLetters.all()).stream()
                .filter(letter -> topic == null || topic.equals(letter.topic()))
                .filter(letter -> pipeline == null || pipeline.equals(letter.pipeline()))
                .limit(limit(context))
                .toList();
        JsonResponses.answer(context, new DeadLetterList(deadLetters.count(), letters));
    }

    /** A letter that was written before the request is in the answer, if the log gives it in time. */
    private void awaitDeadLetters() {
        // Those that are known are better than none; GET /health says if the log is away.
        Futures.tryGetQuietly(follower.current(List.of(DeadLetters.TOPIC)), Duration.ofMillis(PATIENCE_MILLIS));
    }

    private static int limit(Context context) {
        String text = context.queryParam("limit");
        try {
            int limit = text == null ? 100 : Integer.parseInt(text);
            if (limit >= 1 && limit <= DeadLetters.RETAINED) {
                return limit;
            }
        } catch (NumberFormatException e) {
            // Told below.
        }
        throw new ApiException(
                400,
                "malformed_parameter",
                "limit must be between 1 and " + DeadLetters.RETAINED + ", not '" + text + "'.",
                "The newest " + DeadLetters.RETAINED + " are kept here; all are in topic " + DeadLetters.TOPIC + ".");
    }
}
