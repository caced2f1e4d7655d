package io.millrace.connect.webhook;

import io.millrace.connect.TableOptions;
import io.millrace.data.MillraceException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * Where and how rows are delivered. The address often holds a token: it is told to nobody, messages name the table.
 *
 * @param url without user and password, which are among the headers
 * @param headers by name; all that are sent
 * @param timeout of one attempt
 * @param retries after the first attempt; null: as long as the server takes no other row either
 * @param backoff before the first retry; doubled before each further one, up to {@code maxBackoff}
 * @param queueRows rows that may wait; more hold the pipeline up
 */
record WebhookOptions(
        String table,
        URI url,
        String method,
        Map<String, String> headers,
        Duration timeout,
        @Nullable Integer retries,
        Duration backoff,
        Duration maxBackoff,
        int queueRows) {
    static final String HEADERS_PREFIX = "headers.";

    static final ConfigOption<String> URL = ConfigOptions.key("url")
            .stringType()
            .noDefaultValue()
            .withDescription("Address that rows are sent to, http or https.");
    static final ConfigOption<String> METHOD =
            ConfigOptions.key("method").stringType().defaultValue("POST").withDescription("POST, PUT or PATCH.");
    static final ConfigOption<Duration> TIMEOUT = ConfigOptions.key("request.timeout")
            .durationType()
            .defaultValue(Duration.ofSeconds(10))
            .withDescription("Time that one attempt may take.");
    static final ConfigOption<Integer> RETRIES = ConfigOptions.key("retry.attempts")
            .intType()
            .noDefaultValue()
            .withDescription("Attempts after the first one; then the row is a dead letter. If not given, a row is tried"
                    + " again as long as the server takes no other row either.");
    static final ConfigOption<Duration> BACKOFF = ConfigOptions.key("retry.backoff")
            .durationType()
            .defaultValue(Duration.ofMillis(200))
            .withDescription("Wait before the first retry; doubled before each further one.");
    static final ConfigOption<Duration> MAX_BACKOFF = ConfigOptions.key("retry.max-backoff")
            .durationType()
            .defaultValue(Duration.ofSeconds(30))
            .withDescription("Longest wait before a retry.");
    static final ConfigOption<Integer> QUEUE_ROWS = ConfigOptions.key("queue.rows")
            .intType()
            .defaultValue(10_000)
            .withDescription("Rows that may wait for delivery; more hold the pipeline up.");
    static final ConfigOption<Boolean> SKIP_DELETES = ConfigOptions.key("sink.skip-deletes")
            .booleanType()
            .defaultValue(false)
            .withDescription("Accepts a query that takes rows back, of which the receiver is not told.");

    static final List<ConfigOption<?>> OPTIONAL =
            List.of(METHOD, TIMEOUT, RETRIES, BACKOFF, MAX_BACKOFF, QUEUE_ROWS, SKIP_DELETES);

    static WebhookOptions read(TableOptions options) {
        String method = options.get(METHOD).toUpperCase(Locale.ROOT);
        if (!List.of("POST", "PUT", "PATCH").contains(method)) {
            throw options.wrong("method is '" + method + "'", "It can be POST, PUT or PATCH.");
        }
        Integer retries = options.find(RETRIES).orElse(null);
        if (retries != null && retries < 0) {
            throw options.wrong("'retry.attempts' is " + retries, "It can be 0 or more.");
        }
        int queueRows = options.get(QUEUE_ROWS);
        if (queueRows < 1) {
            throw options.wrong("'queue.rows' is " + queueRows, "It must be at least 1.");
        }
        URI url = url(options);
        WebhookOptions read = new WebhookOptions(
                options.table().name(),
                withoutUser(url),
                method,
                headers(options, url),
                options.get(TIMEOUT),
                retries,
                options.get(BACKOFF),
                options.get(MAX_BACKOFF),
                queueRows);
        try {
            Requests.prepare(read);
        } catch (IllegalArgumentException e) { // whose message holds the value
            throw options.wrong("a header among 'headers.*' cannot be sent", "Check its name, and its value.");
        }
        return read;
    }

    private static URI url(TableOptions options) {
        String text = options.get(URL).trim();
        try {
            URI url = new URI(text);
            if (url.getHost() != null && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw notAnAddress(options, ": " + e.getReason() + " at character " + (e.getIndex() + 1));
        }
        throw notAnAddress(options, "");
    }

    private static MillraceException notAnAddress(TableOptions options, String reason) {
        return options.wrong(
                "'url' is not a valid HTTP or HTTPS URL" + reason, "Write it like https://example.com/alerts.");
    }

    private static URI withoutUser(URI url) {
        String user = url.getRawUserInfo();
        return user == null ? url : URI.create(url.toString().replaceFirst(Pattern.quote(user + "@"), ""));
    }

    /** As other clients do, a user and a password in the address are sent as a header. */
    private static Map<String, String> headers(TableOptions options, URI url) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.put("Content-Type", "application/json");
        if (url.getUserInfo() != null) {
            byte[] user = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
            headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(user));
        }
        headers.putAll(options.allUnder(HEADERS_PREFIX));
        return headers;
    }
}
