package io.millrace.plan.changelog;

import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.Union;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * Keeps the last row of each key of a table whose events are a database's changes. An event that comes twice then changes nothing, and a
 * delete or a truncation need not say what the rows were.
 */
public final class KeyedChangelogs {
    /** The planner sets it in the plans that need it, so plans that were stored without it keep their nodes, and their state. */
    public static final ConfigOption<Boolean> OPTION =
            ConfigOptions.key("millrace.changelog.normalize").booleanType().defaultValue(false);

    /** An option of a table: no event is ever repeated, and each has whole rows. Flink's Kafka connector accepts any property. */
    public static final String EXACT_EVENTS = "properties.millrace.exact-changes";

    private static final Pattern FORMAT = Pattern.compile("\\b(debezium|canal|maxwell|ogg)-");

    private KeyedChangelogs() {}

    public static boolean isOn(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.get(OPTION.key()));
    }

    /** Whether a node reads a table with a primary key and a format of changes. */
    public static boolean isRead(PlanNode node) {
        return readsChanges(node) && !table(node).primaryKey().isEmpty();
    }

    /** Whether a node reads a table of changes that has no key, and does not say that it needs none. */
    public static boolean lacksKey(PlanNode node) {
        return readsChanges(node)
                && table(node).primaryKey().isEmpty()
                && !Boolean.parseBoolean(table(node).options().get(EXACT_EVENTS));
    }

    private static boolean readsChanges(PlanNode node) {
        CatalogTable.Definition table =
                node instanceof TableSourceScan scan ? scan.source().table().definition() : null;
        return table != null && hasChanges(table.options());
    }

    /** Whether a table has keyed changes, but no topic, as in files. If a user sets the option, the planner normalizes it, without truncations. */
    public static boolean isOutsideKafka(CatalogTable.Definition table) {
        return hasChanges(table.options())
                && !table.primaryKey().isEmpty()
                && !table.options().containsKey("topic")
                && !table.options().containsKey("topic-pattern");
    }

    private static boolean hasChanges(Map<String, String> options) {
        return FORMAT.matcher(options.getOrDefault("value.format", options.getOrDefault("format", "")))
                .lookingAt();
    }

    /**
     * Whether the option applies to a node. Files are not read in the order of their changes. A temporal join keeps versions by key itself
     * and needs all of them, and a watermark has to be derived before the rows of the splits are mixed.
     */
    public static boolean canNormalize(Plan plan, PlanNode node) {
        if (!isRead(node) || keys(node).contains(-1)) {
            return false;
        }
        return !isOutsideKafka(table(node))
                && plan.nodes().stream()
                        .filter(other -> other instanceof TemporalJoin || other instanceof WatermarkAssigner)
                        .map(other -> other.inputs().get(other.inputs().size() - 1))
                        .noneMatch(input ->
                                plan.upstream(plan.node(input.sourceId())).contains(node));
    }

    /** Whether a plan only passes each change on. It then needs no state, and can delete rows that it has never seen. */
    public static boolean isCopy(Plan plan) {
        return plan.nodes().stream()
                .allMatch(node -> node instanceof TableSourceScan
                        || node instanceof Calc
                        || node instanceof DropUpdateBefore
                        || node instanceof Exchange
                        || node instanceof MiniBatchAssigner
                        || node instanceof Union
                        || (node instanceof Sink sink && !sink.requireUpsertMaterialize()));
    }

    /** Whether {@link #normalized} has added a node. */
    public static boolean isAdded(PlanNode node) {
        return isOn(node.header().configuration());
    }

    /** Whether {@link #normalized} has added nodes behind a scan. */
    public static boolean isNormalized(Plan plan, TableSourceScan scan) {
        return isRead(scan) && plan.readers(scan).stream().anyMatch(edge -> isAdded(plan.node(edge.target())));
    }

    /** The last of the added nodes takes the id of the scan, so that the scan's readers stay as they are. */
    public static Plan normalized(Plan plan) {
        List<PlanNode> nodes = new ArrayList<>();
        int free = plan.freeId();
        for (PlanNode node : plan.nodes()) {
            if (!(node instanceof TableSourceScan scan && canNormalize(plan, scan))) {
                nodes.add(node);
                continue;
            }
            String key = String.join(", ", table(scan).primaryKey());
            Input spread = new Input(free++, new Distribution.Hash(keys(scan)));
            Input kept = new Input(free++, new Distribution.Unknown());
            NodeHeader exchange =
                    header(kept.sourceId(), "exchange", "Exchange(distribution=[hash[" + key + "]])", scan, spread);
            NodeHeader normalize =
                    header(scan.id(), "changelog-normalize", "ChangelogNormalize(key=[" + key + "])", scan, kept);
            nodes.add(new TableSourceScan(
                    scan.header().as(spread.sourceId(), scan.outputType(), scan.inputs()), scan.source()));
            nodes.add(new Exchange(exchange));
            nodes.add(new ChangelogNormalize(normalize, keys(scan), true, null));
        }
        return new Plan(plan.flinkVersion(), nodes);
    }

    private static NodeHeader header(int id, String type, String description, PlanNode scan, Input input) {
        return new NodeHeader(
                id,
                "stream-exec-" + type,
                1,
                scan.outputType(),
                description,
                List.of(input),
                Map.of(OPTION.key(), "true"),
                List.of());
    }

    private static List<Integer> keys(PlanNode scan) {
        return table(scan).primaryKey().stream()
                .map(scan.outputType().getFieldNames()::indexOf)
                .toList();
    }

    private static CatalogTable.Definition table(PlanNode scan) {
        return Objects.requireNonNull(((TableSourceScan) scan).source().table().definition(), "definition");
    }
}
