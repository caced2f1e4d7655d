package io.millrace.server.replica;

import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.table.ServedTable;
import io.millrace.server.image.ImageLog;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * A replica's link to the leaders on its broker. It has its own consumer, so that neither a backlog of rows delays an answer, nor a missing right
 * to the images stops the rows. Thread-safe.
 */
final class Leaders implements AutoCloseable {
    /** Added to the time that a leader may wait. */
    private static final Duration TRANSIT = Duration.ofSeconds(2);

    private static final Duration DENIED_PAUSE = Duration.ofSeconds(30);
    private static final String DENIED = "this replica's login lacks the right to write to topic " + ImageLog.REQUESTS;

    private final TopicFollower follower;
    private final Producer<byte[], byte[]> producer;
    private final Map<String, LeaderState> byProject = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<ImageLog.Answer>> pending = new ConcurrentHashMap<>();

    /** By key, the newest records from before the start. Only these are decoded. */
    private final Map<String, byte[]> backlog = new HashMap<>();

    private volatile boolean isLive;
    private volatile long deniedUntilNanos = System.nanoTime();

    /** The leader could not be asked. The message is a clause that says why. */
    static final class NoAnswerException extends Exception {
        private static final long serialVersionUID = 1;

        NoAnswerException(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    Leaders(KafkaClients clients) {
        // A repeated request does no harm, and idempotence would need a further right.
        this.producer =
                clients.with(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false).producer(ProducerProfile.INTERACTIVE);
        this.follower = new TopicFollower(
                "replica-images", clients.bootstrapServers(), () -> clients.consumer(ConsumerProfile.FOLLOW));
        follower.follow(ImageLog.IMAGES, new TopicFollower.RecordSink() {
            @Override
            public void accept(ConsumerRecord<byte[], byte[]> record) {
                if (record.value() != null) {
                    receive(ImageLog.keyOf(record), record.value());
                }
            }

            @Override
            public boolean tracksRetention() {
                return false;
            }
        });
        var unused = follower.current(List.of(ImageLog.IMAGES)).thenRun(this::endBacklog);
        follower.start();
    }

    private synchronized void receive(String key, byte[] value) {
        if (isLive) {
            apply(key, value);
        } else {
            backlog.put(key, value);
        }
    }

    private synchronized void endBacklog() {
        backlog.forEach(this::apply);
        backlog.clear();
        isLive = true;
    }

    private void apply(String key, byte[] value) {
        String project = key.substring(0, Math.max(0, key.lastIndexOf('/')));
        for (ImageLog.Part part : ImageLog.Part.values()) {
            if (!part.key(project).equals(key)) {
                continue;
            }
            if (part != ImageLog.Part.ANSWER) {
                byProject
                        .computeIfAbsent(project, first -> new LeaderState(System::nanoTime, isLive))
                        .accept(part, value, isLive);
            } else if (!pending.isEmpty()) {
                complete(value);
            }
        }
    }

    private void complete(byte[] value) {
        try {
            ImageLog.Answer answer = ImageLog.decode(value, ImageLog.Answer.class);
            Optional.ofNullable(pending.get(answer.id())).ifPresent(asked -> asked.complete(answer));
        } catch (IOException e) {
            // If it was meant for this replica, the request times out.
        }
    }

    LeaderState of(String project) {
        LeaderState known = byProject.get(project);
        return known != null
                ? known
                : byProject.computeIfAbsent(project, first -> new LeaderState(System::nanoTime, false));
    }

    /** Whether the records from before the start have been read, or cannot be. */
    boolean hasLoaded() {
        return isLive || problem() != null;
    }

    /** Why the images cannot be read; null if they can. */
    @Nullable
    String problem() {
        return follower.problem();
    }

    ImageLog.Answer ask(LeaderState leader, ImageLog.Goal goal, List<ServedTable> tables, Duration timeout)
            throws NoAnswerException, InterruptedException {
        ImageLog.Heartbeat heartbeat = leader.heartbeat();
        if (heartbeat == null || leader.isSilent()) {
            throw new NoAnswerException("this replica gets no heartbeat from the leader", null);
        } else if (System.nanoTime() - deniedUntilNanos < 0) {
            throw new NoAnswerException(DENIED, null);
        }
        ImageLog.Request request = new ImageLog.Request(
                UUID.randomUUID().toString(),
                goal,
                tables.stream().map(table -> table.descriptor().name()).toList(),
                timeout.toMillis());
        CompletableFuture<ImageLog.Answer> answer = new CompletableFuture<>();
        pending.put(request.id(), answer);
        try {
            var unused = producer.send(
                    ImageLog.encode(ImageLog.REQUESTS, heartbeat.process(), request), (written, failure) -> {
                        if (failure != null) {
                            answer.completeExceptionally(failure);
                        }
                    });
            return answer.get(timeout.plus(TRANSIT).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            if (e.getCause() instanceof AuthorizationException) {
                deniedUntilNanos = System.nanoTime() + DENIED_PAUSE.toNanos();
                throw new NoAnswerException(DENIED, e);
            }
            throw new NoAnswerException("the leader did not answer this replica", e);
        } finally {
            pending.remove(request.id());
        }
    }

    @Override
    public void close() {
        follower.close();
        producer.close(Duration.ZERO);
    }
}
