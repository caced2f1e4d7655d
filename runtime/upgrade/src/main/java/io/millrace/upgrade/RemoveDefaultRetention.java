package io.millrace.upgrade;

import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.backbone.Topics;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.tables.RetentionOption;
import io.millrace.planner.text.Definitions.Definition;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Lets topics keep all their events. Releases up to 832a71ce6 gave a week to those of feeds, and of served tables without a key. */
public final class RemoveDefaultRetention implements Migration {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String WEEK_MILLIS = Long.toString(Duration.ofDays(7).toMillis());

    @Override
    public int format() {
        return 3;
    }

    @Override
    public boolean needsRunning() {
        return true;
    }

    @Override
    public void run(PipelineStates states, @Nullable Running running) {
        ProjectCatalog catalog = Objects.requireNonNull(running).catalog();
        List<Definition> tables = catalog.definitions().relations().stream()
                .filter(table -> table.isInUse() && catalog.runs(catalog.fileOf(table)))
                .toList();
        if (tables.isEmpty() && !running.ownsLog()) {
            return;
        }
        try (Topics broker = new Topics(states.addresses().log(), TIMEOUT)) {
            broker.ownSettings(withoutRetention(running, tables, broker.list())).forEach((topic, own) -> {
                if (WEEK_MILLIS.equals(own.get(TopicConfig.RETENTION_MS_CONFIG))
                        && TopicConfig.CLEANUP_POLICY_DELETE.equals(own.get(TopicConfig.CLEANUP_POLICY_CONFIG))) {
                    broker.setRetention(topic, null);
                    running.notices().accept("Topic " + topic + " keeps all its events from now on.");
                }
            });
        }
    }

    /** The topics of feeds and served tables that state no retention. An external broker may have those of other projects too. */
    private static Set<String> withoutRetention(Running running, List<Definition> tables, List<String> existing) {
        Set<String> own = new HashSet<>();
        if (running.ownsLog()) {
            existing.stream()
                    .filter(topic -> topic.startsWith(InternalTopics.SERVED_PREFIX)
                            || topic.startsWith(InternalTopics.FEED_PREFIX))
                    .forEach(own::add);
        }
        Set<String> stating = new HashSet<>();
        for (Definition table : tables) {
            String name = table.place().name().text();
            Set<String> into = RetentionOption.isIn(table.create()) ? stating : own;
            if (!table.isServed()) {
                String feed = table.create().option("log.topic").orElse(InternalTopics.FEED_PREFIX + name);
                existing.stream()
                        .filter(topic -> (topic + ".").startsWith(feed + "."))
                        .forEach(into::add);
            } else if (!running.catalog().writersOf(name).isEmpty()) {
                into.add(table.create().option("topic").orElse(ServedFormat.topic(name)));
            }
        }
        own.removeAll(stating);
        own.retainAll(existing);
        return own;
    }
}
