package io.millrace.server.image;

import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of replicas. Unlike a {@code TopicFollower}, it starts at the end of its topic, and sleeps while there are none. */
final class RequestListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RequestListener.class);
    private static final Duration POLL = Duration.ofSeconds(20);
    private static final int MAX_WAITING = 128;

    private final String process;
    private final ImageSource source;
    private final Producer<byte[], byte[]> producer;
    private final Consumer<byte[], byte[]> consumer;
    private final ExecutorService workers = new ThreadPoolExecutor(
            0, MAX_WAITING, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.daemonFactory("replica-request"));
    private volatile @Nullable RuntimeException failure;

    RequestListener(KafkaClients clients, String process, ImageSource source, Producer<byte[], byte[]> producer) {
        this.process = process;
        this.source = source;
        this.producer = producer;
        this.consumer = clients.with(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, POLL.toMillis())
                .consumer(ConsumerProfile.FOLLOW);
        try {
            TopicPartition partition = new TopicPartition(ImageLog.REQUESTS, 0);
            consumer.assign(List.of(partition));
            consumer.seekToEnd(List.of(partition));
            var unused = consumer.position(partition); // before a heartbeat invites requests
        } catch (RuntimeException e) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            throw e;
        }
        Threads.startDaemon("replica-requests", this::run);
    }

    private void run() {
        try {
            while (!workers.isShutdown()) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    if (record.value() != null && ImageLog.keyOf(record).equals(process)) {
                        accept(record.value());
                    }
                }
            }
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void accept(byte[] value) {
        ImageLog.Request request;
        try {
            request = ImageLog.decode(value, ImageLog.Request.class);
        } catch (IOException e) {
            LOG.debug("A record in topic {} is not a request.", ImageLog.REQUESTS, e);
            return;
        }
        try {
            workers.execute(() -> answer(request));
        } catch (RejectedExecutionException e) {
            send(new ImageLog.Answer(request.id(), false, Map.of()));
        }
    }

    private void answer(ImageLog.Request request) {
        try {
            send(source.answer(request));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.debug("A request of a replica has failed. The replica reports that to its client.", e);
        }
    }

    private void send(ImageLog.Answer answer) {
        var unused =
                producer.send(ImageLog.encode(ImageLog.IMAGES, ImageLog.Part.ANSWER.key(source.projectId()), answer));
    }

    /** Throws what has ended the listener. */
    void requireAlive() {
        RuntimeException cause = failure;
        if (cause != null) {
            throw new KafkaException("topic " + ImageLog.REQUESTS + " cannot be read: " + cause.getMessage(), cause);
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
        consumer.wakeup();
    }
}
