package io.millrace.server.change;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.connect.Reread;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.supervisor.BrokerAndFileProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Asks connectors and brokers what a pipeline that starts without state would find in its sources. Its methods throw {@link BrokerException}
 * or {@link MillraceException} if they get no answer.
 */
public final class SourceHistory {
    private static final Duration ANSWER = Duration.ofSeconds(10);
    private static final String PATTERN = "topic-pattern";

    private final Project project;
    private final TableTraits traits;

    SourceHistory(Project project, TableTraits traits) {
        this.project = project;
        this.traits = traits;
    }

    /** If not, a new version continues where the old one was, or at the end. */
    boolean startsAtBeginning(PlannedTable source) {
        return traits.startsAtBeginning(source);
    }

    /** Whether two tables may read some of the same events, whatever their names. */
    boolean overlap(PlannedTable one, PlannedTable other) {
        if (!traits.isInKafka(one) || !traits.isInKafka(other) || traits.isFed(one) || traits.isFed(other)) {
            return traits.sharesInput(one, other);
        }
        // The topics that a pattern has matched may all be gone.
        boolean isSamePattern = isPattern(one)
                && isPattern(other)
                && Objects.equals(one.options().get(PATTERN), other.options().get(PATTERN));
        boolean isEditedPattern =
                (isPattern(one) || isPattern(other)) && one.name().equals(other.name());
        return isSamePattern || isEditedPattern || !Collections.disjoint(topicsOf(one), topicsOf(other));
    }

    private static boolean isPattern(PlannedTable source) {
        return source.options().containsKey(PATTERN);
    }

    /** Whether a source has ever had an event; true if that is not known. */
    boolean hasHadEvents(PlannedTable source) {
        return !traits.isInKafka(source)
                || topicsOf(source).stream()
                        .map(name -> describe(source, name))
                        .filter(Objects::nonNull)
                        .anyMatch(topic -> topic.endOffsets().values().stream().anyMatch(offset -> offset > 0));
    }

    /** Why a source would not give again all the events that it has ever had; null if it would. */
    public @Nullable String loss(PlannedTable source) {
        return loss(source, null, false);
    }

    /** The same, with every version of its rows if a script needs them. */
    public @Nullable String loss(PlannedTable source, PlannedScript reader) {
        return loss(source, null, traits.versionedSources(reader).contains(source.name()));
    }

    /**
     * Why a source, read from its start now, would not give every event that the stored state of a pipeline includes; null if it would. A
     * pipeline that stores no state is taken to include every event.
     *
     * @param script the current version of the pipeline, which reads the same events as {@code source}
     */
    public @Nullable String loss(PlannedTable source, String pipeline, PlannedScript script) {
        return loss(
                source,
                pipeline,
                script,
                !Collections.disjoint(traits.versionedSources(script), sharing(source, script)));
    }

    /** The same for a source of another version, whose query decides whether earlier versions of rows are needed. */
    @Nullable
    String loss(PlannedTable source, PlannedScript reader, String pipeline, PlannedScript script) {
        return loss(source, pipeline, script, traits.versionedSources(reader).contains(source.name()));
    }

    private @Nullable String loss(PlannedTable source, String pipeline, PlannedScript script, boolean needsVersions) {
        if (!project.states().hasProgress(pipeline, script, traits)) {
            return loss(source, null, needsVersions);
        }
        return coverage(source, pipeline, script).stream()
                .map(coverage -> loss(source, coverage, needsVersions))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Which events of a source the state of a pipeline includes, for each of its scans; none if it has no state. */
    List<SourceCoverage> coverage(PlannedTable source, String pipeline, PlannedScript script) {
        if (!project.states().hasProgress(pipeline, script, traits)) {
            return List.of();
        }
        Path folder = project.states().folderOf(pipeline).orElseThrow();
        try {
            return StoredProgress.read(folder).coverage(sharing(source, script));
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "the state of " + pipeline + " cannot be read: " + e, null, e)
                    .with("path", folder);
        }
    }

    /** The names of a script's sources that share events with a table. */
    private List<String> sharing(PlannedTable source, PlannedScript script) {
        return script.sources().stream()
                .filter(its -> overlap(source, its))
                .map(PlannedTable::name)
                .toList();
    }

    private @Nullable String loss(PlannedTable source, @Nullable SourceCoverage coverage, boolean needsVersions) {
        Reread answer = traits.reread(source, coverage, needsVersions, project.bootstrapServers());
        if (answer instanceof Reread.Incomplete incomplete) {
            return incomplete.reason();
        }
        return answer instanceof Reread.Complete
                ? null
                : "the connector of table " + source.name() + " cannot tell whether it still has its earlier events";
    }

    /** Why a script could not resume from where an earlier state was; null if it could. */
    @Nullable
    String lossSince(PlannedScript script, InputProgress progress) {
        return script.sources().stream()
                .map(source -> lossSince(source, progress))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** The same for the script's topics alone. Its other sources report a gap themselves when they are read. */
    @Nullable
    String gapSince(PlannedScript script, InputProgress progress) {
        return script.sources().stream()
                .filter(traits::isInKafka)
                .map(source -> gapSince(topicInfos(source), progress))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable String lossSince(PlannedTable source, InputProgress progress) {
        List<TopicInfo> topics = topicInfos(source);
        List<TopicInfo> opened = topics.stream()
                .filter(topic -> topic.earliestOffsets().keySet().stream()
                        .anyMatch(partition -> progress.position(split(topic.name(), partition))
                                .isPresent()))
                .toList();
        // Without any, the state is from before its first read.
        return opened.isEmpty() ? loss(source) : gapSince(topics, progress);
    }

    private static @Nullable String gapSince(List<TopicInfo> topics, InputProgress progress) {
        for (TopicInfo topic : topics) {
            for (Map.Entry<Integer, Long> earliest : topic.earliestOffsets().entrySet()) {
                long position = progress.position(split(topic.name(), earliest.getKey()))
                        .orElse(0L);
                if (position < earliest.getValue() && !isOnlyCompacted(topic)) {
                    return "topic '" + topic.name() + "' no longer has offsets " + position + " to "
                            + (earliest.getValue() - 1) + " of partition " + earliest.getKey();
                }
            }
        }
        return null;
    }

    /** How many events a source would read at most if it started again; empty if that is not known, or it cannot be read again. */
    public Optional<Long> retainedEvents(PlannedTable source) {
        if (!traits.isInKafka(source) || traits.isFed(source) || !startsAtBeginning(source)) {
            return Optional.empty();
        }
        return Optional.of(topicInfos(source).stream()
                .mapToLong(TopicInfo::retainedOffsets)
                .sum());
    }

    /** The name of a partition in the state. */
    static String split(String topic, int partition) {
        return new TopicPartition(topic, partition).toString();
    }

    /** The topics of a source that exist. */
    List<TopicInfo> topicInfos(PlannedTable source) {
        return topicsOf(source).stream()
                .flatMap(name -> Stream.ofNullable(describe(source, name)))
                .toList();
    }

    private static boolean isOnlyCompacted(TopicInfo topic) {
        return topic.config().getOrDefault("cleanup.policy", "").equals("compact");
    }

    private List<String> topicsOf(PlannedTable source) {
        return traits.sourceTopics(source, project.bootstrapServers());
    }

    /** Null if the broker of the table has no such topic. */
    @Nullable
    TopicInfo describe(PlannedTable table, String topic) {
        try (Topics topics = topics(table)) {
            return topics.describe(topic);
        } catch (BrokerException e) {
            if (e.reason() == BrokerException.Reason.TOPIC_MISSING) {
                return null;
            }
            throw e;
        }
    }

    /** Whether the topic of a served table, which must exist, begins with rows whose key has other columns than the table's. */
    boolean hasOtherKey(PlannedTable table) {
        try {
            return CopiedTopic.firstRecords(clients(table), ProjectGraph.topic(table)).values().stream()
                    .map(row -> fieldNames(row.key()))
                    .anyMatch(names -> !names.isEmpty() && !names.equals(Set.copyOf(table.primaryKey())));
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "the rows of " + table.name() + " cannot be read: " + e.getMessage(),
                    null,
                    e);
        }
    }

    private static Set<String> fieldNames(byte @Nullable [] json) {
        try {
            return json == null
                    ? Set.of()
                    : Json.mapper()
                            .readTree(json)
                            .propertyStream()
                            .map(Map.Entry::getKey)
                            .collect(Collectors.toSet());
        } catch (IOException e) {
            return Set.of(); // another producer has written it, and the table's readers report it
        }
    }

    /** A client of the table's broker. */
    Topics topics(PlannedTable table) {
        return new Topics(clients(table), ANSWER);
    }

    KafkaClients clients(PlannedTable table) {
        Map<String, String> properties = new HashMap<>(BrokerAndFileProbe.clientProperties(table));
        properties.putIfAbsent("bootstrap.servers", project.bootstrapServers());
        return KafkaClients.of(Secrets.resolve(properties), "millrace-tables");
    }
}
