package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells other processes that this one runs a feed, so that a query there reads the feed's topic and does not take the feed over. The
 * process is a member of a consumer group that has the feed's name and reads nothing; the broker ends the membership of one that crashes.
 */
public final class FeedPresence implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    /** Both threads of an idle consumer wake at the interval of its retries. */
    private static final long WAKE_MILLIS = 1_000;

    /** By broker and group. */
    private static final Map<String, Member> MEMBERS = new HashMap<>();

    private static final AtomicInteger GUEST_SESSIONS = new AtomicInteger();

    private final KafkaClients clients;
    private final String feed;
    private final String group;
    private final String place;
    private boolean isAnnounced;

    /** @param feed a name that no other feed on this broker has */
    FeedPresence(ClientProperties properties, String feed) {
        this.clients = properties.clients();
        this.feed = feed;
        this.group = "millrace-feed-" + feed;
        this.place = properties.bootstrapServers() + "/" + group;
    }

    /** Until the result is run, sources that start in this process leave feeds to any other process that runs them. */
    public static Runnable beGuest() {
        GUEST_SESSIONS.incrementAndGet();
        return GUEST_SESSIONS::decrementAndGet;
    }

    /** Not a constant: every {@code millrace sql} calls {@link #beGuest}, and setting up logging would double the time of a short one. */
    private static Logger log() {
        return LoggerFactory.getLogger(FeedPresence.class);
    }

    static boolean isGuest() {
        return GUEST_SESSIONS.get() > 0;
    }

    /** Whether another process has announced the feed; if so, the user is told. */
    boolean runsElsewhere() throws InterruptedException {
        boolean runs = hasMembers();
        if (runs) {
            log().info(
                            "Another process runs the feed {}. The table gets new events only while a pipeline there reads it.",
                            feed);
        }
        return runs;
    }

    /** This process runs the feed until {@link #close}. A guest says nothing, since it may leave at any moment. */
    void announce() {
        if (isGuest()) {
            return;
        }
        synchronized (MEMBERS) {
            MEMBERS.computeIfAbsent(place, first -> new Member(clients, group)).users++;
            isAnnounced = true;
        }
    }

    private boolean hasMembers() throws InterruptedException {
        try (Admin admin = clients.admin(TIMEOUT)) {
            return !admin.describeConsumerGroups(List.of(group))
                    .all()
                    .get()
                    .get(group)
                    .members()
                    .isEmpty();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupAuthorizationException) {
                log().warn(
                                "The user may not describe the group '{}', so this query runs the feed even if another process does.",
                                group);
            } else if (!(e.getCause() instanceof GroupIdNotFoundException)) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "it is not known whether another process runs this table's feed: " + e.getCause(),
                        "Check that the broker runs.",
                        e);
            }
            return false;
        }
    }

    @Override
    public void close() {
        synchronized (MEMBERS) {
            Member member = isAnnounced ? MEMBERS.get(place) : null;
            isAnnounced = false;
            if (member != null && --member.users == 0) {
                MEMBERS.remove(place);
                member.consumer.wakeup();
            }
        }
    }

    /** Stays in the group until it is woken up. */
    private static final class Member implements ConsumerRebalanceListener {
        final Consumer<byte[], byte[]> consumer;
        int users;

        Member(KafkaClients clients, String group) {
            consumer = clients.with(ConsumerConfig.GROUP_ID_CONFIG, group)
                    .with(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "classic")
                    .with(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG, WAKE_MILLIS)
                    .with(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, TIMEOUT.toMillis())
                    .consumer(ConsumerProfile.FOLLOW);
            Threads.startDaemon(group, () -> stay(group));
        }

        private void stay(String group) {
            try {
                consumer.subscribe(List.of(InternalTopics.FEEDS), this);
                while (true) {
                    consumer.poll(Duration.ofMinutes(1));
                }
            } catch (WakeupException e) {
                // The feed has stopped.
            } catch (KafkaException e) {
                log().warn(
                                "This process cannot join the group '{}', so 'millrace sql' may take its feed away: {}",
                                group,
                                e.getMessage());
            } finally {
                consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            consumer.pause(partitions);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
    }
}
