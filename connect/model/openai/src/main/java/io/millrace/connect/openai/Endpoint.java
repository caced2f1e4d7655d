package io.millrace.connect.openai;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.base.Backoff;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.connect.HttpFailure;
import io.millrace.data.Secrets;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks an endpoint. All functions of the process with equal options share one, and so its rate limit and its cache. */
final class Endpoint {
    private static final Logger LOG = LoggerFactory.getLogger(Endpoint.class);
    private static final ObjectMapper JSON = Json.mapper();
    private static final Map<Configuration, Endpoint> OPEN = new HashMap<>();
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(250), Duration.ofSeconds(8));
    private static final int SHOWN_CHARACTERS = 300;

    private final Configuration options;
    private final Task task;
    private final HttpClient http;
    private final RateLimit limit;
    private final @Nullable Cache<String, CompletableFuture<Reply>> cache;
    private final AtomicInteger users = new AtomicInteger();

    private Endpoint(Configuration options) {
        this.options = options;
        this.task = Task.of(options.get(OpenAiOptions.ENDPOINT));
        this.http = HttpClients.create(options.get(OpenAiOptions.REQUEST_TIMEOUT));
        this.limit = new RateLimit(options.get(OpenAiOptions.REQUESTS_PER_MINUTE), System.nanoTime());
        Integer rows = options.get(OpenAiOptions.CACHE_ROWS);
        this.cache = rows == null
                ? null
                : CacheBuilder.newBuilder()
                        .concurrencyLevel(1)
                        .maximumSize(rows)
                        .expireAfterWrite(options.get(OpenAiOptions.CACHE_TIME))
                        .build();
    }

    static Endpoint acquire(Configuration options) {
        synchronized (OPEN) {
            Endpoint endpoint = OPEN.computeIfAbsent(options, Endpoint::new);
            endpoint.users.incrementAndGet();
            return endpoint;
        }
    }

    /** After the last user, nothing is sent any more. */
    void release() {
        synchronized (OPEN) {
            if (users.decrementAndGet() == 0) {
                OPEN.remove(options);
            }
        }
    }

    /**
     * With a cache, equal texts also share a request that is under way. Failures are not remembered.
     *
     * @param patience for all attempts and the waiting between them
     */
    CompletableFuture<Reply> ask(String text, Duration patience) {
        Question question = new Question(text, System.nanoTime() + patience.toNanos());
        CompletableFuture<Reply> known = cache == null ? null : cache.asMap().putIfAbsent(text, question.result);
        if (known != null) {
            return known;
        }
        question.awaitTurn();
        return question.result;
    }

    /** One text through its attempts; each step starts the next. */
    private final class Question {
        private final String text;
        private final long deadlineNanos;
        private final CompletableFuture<Reply> result = new CompletableFuture<>();
        private Reply last = Reply.unanswered("the rate limit allows no request within the timeout of ML_PREDICT");
        private int retries;

        Question(String text, long deadlineNanos) {
            this.text = text;
            this.deadlineNanos = deadlineNanos;
        }

        void awaitTurn() {
            long wait = limit.reserve(System.nanoTime(), deadlineNanos);
            if (wait < 0) {
                finish();
            } else {
                after(wait, this::send);
            }
        }

        private void send() {
            long now = System.nanoTime();
            if (users.get() == 0) {
                finish();
            } else if (limit.isPaused(now)) {
                awaitTurn();
            } else {
                long nanos = Math.min(options.get(OpenAiOptions.REQUEST_TIMEOUT).toNanos(), deadlineNanos - now);
                watch(exchange(text, Duration.ofNanos(nanos)).thenAccept(this::take));
            }
        }

        private void take(Reply reply) {
            last = reply;
            if (!reply.isPassing()) {
                finish();
                return;
            }
            long now = System.nanoTime();
            limit.pauseUntil(now + reply.retryAfter().toNanos());
            long pause = BACKOFF.delay(retries + 1L).toNanos();
            if (options.get(OpenAiOptions.ON_ERROR) != OpenAiOptions.OnError.RETRY
                    || retries >= options.get(OpenAiOptions.RETRIES)
                    || 2 * pause >= deadlineNanos - now) {
                finish();
                return;
            }
            if (retries++ == 0) {
                LOG.warn("Model {} is called again: {}", options.get(OpenAiOptions.MODEL), reply.problem());
            }
            after(pause, this::awaitTurn);
        }

        private void finish() {
            if (cache != null && last.hasFailed()) {
                cache.asMap().remove(text, result);
            }
            result.complete(last);
        }

        private void after(long nanos, Runnable step) {
            watch(CompletableFuture.runAsync(
                    step, CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)));
        }

        private void watch(CompletableFuture<Void> step) {
            Future<?> unused = step.exceptionally(defect -> {
                result.completeExceptionally(defect);
                return null;
            });
        }
    }

    /** The time-out is ours, since that of Java's client ends with the headers. */
    private CompletableFuture<Reply> exchange(String text, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(options.get(OpenAiOptions.ENDPOINT)))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(task.request(options, text)));
        options.getOptional(OpenAiOptions.API_KEY).ifPresent(key -> request.header("Authorization", "Bearer " + key));
        CompletableFuture<HttpResponse<String>> sent =
                http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
        return sent.copy().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).handle((response, failure) -> {
            if (failure == null) {
                return read(response);
            }
            sent.cancel(true);
            if (failure instanceof TimeoutException) {
                return Reply.unanswered("no answer within " + timeout.toMillis() + " ms");
            }
            return Reply.unanswered(HttpFailure.reason(
                    failure.getCause() instanceof IOException cause ? cause : new IOException(failure),
                    timeout,
                    timeout));
        });
    }

    private Reply read(HttpResponse<String> response) {
        JsonNode body;
        try {
            body = JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            body = JSON.missingNode();
        }
        boolean isOk = response.statusCode() == 200;
        List<Object> answers = isOk ? task.answers(body) : List.of();
        if (!answers.isEmpty()) {
            return Reply.of(answers);
        }
        String said = Secrets.hide(body.at("/error/message").asText(response.body()));
        String key = options.getOptional(OpenAiOptions.API_KEY).orElse("");
        said = (key.isEmpty() ? said : said.replace(key, "****")).replaceAll("\\p{Cntrl}+", " ");
        String problem = (isOk ? "the response holds no answer" : "HTTP " + response.statusCode()) + ": "
                + said.substring(0, Math.min(said.length(), SHOWN_CHARACTERS));
        JsonNode code = body.at("/error/code");
        return new Reply(
                List.of(),
                problem,
                response.statusCode(),
                response.headers().map(),
                code.isTextual() ? code.asText() : body.at("/error/type").asText());
    }
}
