package io.millrace.server.leader;

import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a process in its project's group, as a consumer of no topic. The broker removes a member whose heartbeats stop. */
final class Membership implements AutoCloseable {
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(500);
    private static final Pattern NO_TOPIC = Pattern.compile("^$");

    private final Liveness.Watch liveness = new Liveness.Watch("keeps this process in the project's group");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Consumer<byte[], byte[]> consumer;
    private final Thread thread;

    /** @param afterPoll runs about once a second */
    Membership(KafkaClients clients, String group, Member member, Runnable afterPoll) {
        this.consumer = clients.with(ConsumerConfig.GROUP_ID_CONFIG, group)
                .with(ConsumerConfig.CLIENT_ID_CONFIG, member.clientId())
                .with(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "classic")
                .with(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_TIMEOUT.toMillis())
                .with(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, HEARTBEAT.toMillis())
                // Also limits a rebalance, during which the broker keeps the members that wait for it.
                .with(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, 3 * SESSION_TIMEOUT.toMillis())
                .consumer(ConsumerProfile.FOLLOW);
        this.thread = Threads.startDaemon("leader-group", liveness.vital(() -> stay(group, afterPoll)));
    }

    private void stay(String group, Runnable afterPoll) {
        boolean hasWarned = false;
        try {
            consumer.subscribe(NO_TOPIC);
            while (closed.getCount() > 0) {
                try {
                    consumer.poll(HEARTBEAT);
                    afterPoll.run();
                } catch (WakeupException e) {
                    return;
                } catch (KafkaException e) {
                    if (!hasWarned) {
                        LOG.warn(
                                "This process cannot join the group {}, so there is no automatic failover between machines. Grant it Read on that group. Kafka said: {}",
                                group,
                                e.getMessage());
                    }
                    hasWarned = true;
                    var unused = closed.await(SESSION_TIMEOUT.toMillis() / 2, TimeUnit.MILLISECONDS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            consumer.close(CloseOptions.timeout(LEAVE_TIMEOUT));
        }
    }

    /** Leaves the group, so that a standby need not wait for the session to end. */
    @Override
    public void close() {
        liveness.close();
        closed.countDown();
        consumer.wakeup();
        try {
            thread.join(2 * LEAVE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
