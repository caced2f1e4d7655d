package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DestinationWatch;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that a topic of a keyed sink was deleted and created again, which gives it another id. */
final class TopicWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicWatch.class);
    private static final ScheduledExecutorService TIMER = Threads.timerOnDemand("topic watch");
    private static final long INTERVAL_SECONDS = 5;

    private final TopicDirectory directory;
    private final Set<String> topics;
    private final DestinationWatch watch;
    private final ScheduledFuture<?> checks;
    private boolean isClosed;

    /** @param directory is closed with this */
    TopicWatch(TopicDirectory directory, Set<String> topics, DestinationWatch watch) {
        this.directory = directory;
        this.topics = topics;
        this.watch = watch;
        check();
        this.checks = TIMER.scheduleWithFixedDelay(this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    private void check() {
        try {
            report(directory.describeOnce(topics));
        } catch (KafkaException | MillraceException e) {
            LOG.debug("The ids of {} will be checked again.", topics, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The state folder may belong to another run after {@link #close}. */
    private synchronized void report(Map<String, TopicDescription> found) {
        if (!isClosed) {
            found.forEach((name, topic) ->
                    watch.identify("topic '" + name + "'", topic.topicId().toString()));
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            checks.cancel(false);
            directory.close();
        }
    }
}
