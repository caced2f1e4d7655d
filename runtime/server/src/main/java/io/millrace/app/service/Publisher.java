package io.millrace.app.service;

import io.millrace.access.Audit;
import io.millrace.access.AuditSpool;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedIndex;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 * Tells others through the log, in the background: who has changed what ({@link Audit}), and which tables there are to serve
 * ({@link TableCatalog}). Both change seldom, so it has no connection in between.
 */
public final class Publisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);
    private static final long LOOK_MILLIS = 1_000;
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
    private final Supplier<List<ServedTable>> tables;
    private final Supplier<RowPolicies> policies;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    // The thread's own.
    private List<ServedTable> published = List.of();
    private RowPolicies publishedPolicies = RowPolicies.NONE;
    private Map<String, List<ServedIndex>> publishedIndexes = Map.of();
    private boolean isFailureTold;

    public Publisher(String bootstrapServers, @Nullable Path project, Service service, Supplier<RowPolicies> policies) {
        this(bootstrapServers, project, service::writtenTables, policies);
    }

    /**
     * @param project in whose folder entries wait; null: in a temporary one
     * @param tables those that are written now
     */
    public Publisher(
            String bootstrapServers,
            @Nullable Path project,
            Supplier<List<ServedTable>> tables,
            Supplier<RowPolicies> policies) {
        this.policies = policies;
        this.bootstrapServers = bootstrapServers;
        this.spool = project == null
                ? new AuditSpool(Path.of(System.getProperty("java.io.tmpdir"), "millrace-audit-" + UUID.randomUUID()))
                : AuditSpool.of(project);
        this.isSpoolTemporary = project == null;
        this.tables = tables;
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
            Thread.currentThread().interrupt();
        }
    }

    private void publish() {
        try {
            publishTables();
            spool.drain(entries -> write(
                    AUDIT,
                    entries.stream()
                            .map(entry -> new ProducerRecord<String, String>(Audit.TOPIC, entry))
                            .toList()));
            isFailureTold = false;
        } catch (IOException | RuntimeException e) {
            if (!isFailureTold && closed.getCount() > 0) {
                LOG.warn("Entries for {} and {} have to wait: {}", Audit.TOPIC, TableCatalog.TOPIC, e.getMessage());
            }
            isFailureTold = true;
        }
    }

    /** A table that was reset is another one of the same name: it goes, and comes again. */
    private void publishTables() {
        List<ServedTable> now = tables.get();
        RowPolicies current = policies.get();
        List<ProducerRecord<String, String>> changes = new ArrayList<>();
        published.stream()
                .filter(table -> !now.contains(table))
                .forEach(table -> changes.add(TableCatalog.removal(table.descriptor())));
        Map<String, List<ServedIndex>> indexes = new HashMap<>();
        for (ServedTable table : now) {
            String name = table.descriptor().name();
            List<ServedIndex> created = table.indexes().created();
            indexes.put(name, created);
            if (!published.contains(table)
                    || !created.equals(publishedIndexes.get(name))
                    || !Objects.equals(
                            current.byTable().get(name),
                            publishedPolicies.byTable().get(name))) {
                changes.add(
                        TableCatalog.entry(table.descriptor(), current.byTable().get(name), created));
            }
        }
        if (!current.byTable().equals(publishedPolicies.byTable())) {
            // A table that has left the project, together with its policies, must not become readable by that.
            inherited(now).stream()
                    .filter(table -> current.byTable().containsKey(table.name()))
                    .forEach(table -> changes.add(
                            TableCatalog.entry(table, current.byTable().get(table.name()))));
        }
        if (!changes.isEmpty()) {
            write(CATALOG, changes);
        }
        published = now;
        publishedIndexes = indexes;
        publishedPolicies = current;
    }

    /** The tables that only an earlier process has published, such as those of a pipeline that cannot start. Replicas still serve them. */
    private List<TableDescriptor> inherited(List<ServedTable> now) {
        try (Topics topics = new Topics(bootstrapServers, ANSWER)) {
            if (!topics.list().contains(TableCatalog.TOPIC)) {
                return List.of();
            }
        }
        Set<String> own = Stream.concat(now.stream(), published.stream())
                .map(table -> table.descriptor().name())
                .collect(Collectors.toSet());
        return TableCatalog.read(KafkaClients.of(bootstrapServers, "millrace-publisher")).stream()
                .filter(table -> !own.contains(table.name()))
                .toList();
    }

    private void write(TopicSpec topic, List<ProducerRecord<String, String>> events) {
        try (Topics topics = new Topics(bootstrapServers, ANSWER)) {
            if (!topics.list().contains(topic.name())) {
                topics.create(topic);
            }
        }
        Producer<String, String> producer = KafkaClients.of(bootstrapServers, "millrace-publisher")
                .producer(ProducerProfile.BULK, new StringSerializer(), new StringSerializer());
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
