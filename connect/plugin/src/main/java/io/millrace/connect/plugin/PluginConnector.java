package io.millrace.connect.plugin;

import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.flink.types.RowKind;

/**
 * {@code 'connector' = 'kafka-connect'}: a table that a source plugin of Kafka Connect reads, or a sink plugin writes. What follows
 * {@code config.} is the plugin's configuration, as it is posted to Connect.
 */
public final class PluginConnector extends FedConnector {
    private static final String CONFIG = "config.";
    private static final String CLASS = "connector.class";
    private static final String TOPICS = "topics";

    /** Settings that, by the conventions of Connect's plugins, say how fast something is read and not what. */
    private static final Pattern TUNING = Pattern.compile(
            "[._-](poll|batch|fetch|queue|timeout|retry|retries|backoff|heartbeat|tasks|errors)([._-]|$)");

    @Override
    public String identifier() {
        return "kafka-connect";
    }

    @Override
    public Contract contract() {
        String ofPlugin = "This depends on the plugin.";
        return Contract.SOURCE_AND_KEYED_SINK
                .lacking(Clause.BACKFILL, "All partitions of the plugin's source share one watermark.")
                .lacking(Clause.GAPS, ofPlugin)
                .lacking(Clause.WHOLE_INPUT, ofPlugin)
                .with(LAG_OF_FEED)
                .lacking(Clause.ONE_ROW_PER_KEY, ofPlugin)
                .lacking(Clause.LOST_ROWS, "The destination cannot be read.")
                .lacking(Clause.READ_BACK, "The destination cannot be read.")
                .limiting(Clause.FAULTS, "The plugin sets its own timeouts.");
    }

    @Override
    protected Set<String> headers() {
        return Set.of(PlainRecords.TOPIC);
    }

    @Override
    protected FeedTable read(TableOptions options) {
        Map<String, String> config = config(options);
        return new FeedTable(
                () -> new PluginFeed(config.get(CLASS), config),
                false,
                Map.of("format", "json", "json.timestamp-format.standard", "ISO-8601"));
    }

    @Override
    protected FeedIdentity identity(TableOptions options) {
        return new FeedIdentity(
                "",
                FeedIdentity.given(
                        options,
                        key -> key.startsWith(CONFIG) && !TUNING.matcher(key).find()),
                null);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        Map<String, String> config = config(options);
        config.putIfAbsent(TOPICS, request.table().name());
        allowReading(options);
        options.checkAllRead();
        return new PluginSink(
                request.table().name(),
                userClasses(),
                config.get(CLASS),
                config,
                config.get(TOPICS).split(",")[0].trim(),
                new RowRecords(request, options));
    }

    /** With a primary key, a row that goes away is a record without a value. */
    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return table.primaryKey().isEmpty()
                ? Set.of(RowKind.INSERT)
                : Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE);
    }

    private static Map<String, String> config(TableOptions options) {
        Map<String, String> config = new HashMap<>(options.allUnder(CONFIG));
        if (!config.containsKey(CLASS)) {
            throw options.wrong(
                    "option '" + CONFIG + CLASS + "' is missing",
                    "Give the class of the plugin, and prefix each of its settings with '" + CONFIG + "'.");
        }
        if (config.containsKey("transforms")) {
            throw options.wrong(
                    "'" + CONFIG + "transforms' is not supported in a table: rows go to the plugin unchanged",
                    "Do the transformation in the SQL query.");
        }
        config.putIfAbsent("name", options.table().name());
        return config;
    }
}
