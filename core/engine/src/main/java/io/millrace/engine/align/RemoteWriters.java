package io.millrace.engine.align;

import io.millrace.dataflow.LogEnds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pipelines of a job as writers on the {@link Timeline}. They publish their points together. Used by one thread. */
public final class RemoteWriters {
    private final Timeline timeline;
    private final String job;
    private final List<Writer> writers;
    private final List<Member> members = new ArrayList<>();

    /** @param schema see {@link Member.Setup} */
    public record Writer(String pipeline, Set<String> topics, Object schema) {}

    /**
     * What the job has delivered.
     *
     * @param ends by topic
     * @param watermarks by topic
     * @param offsets by key, of the partitions that it reads at its own pace
     * @param input the cut that it has taken of its other sources; null if there is none, or it is not known
     * @param isInputUnknown whether it has taken a cut that this process has not issued, as after a restart of the server
     * @param isAligned whether all its pipelines are at these offsets
     */
    public record Delivery(
            long epoch,
            Map<String, LogEnds> ends,
            Map<String, Long> watermarks,
            Map<String, Long> offsets,
            @Nullable Cut input,
            boolean isInputUnknown,
            boolean isAligned,
            boolean hasCaughtUp) {}

    /** @param latestOffsets where the partitions that the job reads at its own pace end now */
    public RemoteWriters(
            Timeline timeline, String job, List<Writer> writers, Supplier<Map<String, Long>> latestOffsets) {
        this.timeline = timeline;
        this.job = job;
        this.writers = writers;
        Supplier<Map<String, Long>> latest = () -> {
            Map<String, Long> all = new HashMap<>();
            latestOffsets.get().forEach((key, end) -> all.put(Point.observedKeyOf(key), end));
            return all;
        };
        for (Writer writer : writers) {
            writer.topics().forEach(topic -> timeline.track(topic, true));
            Member member = timeline.join(new Member.Setup(
                    writer.pipeline(),
                    Map.of(),
                    Map.of(),
                    writer.schema(),
                    (topic, schema) -> true,
                    Integer.MAX_VALUE,
                    () -> {},
                    latest));
            member.beginCatchUp();
            members.add(member);
        }
    }

    /** Names the databases of each pipeline, so that reads can wait for their commits. */
    public void readDatabases(Function<String, List<DatabaseInput>> byPipeline) {
        members.forEach(member -> member.readDatabases(byPipeline.apply(member.pipeline())));
    }

    public void publish(Delivery delivery) {
        synchronized (timeline) {
            long id = timeline.nextId();
            long tick = timeline.append(Map.of());
            Cut input = delivery.input();
            Map<String, Long> frontier = new HashMap<>(input == null ? Map.of() : input.frontier);
            Set<String> keys = new HashSet<>(input == null ? Set.of() : input.boundaries.keySet());
            delivery.offsets().forEach((key, offset) -> {
                frontier.put(Point.observedKeyOf(key), offset);
                keys.add(Point.observedKeyOf(key));
            });
            if (delivery.isInputUnknown()) {
                frontier.put(Point.unknownInputKeyOf(job), 0L);
            }
            writers.forEach(writer -> frontier.put(Point.keyOf(writer.pipeline()), id));
            for (int index = 0; index < writers.size(); index++) {
                Map<String, Long> own = new HashMap<>(frontier);
                own.put("alignment of " + job, delivery.isAligned() ? -1L : index);
                Member member = members.get(index);
                Writer writer = writers.get(index);
                member.publishRemote(
                        new Point(
                                id,
                                delivery.epoch(),
                                tick,
                                own,
                                tables(writer, delivery),
                                writer.schema(),
                                timeline.nowMillis()),
                        keys);
                if (delivery.hasCaughtUp()) {
                    member.endCatchUp();
                }
            }
            timeline.serveReads();
        }
    }

    private static Map<String, Point.Table> tables(Writer writer, Delivery delivery) {
        Map<String, Point.Table> tables = new HashMap<>();
        delivery.ends().forEach((topic, ends) -> {
            if (writer.topics().contains(topic)) {
                tables.put(topic, new Point.Table(ends, delivery.watermarks().getOrDefault(topic, Long.MIN_VALUE)));
            }
        });
        return tables;
    }

    /** Their tables are stale from now on, unless all input has ended. */
    public void close(boolean hasEnded) {
        members.forEach(member -> member.close(hasEnded));
    }
}
