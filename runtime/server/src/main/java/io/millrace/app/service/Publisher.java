package io.millrace.app.service;

import io.millrace.access.Audit;
import io.millrace.access.AuditSpool;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.ProducerProfile;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.RowPolicies;
import io.millrace.server.image.ImageLog;
import io.millrace.server.image.ImagePublisher;
import io.millrace.server.image.ImageSource;
import io.millrace.server.image.ReadImage;
import io.millrace.server.image.TableEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the log in the background: who has changed what ({@link Audit}), and for replicas the project's {@link ReadImage}.
 */
public final class Publisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);
    private static final long LOOK_MILLIS = 1_000;
    private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long CLOSE_MILLIS = 500;
    private static final Duration ANSWER = Duration.ofSeconds(10);
    private static final TopicSpec AUDIT =
            TopicSpec.of(Audit.TOPIC).withPartitions(1).withRetention(Duration.ZERO);
    private static final TopicSpec CATALOG =
            TopicSpec.of(TableCatalog.TOPIC).withPartitions(1).compacted();

    private final Liveness.Watch liveness = new Liveness.Watch("publishes the catalog of tables and the audit log");
    private final String bootstrapServers;
    private final AuditSpool spool;
    private final boolean isSpoolTemporary;
    private final Supplier<@Nullable ImageSource> source;
    private final Supplier<RowPolicies> policies;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    // The thread's own.
    private final TableEntries entries = new TableEntries(this::readEntries, changes -> write(CATALOG, changes));
    private final Set<String> failing = new HashSet<>();
    private @Nullable ImagePublisher images;
    private @Nullable Object publishedVersion;
    private long publishedNanos;

    private interface Write {
        void run() throws IOException, InterruptedException;
    }

    public Publisher(String bootstrapServers, @Nullable Path project, Service service, Supplier<RowPolicies> policies) {
        this(bootstrapServers, project, service::image, policies);
    }

    /**
     * @param project in whose folder entries wait; null: in a temporary one
     * @param source gives null while no project runs here
     */
    public Publisher(
            String bootstrapServers,
            @Nullable Path project,
            Supplier<@Nullable ImageSource> source,
            Supplier<RowPolicies> policies) {
        this.policies = policies;
        this.bootstrapServers = bootstrapServers;
        this.spool = project == null
                ? new AuditSpool(Path.of(System.getProperty("java.io.tmpdir"), "millrace-audit-" + UUID.randomUUID()))
                : AuditSpool.of(project);
        this.isSpoolTemporary = project == null;
        this.source = source;
        Audit.recordTo(spool);
        this.thread = Threads.daemon("publisher", liveness.vital(this::run));
        thread.start();
    }

    private void run() {
        try {
            while (!closed.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                publish();
            }
        } catch (InterruptedException e) {
            // It is being closed.
        } finally {
            Thread.interrupted(); // Kafka's clients do not close on an interrupted thread
            closeImages();
        }
    }

    private void publish() throws InterruptedException {
        ImageSource project = source.get();
        if (project == null) {
            closeImages();
        } else if (isImageDue(project)) {
            attempt(TableCatalog.TOPIC, () -> publishImage(project));
        }
        attempt("the policies in " + TableCatalog.TOPIC, () -> entries.protectInherited(policies.get()));
        Audit.summarizeRefusedLogins();
        attempt(
                Audit.TOPIC,
                () -> spool.drain(lines -> write(
                        AUDIT,
                        lines.stream()
                                .map(line -> new ProducerRecord<String, String>(Audit.TOPIC, line))
                                .toList())));
    }

    /** Only replicas need the statuses and the heartbeat, and the embedded broker tells whether there is one. */
    private boolean isImageDue(ImageSource project) {
        boolean mayHaveReplica = LocalLog.at(bootstrapServers)
                .map(log -> log.hasConsumer(ImageLog.IMAGES))
                .orElse(true);
        return mayHaveReplica
                || !failing.isEmpty()
                || System.nanoTime() - publishedNanos >= UNREAD_NANOS
                || !project.version().equals(publishedVersion);
    }

    /** A new table comes after its types and its status. Tables and policies are also published if the image's topic cannot be written. */
    private void publishImage(ImageSource project) throws InterruptedException {
        Object version = project.version();
        ReadImage image = project.capture();
        if (image == null) {
            return;
        }
        // An unsettled image may change without its version.
        publishedVersion = image.retained() == null ? null : version;
        publishedNanos = System.nanoTime();
        // A project without served tables need not have the rights to these topics.
        if (images != null || !image.tables().isEmpty()) {
            attempt(ImageLog.IMAGES, () -> {
                if (images == null) {
                    images = new ImagePublisher(clients(), project);
                }
                images.publish(image);
            });
        }
        if (failing.contains(ImageLog.IMAGES)) {
            closeImages();
        }
        entries.update(project.projectId(), image.tables());
        ImagePublisher open = images;
        if (open != null) {
            attempt(ImageLog.IMAGES, () -> open.confirm(image));
            if (failing.contains(ImageLog.IMAGES)) {
                closeImages();
            }
        }
        Set<String> retained = image.retained();
        if (retained != null) {
            entries.removeInherited(project.projectId(), retained);
        }
    }

    /** Logs only the first of a series of failures. */
    private void attempt(String destination, Write write) throws InterruptedException {
        try {
            write.run();
            failing.remove(destination);
        } catch (IOException | RuntimeException e) {
            if (failing.add(destination) && closed.getCount() > 0) {
                LOG.warn("Entries for {} have to wait: {}", destination, e.getMessage());
            }
        }
    }

    private void closeImages() {
        if (images != null) {
            images.close();
            images = null;
        }
    }

    private KafkaClients clients() {
        return KafkaClients.of(bootstrapServers, "millrace-publisher");
    }

    private List<TableCatalog.Entry> readEntries() {
        try (Topics topics = new Topics(bootstrapServers, ANSWER)) {
            return topics.list().contains(TableCatalog.TOPIC) ? TableCatalog.entries(clients()) : List.of();
        }
    }

    private void write(TopicSpec topic, List<ProducerRecord<String, String>> events) {
        try (Topics topics = new Topics(bootstrapServers, ANSWER)) {
            if (!topics.list().contains(topic.name())) {
                topics.create(topic);
            }
        }
        Producer<String, String> producer =
                clients().producer(ProducerProfile.BULK, new StringSerializer(), new StringSerializer());
        try {
            for (Future<RecordMetadata> sent :
                    events.stream().map(producer::send).toList()) {
                sent.get();
            }
        } catch (ExecutionException e) {
            throw new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            producer.close(Duration.ZERO); // without a limit, it would wait for a broker that has stopped
        }
    }

    /** Entries that still wait are the next process's, or are logged if there is no project folder. */
    @Override
    public void close() {
        liveness.close();
        closed.countDown();
        Audit.recordTo(null);
        try {
            thread.join(CLOSE_MILLIS); // a write that is interrupted may be repeated by the next process
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
        if (isSpoolTemporary) {
            spool.discard();
        }
    }
}
