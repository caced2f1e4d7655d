package io.millrace.planner.tables;

import io.millrace.planner.text.Definitions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.operations.ddl.CreateTableOperation;

/** Gives {@code sink.transactional-id-prefix} its default. Flink's Kafka connectors refuse {@code exactly-once} without it. */
public final class TransactionPrefix {
    private static final String GUARANTEE = "sink.delivery-guarantee";
    private static final String EXACTLY_ONCE = "exactly-once";
    private static final String PREFIX = "sink.transactional-id-prefix";
    private static final String DEFAULT = "millrace";
    private static final Set<String> CONNECTORS = Set.of("kafka", "upsert-kafka", Definitions.SERVED);

    private TransactionPrefix() {}

    public static CreateTableOperation addTo(CreateTableOperation create) {
        ResolvedCatalogTable table = create.getCatalogTable();
        Map<String, String> options = new HashMap<>(table.getOptions());
        if (!CONNECTORS.contains(options.getOrDefault("connector", Definitions.SERVED))
                || !EXACTLY_ONCE.equalsIgnoreCase(options.get(GUARANTEE))
                || options.putIfAbsent(PREFIX, DEFAULT) != null) {
            return create;
        }
        return new CreateTableOperation(
                create.getTableIdentifier(), table.copy(options), create.isIgnoreIfExists(), create.isTemporary());
    }
}
