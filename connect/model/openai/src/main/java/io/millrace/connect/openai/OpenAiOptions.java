package io.millrace.connect.openai;

import static org.apache.flink.configuration.ConfigOptions.key;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.ValidationException;

/** The options of Flink's provider by their names there; the rate limit, the time-out and the cache are ours. */
final class OpenAiOptions {
    static final ConfigOption<String> ENDPOINT = key("endpoint").stringType().noDefaultValue();
    static final ConfigOption<String> MODEL = key("model").stringType().noDefaultValue();
    static final ConfigOption<String> API_KEY = key("api-key").stringType().noDefaultValue();
    static final ConfigOption<Integer> MAX_CONTEXT_SIZE =
            key("max-context-size").intType().noDefaultValue();
    static final ConfigOption<Overflow> OVERFLOW =
            key("context-overflow-action").enumType(Overflow.class).defaultValue(Overflow.TRUNCATED_TAIL);
    static final ConfigOption<OnError> ON_ERROR =
            key("error-handling-strategy").enumType(OnError.class).defaultValue(OnError.RETRY);
    static final ConfigOption<Integer> RETRIES = key("retry-num").intType().defaultValue(100);
    static final ConfigOption<OnError> AFTER_RETRIES =
            key("retry-fallback-strategy").enumType(OnError.class).defaultValue(OnError.FAILOVER);
    static final ConfigOption<Integer> REQUESTS_PER_MINUTE =
            key("requests-per-minute").intType().noDefaultValue();
    static final ConfigOption<Duration> REQUEST_TIMEOUT =
            key("request-timeout").durationType().defaultValue(Duration.ofMinutes(1));
    static final ConfigOption<Integer> CACHE_ROWS =
            key("cache.max-rows").intType().noDefaultValue();
    static final ConfigOption<Duration> CACHE_TIME =
            key("cache.expire-after-write").durationType().defaultValue(Duration.ofHours(1));

    static final ConfigOption<String> SYSTEM_PROMPT =
            key("system-prompt").stringType().defaultValue("You are a helpful assistant.");
    static final ConfigOption<String> STOP = key("stop").stringType().noDefaultValue();
    static final ConfigOption<ResponseFormat> RESPONSE_FORMAT =
            key("response-format").enumType(ResponseFormat.class).noDefaultValue();
    static final ConfigOption<Long> DIMENSION = key("dimension").longType().noDefaultValue();

    /** Fields of a chat request by the same names, with underscores. */
    static final List<ConfigOption<?>> CHAT_NUMBERS = List.of(
            key("temperature").doubleType().noDefaultValue(),
            key("top-p").doubleType().noDefaultValue(),
            key("presence-penalty").doubleType().noDefaultValue(),
            key("max-tokens").longType().noDefaultValue(),
            key("max-completion-tokens").longType().noDefaultValue(),
            key("n").longType().noDefaultValue(),
            key("seed").longType().noDefaultValue());

    static final List<ConfigOption<?>> OF_CHATS = Stream.concat(
                    CHAT_NUMBERS.stream(), Stream.of(SYSTEM_PROMPT, STOP, RESPONSE_FORMAT))
            .toList();
    static final List<ConfigOption<?>> OF_EMBEDDINGS = List.of(DIMENSION);
    static final List<ConfigOption<?>> OF_BOTH = List.of(
            API_KEY,
            MAX_CONTEXT_SIZE,
            OVERFLOW,
            ON_ERROR,
            RETRIES,
            AFTER_RETRIES,
            REQUESTS_PER_MINUTE,
            REQUEST_TIMEOUT,
            CACHE_ROWS,
            CACHE_TIME);

    enum OnError {
        RETRY,
        FAILOVER,
        IGNORE
    }

    enum ResponseFormat {
        TEXT,
        JSON_OBJECT
    }

    enum Overflow {
        TRUNCATED_TAIL,
        TRUNCATED_TAIL_LOG,
        TRUNCATED_HEAD,
        TRUNCATED_HEAD_LOG,
        SKIPPED,
        SKIPPED_LOG;

        /** As it is written in SQL. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private OpenAiOptions() {}

    /** What the types of the options do not say. */
    static void check(ReadableConfig options, Task task) {
        for (ConfigOption<?> option : task == Task.CHAT ? OF_EMBEDDINGS : OF_CHATS) {
            require(options.getOptional(option).isEmpty(), option, "is not supported for this kind of endpoint");
        }
        for (ConfigOption<Integer> option : List.of(MAX_CONTEXT_SIZE, REQUESTS_PER_MINUTE, CACHE_ROWS)) {
            require(options.getOptional(option).orElse(1) > 0, option, "has to be 1 or more");
        }
        require(options.get(RETRIES) >= 0, RETRIES, "has to be 0 or more");
        require(options.get(REQUEST_TIMEOUT).toMillis() > 0, REQUEST_TIMEOUT, "has to be 1 ms or more");
        require(options.get(AFTER_RETRIES) != OnError.RETRY, AFTER_RETRIES, "is 'failover' or 'ignore'");
        require(
                options.getOptional(CACHE_TIME).isEmpty() || options.get(CACHE_ROWS) != null,
                CACHE_TIME,
                "needs 'cache.max-rows'");
        require(
                options.getOptional(API_KEY).orElse("").chars().allMatch(c -> c >= ' ' && c <= '~'),
                API_KEY,
                "has characters that a header cannot hold");
    }

    static void require(boolean holds, ConfigOption<?> option, String otherwise) {
        if (!holds) {
            throw new ValidationException("Option '" + option.key() + "' " + otherwise + ".");
        }
    }
}
