package io.millrace.app.control;

import io.millrace.app.sql.Grid;
import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.kafka.InternalTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topics}: what is in the log. */
@Command(
        name = "topics",
        description = "Show the topics of the broker: partitions, events, and how long events are kept.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class TopicsCommand implements Callable<Integer> {
    private static final List<String> HEAD = List.of("TOPIC", "PARTITIONS", "EVENTS", "KEPT");
    private static final boolean[] TO_THE_RIGHT = {false, true, true, false};

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Only these topics. Default: all.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--json", description = "Write one JSON array.")
    private boolean isJson;

    @Mixin
    private BrokerTarget broker = new BrokerTarget();

    /**
     * A topic for programs.
     *
     * @param events offsets that are taken; fewer events where compaction or transactions were at work
     */
    private record Line(
            String name,
            int partitions,
            long events,
            String kept,
            Map<Integer, Long> earliestOffsets,
            Map<Integer, Long> endOffsets) {

        static Line of(TopicInfo topic) {
            return new Line(
                    topic.name(),
                    topic.partitions(),
                    topic.retainedOffsets(),
                    kept(topic),
                    topic.earliestOffsets(),
                    topic.endOffsets());
        }

        private static String kept(TopicInfo topic) {
            boolean isDeleted =
                    topic.config().getOrDefault("cleanup.policy", "delete").contains("delete");
            long millis = Long.parseLong(topic.config().getOrDefault("retention.ms", "-1"));
            String time = isDeleted && millis >= 0 ? StatusText.duration(millis) : "for ever";
            return topic.isCompacted() ? "newest of each key, " + time : time;
        }
    }

    @Override
    public Integer call() throws Exception {
        names.forEach(broker::requireTopic);
        List<Line> lines = new ArrayList<>();
        try (Topics topics = broker.topics()) {
            List<String> shown = names.isEmpty()
                    ? topics.list().stream()
                            .filter(topic -> !InternalTopics.isHidden(topic))
                            .toList()
                    : names;
            for (String name : shown) {
                lines.add(Line.of(topics.describe(name)));
            }
        }
        if (isJson) {
            System.out.println(Json.prettyWriter().writeValueAsString(lines));
            return 0;
        }
        List<List<String>> rows = new ArrayList<>();
        for (Line line : lines) {
            rows.add(List.of(
                    line.name(),
                    String.valueOf(line.partitions()),
                    String.format(Locale.ROOT, "%,d", line.events()),
                    line.kept()));
        }
        System.out.print(Grid.of(HEAD, rows, TO_THE_RIGHT));
        return 0;
    }
}
