package io.millrace.server.image;

import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Writes the parts of a project's image that have changed, and its heartbeat. For one thread. After a failure, close it and open another. */
public final class ImagePublisher implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String project;
    private final String process = UUID.randomUUID().toString();
    private final Producer<byte[], byte[]> producer;
    private final RequestListener requests;

    private @Nullable ReadImage published;
    private long heartbeatNanos;
    private long lastOffset = -1;

    public ImagePublisher(KafkaClients clients, ImageSource source) throws InterruptedException {
        Admin admin = clients.admin(TIMEOUT);
        try {
            TopicAdmin topics = new TopicAdmin(admin, TIMEOUT);
            Set<String> existing = topics.names();
            for (NewTopic topic : ImageLog.topics()) {
                var unused = existing.contains(topic.name()) || topics.createIfMissing(topic);
            }
        } finally {
            admin.close(Duration.ZERO);
        }
        this.project = source.projectId();
        this.producer = clients.producer(ProducerProfile.INTERACTIVE);
        try {
            this.requests = new RequestListener(clients, process, source, producer);
        } catch (RuntimeException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    /** Writes the schema and the statuses, if they have changed. */
    public void publish(ReadImage image) throws InterruptedException {
        requests.requireAlive();
        ReadImage before = published;
        if (before == null || !before.schema().equals(image.schema())) {
            write(ImageLog.Part.SCHEMA, image.schema());
        }
        if (before == null || !before.statuses().equals(image.statuses())) {
            write(ImageLog.Part.STATUSES, new ImageLog.Statuses(image.statuses()));
        }
        if (before == null) {
            heartbeatNanos = System.nanoTime();
        }
        published = image;
    }

    /** Writes the heartbeat if it is due. Call it when all of an image has been written, its tables included. */
    public void confirm(ReadImage image) throws InterruptedException {
        long now = System.nanoTime();
        if (now - heartbeatNanos >= 0) {
            write(ImageLog.Part.HEARTBEAT, new ImageLog.Heartbeat(process, image.revision()));
            heartbeatNanos = now + ImageLog.HEARTBEAT_INTERVAL.toNanos();
        }
    }

    private void write(ImageLog.Part part, Record value) throws InterruptedException {
        try {
            long offset = producer.send(ImageLog.encode(ImageLog.IMAGES, part.key(project), value))
                    .get()
                    .offset();
            if (offset <= lastOffset) {
                throw new KafkaException("topic " + ImageLog.IMAGES + " was truncated or recreated");
            }
            lastOffset = offset;
        } catch (ExecutionException e) {
            throw new KafkaException(e.getCause());
        }
    }

    @Override
    public void close() {
        requests.close();
        producer.close(Duration.ZERO);
    }
}
