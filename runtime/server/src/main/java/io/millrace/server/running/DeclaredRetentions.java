package io.millrace.server.running;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.backbone.Topics;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.tables.RetentionOption;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.server.project.NamedTopics;
import io.millrace.server.project.Project;
import io.millrace.server.project.TopicRetentions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the retention of each table's topics as its statement says, whether or not a pipeline uses the table. For the control thread. */
public final class DeclaredRetentions {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A topic that is created again has lost its settings. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final Duration INTERVAL_WHILE_MISSING = Duration.ofSeconds(10);

    private final ProjectPipelineFactory factory;
    private final Project project;
    private final TopicRetentions retentions;

    private @Nullable ProjectCatalog followed;
    private long dueNanos;

    /** Those of the followed catalog, by name. */
    private final Map<String, PlannedTable> planned = new HashMap<>();

    public DeclaredRetentions(ProjectPipelineFactory factory, Consumer<String> notices) {
        this.factory = factory;
        this.project = factory.project();
        this.retentions = new TopicRetentions(project.states().root(), notices);
    }

    /** The topics of a table with a mistake keep all events. It throws the first mistake after it has done the rest. */
    @SuppressWarnings("ReferenceEquality") // an edit makes a new catalog
    public void follow(ProjectCatalog catalog) {
        if (catalog != followed) {
            planned.clear();
            followed = catalog;
            dueNanos = System.nanoTime();
        } else if (System.nanoTime() - dueNanos < 0) {
            return;
        }

        List<MillraceException> mistakes = new ArrayList<>();
        Map<String, Duration> stated = stated(catalog, tables(catalog), mistakes);
        boolean isComplete = true;
        if (!stated.isEmpty() || retentions.hasSetAny()) {
            try (Topics broker = new Topics(project.bootstrapServers(), TIMEOUT)) {
                isComplete = retentions.apply(broker, stated);
            }
        }
        if (!mistakes.isEmpty()) {
            throw mistakes.get(0);
        }
        dueNanos = System.nanoTime() + (isComplete ? INTERVAL : INTERVAL_WHILE_MISSING).toNanos();
    }

    private static List<Definition> tables(ProjectCatalog catalog) {
        return catalog.definitions().relations().stream()
                .filter(table -> table.isInUse() && catalog.runs(catalog.fileOf(table)))
                .toList();
    }

    /** By topic. The longest counts if several tables state one. */
    private Map<String, Duration> stated(
            ProjectCatalog catalog, List<Definition> tables, List<MillraceException> mistakes) {
        Map<String, Duration> stated = new HashMap<>();
        for (Definition table : tables) {
            try {
                RetentionOption.of(table.create()).ifPresent(retention -> {
                    for (String topic : topicsOf(catalog, table.place().name().text())) {
                        stated.merge(topic, retention, BinaryOperator.maxBy(Comparator.naturalOrder()));
                    }
                });
            } catch (MillraceException e) {
                mistakes.add(e);
            }
        }
        return stated;
    }

    private List<String> topicsOf(ProjectCatalog catalog, String name) {
        if (!planned.containsKey(name)) {
            DefinedRelations.plan(factory.plans(), catalog, name).sources().stream()
                    .filter(source -> source.name().equals(name))
                    .forEach(source -> planned.put(name, source));
        }
        PlannedTable table = planned.get(name);
        TableTraits traits = factory.plans().runtime().traits();
        String broker = project.bootstrapServers();
        if (table == null || !traits.isInKafka(table)) {
            return List.of();
        } else if (NamedTopics.isSame(broker, table.options().getOrDefault("properties.bootstrap.servers", broker))) {
            return traits.sourceTopics(table, broker);
        } else if (table.isServed() || traits.isFed(table)) {
            return List.of(); // its connector creates the topic with the retention
        }
        throw new MillraceException(
                ErrorCode.OPTION,
                "table " + name + " has a 'retention', but its topic is not on the project's broker",
                "Remove the option, and set 'retention.ms' with the tools of that broker.",
                null);
    }
}
