package io.millrace.server.project;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.app.pipeline.TopicColumns;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Creates the topics that a project's tables name, and deletes those of its served tables. */
public final class ProjectTopics {
    private static final Duration ANSWER = Duration.ofSeconds(10);

    private static final String COPY_PREFIX = InternalTopics.VERSION_PREFIX + "commit-";

    private final Project project;
    private final TableTraits traits;
    private final Notices notices;

    public ProjectTopics(Project project, TableTraits traits, Notices notices) {
        this.project = project;
        this.traits = traits;
        this.notices = notices;
    }

    /** Creates nothing on a cluster that others run. */
    public void create(String name, List<PlannedTable> tables) {
        if (!project.ownsLog()) {
            return;
        }
        List<TopicSpec> wanted = NamedTopics.on(project.bootstrapServers(), tables, traits);
        if (wanted.isEmpty()) {
            return;
        }
        try (Topics topics = new Topics(project.bootstrapServers(), ANSWER)) {
            List<String> existing = topics.list();
            List<String> made = new ArrayList<>();
            for (TopicSpec topic : wanted) {
                if (!existing.contains(topic.name()) && topics.create(topic)) {
                    made.add(topic.name());
                }
            }
            if (!made.isEmpty()) {
                notices.say(
                        name,
                        (made.size() == 1 ? "Created topic " : "Created topics ") + String.join(", ", made) + ".");
            }
        }
    }

    /** Deletes the topics of tables, with those of their versions. */
    public void delete(Set<String> tableTopics) {
        try (Topics topics = new Topics(project.bootstrapServers(), ANSWER)) {
            Set<String> own = new HashSet<>(tableTopics);
            topics.list().stream()
                    .filter(topic -> own.stream().anyMatch(table -> ServedFormat.isVersionTopic(topic, table)))
                    .toList()
                    .forEach(own::add);
            for (String topic : own) {
                try {
                    topics.delete(topic);
                } catch (BrokerException e) {
                    if (e.reason() != BrokerException.Reason.TOPIC_MISSING) {
                        throw e;
                    }
                }
            }
        }
    }

    /**
     * The same for one topic. It deletes by ids that it has read before the check, so a paused process cannot delete what its successor has created.
     *
     * @param requireLead fails if another process runs the project
     */
    public void deleteAsLeader(String topic, Runnable requireLead) {
        try (Topics topics = new Topics(project.bootstrapServers(), ANSWER)) {
            Map<String, Uuid> ids = topics.ids(name ->
                    name.equals(topic) || (ServedFormat.isVersionTopic(name, topic) && !name.startsWith(COPY_PREFIX)));
            requireLead.run();
            ids.forEach(topics::delete);
        }
    }

    /** A new name for rows that a commit is going to give a table. It has the rights of the table's topic, and outlasts its deletion. */
    public static String newCopyOf(String topic) {
        return COPY_PREFIX + ServedFormat.shortId(UUID.randomUUID().toString()) + "." + topic;
    }

    /** Plans a pipeline. Columns are inferred from events, which cannot be sent before their topic exists. */
    public @Nullable PlannedScript planOrCreate(String name, ProjectPlans plans) {
        try {
            return plans.plan(name);
        } catch (SqlError e) {
            if (e.getCause() instanceof TopicColumns.NoEventsException empty) {
                create(
                        name,
                        List.of(new PlannedTable("", "", false, List.of(), List.of(), empty.options(), true, false)));
            }
            throw e;
        }
    }
}
