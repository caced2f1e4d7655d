package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.connect.feed.FeedStream;
import io.millrace.data.MillraceException;
import io.millrace.kafka.InternalTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the streams on a broker which project they belong to, and watches those that do not run. Such a stream can harm its source, as a
 * replication slot does. If the project no longer needs it, it is removed; otherwise it is reported.
 */
public final class ProjectFeeds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProjectFeeds.class);

    /** In grace periods, how long a stream may be idle before it is reported. */
    private static final int REPORTED_AFTER = 4;

    private static final int CHECKS_PER_GRACE_PERIOD = 3;

    /** By broker. */
    private static final Map<String, ProjectFeeds> OPEN = new ConcurrentHashMap<>();

    private final String bootstrapServers;
    private final Supplier<String> project;
    private final BooleanSupplier areAllPipelinesRunning;
    private final BooleanSupplier isPlanning;
    private final Thread thread = Threads.daemon("idle-streams", this::run);

    /** By name. */
    private final Map<String, IdleStream> idle = new ConcurrentHashMap<>();

    /** Changed by the thread alone. */
    private static final class IdleStream {
        final long sinceNanos = System.nanoTime();

        /** How to connect to the source; null if the stream has not run in this process, or its removal has been tried. */
        FeedSubscription.@Nullable Setup setup;

        long neededNanos = sinceNanos;
        boolean isReported;

        IdleStream(FeedSubscription.@Nullable Setup setup) {
            this.setup = setup;
        }
    }

    private ProjectFeeds(
            String bootstrapServers,
            Supplier<String> project,
            BooleanSupplier areAllPipelinesRunning,
            BooleanSupplier isPlanning) {
        this.bootstrapServers = bootstrapServers;
        this.project = project;
        this.areAllPipelinesRunning = areAllPipelinesRunning;
        this.isPlanning = isPlanning;
    }

    /**
     * To be called before the project's pipelines start.
     *
     * @param project differs between projects that share the broker; not called unless there is a stream
     * @param isPlanning see {@link FeedStream#expectsReaders}
     */
    public static ProjectFeeds open(
            String bootstrapServers,
            Supplier<String> project,
            BooleanSupplier areAllPipelinesRunning,
            BooleanSupplier isPlanning) {
        ProjectFeeds feeds = new ProjectFeeds(bootstrapServers, project, areAllPipelinesRunning, isPlanning);
        OPEN.put(bootstrapServers, feeds);
        feeds.thread.start();
        return feeds;
    }

    /** Null if this process runs no project on the broker. */
    static @Nullable String projectOn(String bootstrapServers) {
        ProjectFeeds feeds = OPEN.get(bootstrapServers);
        return feeds == null ? null : feeds.project.get();
    }

    static boolean areAllPipelinesRunning(String bootstrapServers) {
        ProjectFeeds feeds = OPEN.get(bootstrapServers);
        return feeds != null && feeds.areAllPipelinesRunning.getAsBoolean();
    }

    static boolean isPlanning(String bootstrapServers) {
        ProjectFeeds feeds = OPEN.get(bootstrapServers);
        return feeds != null && feeds.isPlanning.getAsBoolean();
    }

    /** The last reader has left a stream. */
    static void stopped(String bootstrapServers, String stream, FeedSubscription.Setup setup) {
        ProjectFeeds feeds = OPEN.get(bootstrapServers);
        if (feeds != null) {
            feeds.idle.put(stream, new IdleStream(setup));
        }
    }

    private void run() {
        boolean hasListed = false;
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(FeedStream.gracePeriod().toMillis() / CHECKS_PER_GRACE_PERIOD);
                try {
                    if (!hasListed) {
                        listStreams();
                        hasListed = true;
                    }
                    new HashMap<>(idle).forEach(this::check);
                } catch (KafkaException | MillraceException e) {
                    LOG.debug("The streams that do not run could not be checked.", e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ClientProperties properties() {
        return ClientProperties.of(Map.of("bootstrap.servers", bootstrapServers), "millrace-idle-streams");
    }

    private void listStreams() throws InterruptedException {
        ClientProperties properties = properties();
        List<FeedDirectory.Entry> entries;
        try (TopicDirectory topics = new TopicDirectory(properties, BrokerRetries.atStart(properties, "feeds"))) {
            entries = topics.names().containsAll(List.of(InternalTopics.FEED_SOURCES, InternalTopics.FEEDS))
                    ? FeedDirectory.readEntries(properties)
                    : List.of();
        }
        entries.stream()
                .filter(entry -> entry.project() != null && entry.project().equals(project.get()))
                .forEach(entry -> idle.putIfAbsent(entry.writer(), new IdleStream(null)));
    }

    private void check(String name, IdleStream stream) {
        String place = RunningFeed.place(bootstrapServers, name);
        if (RunningFeed.isRead(place)) {
            idle.remove(name, stream);
            return;
        }
        long nowNanos = System.nanoTime();
        FeedSubscription.Setup setup = stream.setup;
        if (setup != null && !areAllPipelinesRunning.getAsBoolean()) {
            stream.neededNanos = nowNanos;
        }
        if (setup != null
                && nowNanos - stream.neededNanos >= FeedStream.gracePeriod().toNanos()) {
            stream.setup = null;
            RunningFeed.remove(place, setup);
        } else if (!stream.isReported
                && nowNanos - stream.sinceNanos
                        >= REPORTED_AFTER * FeedStream.gracePeriod().toNanos()) {
            FeedWriter.read(properties(), name + StreamLog.RESOURCES)
                    .ifPresent(resources -> LOG.warn(
                            "No pipeline reads {}, so the database keeps its log for it without limit. If its pipelines are starting, wait for them; if they are stopped, start them."
                                    + " Only if you no longer need it, remove it with 'millrace cleanup'.",
                            resources));
            stream.isReported = true;
        }
    }

    @Override
    public void close() {
        OPEN.remove(bootstrapServers, this);
        thread.interrupt();
    }
}
