package io.millrace.server.change;

import io.millrace.plan.spec.KafkaDefaults;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.server.decision.EditFacts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds an edit that seems to rename a Kafka table, and so changes the topic that the table has by default. */
public final class RenamedTopics {
    private RenamedTopics() {}

    public static Optional<EditFacts.TopicChange> of(PlannedScript old, PlannedScript next, ProjectCatalog catalog) {
        return among(old.sources(), next.sources(), catalog).or(() -> among(old.sinks(), next.sinks(), catalog));
    }

    private static Optional<EditFacts.TopicChange> among(
            List<PlannedTable> old, List<PlannedTable> next, ProjectCatalog catalog) {
        List<Definition> defined = catalog.definitions().relations().stream()
                .filter(Definition::isInUse)
                .toList();
        Stream<PlannedTable> removed =
                lacking(old, next).filter(table -> defined.stream().noneMatch(each -> isOf(each, table)));
        return removed.flatMap(gone -> lacking(next, old)
                        .filter(table -> broker(table).equals(broker(gone))
                                && defined.stream()
                                        .anyMatch(each -> isOf(each, table)
                                                && ProjectNames.placeOfDefaultTopic(each)
                                                        .isPresent()))
                        .map(added -> new EditFacts.TopicChange(topic(gone), topic(added))))
                .findFirst();
    }

    /** The tables with a topic that share neither it nor their name with one of the others. */
    private static Stream<PlannedTable> lacking(List<PlannedTable> tables, List<PlannedTable> others) {
        return tables.stream()
                .filter(table -> !topic(table).isEmpty()
                        && others.stream()
                                .noneMatch(other -> other.name().equals(table.name())
                                        || topic(other).equals(topic(table))));
    }

    private static boolean isOf(Definition definition, PlannedTable table) {
        return definition.place().name().text().equals(table.name());
    }

    private static String broker(PlannedTable table) {
        return table.options().getOrDefault("properties.bootstrap.servers", "");
    }

    private static String topic(PlannedTable table) {
        return table.options().getOrDefault(KafkaDefaults.TOPIC, "");
    }
}
