package io.millrace.app.flink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.connect.flink.FileTableFactory;
import io.millrace.connect.kafka.KafkaClasses;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.connect.kafka.TokenAddresses;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.flink.job.PlanSecrets;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanException;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.engines.FlinkLimits;
import io.millrace.plan.engines.FlinkOperators;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.postgres.ClientTypes;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.planner.result.PlannedScript;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.flink.configuration.Configuration;

/**
 * A script as Flink runs it. Its Kafka tables give events that cannot be decoded to {@link FlinkLetters}, and
 * have no more readers than there is to read.
 */
public final class FlinkPlan {
    private static final String CONNECTOR = "connector";
    private static final String KAFKA = "kafka";
    private static final String UPSERTS = "upsert-kafka";
    private static final String PROPERTIES = "properties.";
    private static final String SERVERS = PROPERTIES + "bootstrap.servers";
    private static final String SCAN_PARALLELISM = "scan.parallelism";

    private static final Set<String> IN_KAFKA = Set.of(KAFKA, UPSERTS, ServedOptions.IDENTIFIER);
    private static final Set<String> FILE_FORMATS = Set.of("csv", "json", "parquet");

    private FlinkPlan() {}

    /** The same for a pipeline without a name. */
    public static PlannedScript of(PlannedScript script, FlinkLetters letters, int workers) {
        return of(script, letters.run(), letters, workers);
    }

    /** @param workers how many readers a source has where nothing else is said */
    public static PlannedScript of(PlannedScript script, String pipeline, FlinkLetters letters, int workers) {
        return of(script, letters.run(), new KafkaDelivery(pipeline, false), workers, PlanSecrets::putInto);
    }

    /**
     * The same for a cluster elsewhere, which knows of no broker that the plan does not name.
     *
     * @param bootstrapServers the log of served tables and dead letters
     */
    public static PlannedScript ofCluster(PlannedScript script, String pipeline, String bootstrapServers, int workers) {
        checkByTranslating(script);
        KafkaDelivery delivery = new KafkaDelivery(pipeline, KafkaDelivery.checkpointsInTime(script.configuration()));
        return of(
                script,
                FlinkLetters.onCluster(pipeline, bootstrapServers),
                delivery,
                workers,
                UnaryOperator.identity());
    }

    /** @throws MillraceException naming what Flink cannot compute correctly in the script */
    public static void check(PlannedScript script) {
        refuse(limits(read(adapted(script))));
    }

    /** The same, and also what Flink would refuse when it starts the job. This loads its planner. */
    public static void checkByTranslating(PlannedScript script) {
        refuse(allLimits(script));
    }

    /**
     * The same for a script that the native engine does not run.
     *
     * @param reason what that engine does not support
     */
    public static void checkFallback(PlannedScript script, String reason) {
        List<String> limits = allLimits(script);
        if (!limits.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.SQL,
                    "Neither engine can run this query: the native engine does not support " + reason,
                    "It cannot run on Flink either: " + String.join("; ", limits) + ".",
                    null);
        }
    }

    private static List<String> allLimits(PlannedScript given) {
        PlannedScript script = adapted(given);
        Optional<Plan> parsed = read(script);
        List<String> known = limits(parsed);
        return known.isEmpty()
                ? parsed.flatMap(plan -> FlinkTranslation.refusal(script, plan)).stream()
                        .toList()
                : known;
    }

    private static List<String> limits(Optional<Plan> parsed) {
        return parsed.stream()
                .flatMap(plan -> FlinkLimits.of(plan, FlinkPlan::isServed).stream())
                .toList();
    }

    private static void refuse(List<String> limits) {
        if (!limits.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "This SQL cannot run on Flink: " + String.join("; ", limits),
                    "Run it on the native engine; 'millrace explain' shows whether that covers the plan.",
                    null);
        }
    }

    /** Empty for a plan that only Flink can read, such as one with a class from lib/. */
    public static Optional<Plan> read(PlannedScript script) {
        try {
            return Optional.of(script.compiled().plan(classLoader(script)));
        } catch (PlanException e) {
            if (CompiledPlanJson.parse(script.planJson()).nodes().stream()
                    .anyMatch(SinkMarker.TEMPORAL_FILTERS::isOn)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static boolean isServed(Sink sink) {
        CatalogTable.Definition table = sink.sink().table().definition();
        return table != null && ServedOptions.IDENTIFIER.equals(table.options().get(CONNECTOR));
    }

    private static PlannedScript of(
            PlannedScript given, String letters, KafkaDelivery delivery, int workers, UnaryOperator<String> last) {
        PlannedScript script = adapted(given);
        Optional<Plan> parsed = read(script);
        refuse(limits(parsed));
        CompiledPlanJson plan = CompiledPlanJson.parse(script.planJson());
        parsed.ifPresent(read -> {
            FlinkLimits.correctTopN(read, plan, FlinkPlan::isServed);
            FlinkLimits.dropSourceWatermarks(read, plan);
            PartitionPruning.apply(read, plan, Configuration.fromMap(script.configuration()), classLoader(script));
        });
        plan.resolvedTables().forEach(FlinkPlan::nameBroker);
        plan.options().forEach(FlinkPlan::logIn);
        for (JsonNode node : plan.nodes()) {
            JsonNode table = CompiledPlanJson.sourceTable(node);
            if (CompiledPlanJson.optionsOf(table) instanceof ObjectNode options) {
                readFiles(table.path("resolvedTable"), options);
                adapt(nameOf(table), options, letters, workers);
                nameClasses(options);
            }
            JsonNode sink = CompiledPlanJson.sinkTable(node);
            if (CompiledPlanJson.optionsOf(sink) instanceof ObjectNode options) {
                nameClasses(options);
                if (IN_KAFKA.contains(options.path(CONNECTOR).asText())) {
                    delivery.write(nameOf(sink), options);
                }
            }
        }
        return script.withPlan(last.apply(plan.toJson()));
    }

    private static ClassLoader classLoader(PlannedScript script) {
        return script.classLoader(Thread.currentThread().getContextClassLoader());
    }

    /** A plan that cannot be {@linkplain #read read} here is adapted when it starts. */
    private static PlannedScript adapted(PlannedScript script) {
        refuse(script.tables().stream()
                .filter(table ->
                        (table.isSource() || table.isSink()) && table.options().containsKey(ClientTypes.KEY))
                .map(table -> "its format has the JSON columns of '" + table.name() + "' as strings; SET '"
                        + ClientTypes.KEY + "' = 'text' accepts that")
                .toList());
        return read(script).isEmpty()
                ? script
                : script.withPlan(FlinkOperators.adapt(script.planJson(), script.configuration(), classLoader(script)));
    }

    /** The name of a table in a plan, without catalog and database. */
    public static String nameOf(JsonNode table) {
        String identifier = table.path("identifier").asText();
        return identifier.substring(identifier.lastIndexOf("`.`") + 1).replaceAll("^\\.|`", "");
    }

    /** Whether a table in a plan is a served one. */
    public static boolean isServedTable(JsonNode table) {
        return CompiledPlanJson.optionsOf(table).path(CONNECTOR).asText().equals(ServedOptions.IDENTIFIER);
    }

    /** Of served tables that do not say where they are, since only this process knows. */
    private static void nameBroker(JsonNode table) {
        if (table.path("options") instanceof ObjectNode options
                && options.path(CONNECTOR).asText().equals(ServedOptions.IDENTIFIER)
                && !options.has(SERVERS)) {
            ServedOptions.bootstrapServers(Map.of())
                    .ifPresent(servers -> options.set(SERVERS, TextNode.valueOf(servers)));
        }
    }

    /** With the login of this process, where a table has none of its own. */
    private static void logIn(ObjectNode options) {
        if (!options.has(PROPERTIES + "security.protocol")) {
            BrokerLogins.written(options.path(SERVERS).asText())
                    .forEach((name, value) -> options.putIfAbsent(PROPERTIES + name, TextNode.valueOf(value)));
        }
    }

    /** Files are read by our connector: Flink's knows neither headers nor character sets, and says nothing of it. */
    private static void readFiles(JsonNode table, ObjectNode options) {
        boolean isLocal = !options.path("path").asText().matches("(?!file:)[A-Za-z][A-Za-z0-9+.-]+:.*");
        if (options.path(CONNECTOR).asText().equals("filesystem")
                && FILE_FORMATS.contains(options.path("format").asText())
                && table.path("partitionKeys").isEmpty()
                && isLocal) {
            options.put(CONNECTOR, FileTableFactory.IDENTIFIER);
        }
    }

    /** Flink's connector brings a Kafka client of its own, under other names. */
    private static void nameClasses(ObjectNode options) {
        TokenAddresses.allow(options.path(PROPERTIES + TokenAddresses.PROPERTY).textValue());
        for (Map.Entry<String, JsonNode> option : options.properties()) {
            if (option.getKey().startsWith(PROPERTIES)) {
                option.setValue(
                        TextNode.valueOf(KafkaClasses.ofFlink(option.getValue().asText())));
            }
        }
    }

    private static void adapt(String table, ObjectNode options, String letters, int workers) {
        String connector = options.path(CONNECTOR).asText();
        Map<String, String> given = new HashMap<>();
        options.properties()
                .forEach(option -> given.put(option.getKey(), option.getValue().asText()));
        Map<String, String> kafka = new HashMap<>(given);
        if (connector.equals(ServedOptions.IDENTIFIER)) {
            kafka.put("topic", ServedOptions.topic(table, given));
            ServedOptions.bootstrapServers(given).ifPresent(servers -> kafka.put(SERVERS, servers));
        } else if (!connector.equals(KAFKA) && !connector.equals(UPSERTS)) {
            return;
        }
        KafkaDelivery.read(options);
        if (!given.containsKey(SCAN_PARALLELISM)) {
            try {
                KafkaReaders.count(Secrets.resolve(kafka), workers)
                        .ifPresent(count -> options.put(SCAN_PARALLELISM, Integer.toString(count)));
            } catch (MillraceException e) {
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "The partitions of " + table + " cannot be counted: " + e.getMessage(),
                        "Provide it on this machine, too, or give the table a '" + SCAN_PARALLELISM + "'.",
                        e);
            }
        }
        if (!connector.equals(ServedOptions.IDENTIFIER)) {
            options.put(
                    CONNECTOR,
                    connector.equals(KAFKA) ? LetteredKafkaFactory.IDENTIFIER : DeadLetterUpsertFactory.IDENTIFIER);
            options.put(PROPERTIES + FlinkLetters.RUN, letters);
        }
    }

    /** Gives an upsert table the options that it had in the plans of earlier releases, which made no dead letters of its events. */
    public static void removeUpsertDeadLetters(ObjectNode options) {
        if (options.path(CONNECTOR).asText().equals(DeadLetterUpsertFactory.IDENTIFIER)) {
            options.put(CONNECTOR, UPSERTS);
            options.remove(PROPERTIES + FlinkLetters.RUN);
        }
    }
}
