package io.millrace.engine.graph;

import io.millrace.plan.SinkMarker;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Separates the options that affect results from credentials and tuning. An option that is not known here counts as affecting results. */
public final class OptionMeaning {
    private static final String BROKERS = "properties.bootstrap.servers";

    private static final Set<String> CLIENT_PROPERTIES_WITH_MEANING =
            Set.of(BROKERS, "properties.group.id", "properties.auto.offset.reset", "properties.isolation.level");

    private static final Pattern CREDENTIAL = Pattern.compile(
            "(?i)(?!fields\\.)(.*[.-])?(user|username|user-info|password|secret"
                    + "|secretkey|token|credentials?|api-key|access-key|accesskeyid|auth|authorization|ssl|tls|insecure)([.-].*)?");

    private static final Pattern TUNING = Pattern.compile(
            "(alert|cache|connection|lookup|retry|sink\\.(batch|buffer-flush|bulk-flush"
                    + "|rolling-policy)|scan\\.topic-partition-discovery)\\..*|(?!fields\\.).*(timeout|parallelism|fetch[.-]size|max-retries)"
                    + "|default-order|millrace\\.inferred|export\\.interval|indexes|heartbeat\\.interval|log\\.(accepted-gap|retention)|monitor-interval|queue\\.rows|reload-interval|requests-per-minute"
                    + "|retry-num|scan\\.conversions\\.ignore|rows-per-second|sink\\.(after-rollback|skip-deletes|commit-interval|maintenance|max-initial-refusals)|streaming-skip-.*");

    private static final Pattern CREDENTIAL_IN_URL = Pattern.compile("(?i)[?&;](user|password)=[^&;]*");

    private static final Pattern SETTING_WITH_MEANING = Pattern.compile(
            "table\\.local-time-zone|pipeline\\.global-job-parameters|millrace\\.on-overflow"
                    + "|millrace\\.recursion\\.max-iterations|millrace\\.internal\\.(structured-keys|retain-results)"
                    + "|table\\.exec\\.(?!async|mini-batch|rank\\.topn-cache-size|resource|source\\.idle-timeout|uid).*");

    private OptionMeaning() {}

    /** The options that say where rows are and how they are encoded. */
    public static SortedMap<String, String> of(Map<String, String> options) {
        SortedMap<String, String> kept = select(
                options,
                key -> key.startsWith("properties.")
                        ? CLIENT_PROPERTIES_WITH_MEANING.contains(key)
                        : !CREDENTIAL.matcher(key).matches()
                                && !TUNING.matcher(key).matches());
        kept.computeIfPresent(
                "url", (key, url) -> CREDENTIAL_IN_URL.matcher(url).replaceAll(""));
        return kept;
    }

    /** The same without the brokers' address: a Kafka source recognizes its topics by their ids. */
    public static SortedMap<String, String> ofSource(Map<String, String> options) {
        return select(of(options), key -> !key.equals(BROKERS));
    }

    /** What a source reads, wherever it starts and however it treats malformed events. */
    public static SortedMap<String, String> ofLog(Map<String, String> options) {
        return select(of(options), key -> !key.contains("."));
    }

    /** Of the {@code SET} options of a script. */
    public static SortedMap<String, String> ofSettings(Map<String, String> settings) {
        return select(settings, key -> SETTING_WITH_MEANING.matcher(key).matches());
    }

    /** Of the settings in a plan node, which also carry Millrace's own marks. */
    static SortedMap<String, String> ofNode(Map<String, String> settings) {
        return select(
                settings,
                key -> (key.startsWith("millrace.") && !key.equals(SinkMarker.FINAL_PLAN.key()))
                        || SETTING_WITH_MEANING.matcher(key).matches());
    }

    private static SortedMap<String, String> select(Map<String, String> options, Predicate<String> isKept) {
        SortedMap<String, String> kept = new TreeMap<>(options);
        kept.keySet().removeIf(isKept.negate());
        return kept;
    }
}
