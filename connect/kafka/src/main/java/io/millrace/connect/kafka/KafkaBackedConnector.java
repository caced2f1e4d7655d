package io.millrace.connect.kafka;

import io.millrace.connect.Connector;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.TableDefinition;
import java.util.List;

/** A connector that keeps the rows of its tables in Kafka, so that a broker must run before a pipeline starts. */
public interface KafkaBackedConnector extends Connector {
    /**
     * A topic that a table names.
     *
     * @param holdsUpserts whether only the latest record of each key matters, so that the topic can be compacted
     */
    record NamedTopic(String name, boolean holdsUpserts) {}

    /** Whether writing the table needs the broker too. Reading always does. */
    default boolean writesToKafka() {
        return true;
    }

    /** The topics that the server creates for the table on its own broker. Excludes those that the connector creates itself. */
    default List<NamedTopic> namedTopics(TableDefinition table) {
        return List.of();
    }

    /** The topics that a source of the table reads. It asks the broker if the options do not say, as with a pattern or a feed. */
    default List<String> sourceTopics(TableDefinition table) {
        return namedTopics(table).stream().map(NamedTopic::name).toList();
    }

    @Override
    default boolean includes(SourceCoverage one, SourceCoverage other) {
        return CoverageComparison.includes(one, other);
    }
}
