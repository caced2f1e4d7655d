package io.millrace.server.catalog.storage;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.AtomicFile;
import io.millrace.base.Causes;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicScanner;
import io.millrace.kafka.TransactionalWriter;
import io.millrace.server.catalog.CatalogLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A catalog's entries in a topic of one partition. The key and the topic are created by the first write, so a project without DDL or commands has
 * neither. The embedded broker flushes each entry. On another broker, each is a transaction, which fences earlier writers.
 */
public final class KafkaCatalogLog implements CatalogLog {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaCatalogLog.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String CLOSED = "this process no longer runs the project";

    private final KafkaClients clients;
    private final boolean isEmbedded;
    private final Path keyFile;
    private final CatalogKey key;
    private final TopicPartition partition;
    // One of them, by the kind of broker.
    private volatile @Nullable Producer<byte[], byte[]> producer;
    private volatile @Nullable TransactionalWriter transactions;

    private volatile boolean isClosed;

    /** @param home the folder with {@link CatalogKey#FILE} */
    public KafkaCatalogLog(String bootstrapServers, boolean isEmbedded, Path home) {
        this.clients = KafkaClients.of(bootstrapServers, "millrace-catalog");
        this.isEmbedded = isEmbedded;
        this.keyFile = home.toAbsolutePath().resolve(CatalogKey.FILE);
        this.key = CatalogKey.inFolder(home).orElseGet(CatalogKey::random);
        this.partition = new TopicPartition(InternalTopics.CATALOG_PREFIX + key.id(), 0);
    }

    /** See {@link CatalogKey#id}. */
    public String id() {
        return key.id();
    }

    @Override
    public List<byte[]> open() {
        return read(!isEmbedded);
    }

    /** The entries, for a process that does not write. */
    public List<byte[]> read() {
        return read(false);
    }

    private List<byte[]> read(boolean fences) {
        if (!Files.exists(keyFile)) {
            return List.of();
        }
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            if (!topics.list().contains(partition.topic())) {
                return List.of();
            } else if (fences) {
                connect();
            }
            return read(topics.describe(partition.topic()));
        } catch (IOException | KafkaException | BrokerException e) {
            throw failed("read", e);
        }
    }

    private List<byte[]> read(TopicInfo topic) {
        EntryChunks chunks = new EntryChunks(key);
        KafkaClients committed = clients.with(ConsumerConfig.ISOLATION_LEVEL_CONFIG, IsolationLevel.READ_COMMITTED);
        try (TopicScanner scanner = TopicScanner.open(committed, topic.name(), TIMEOUT)) {
            scanner.scan(
                    Map.of(partition, topic.earliestOffsets().getOrDefault(0, 0L)),
                    Map.of(partition, topic.endOffsets().getOrDefault(0, 0L)),
                    TIMEOUT.multipliedBy(6),
                    record -> {
                        chunks.add(record.value());
                        return true;
                    });
        }
        return chunks.entries();
    }

    @Override
    public void append(byte[] entry, boolean replacesEarlier) {
        try {
            connect();
            long offset = write(EntryChunks.split(key, entry));
            if (replacesEarlier && offset > 0) {
                deleteBefore(offset);
            }
        } catch (InterruptedException e) {
            MillraceException failure = failed("written", e);
            Thread.currentThread().interrupt();
            throw failure;
        } catch (IOException | ExecutionException | KafkaException | BrokerException | IllegalStateException e) {
            throw failed("written", e);
        }
    }

    /** Returns the offset of the first chunk. */
    private long write(List<byte[]> chunks) throws IOException, ExecutionException, InterruptedException {
        List<ProducerRecord<byte[], byte[]>> records = chunks.stream()
                .map(chunk -> new ProducerRecord<byte[], byte[]>(partition.topic(), 0, null, chunk))
                .toList();
        TransactionalWriter fencing = transactions;
        Producer<byte[], byte[]> plain = producer;
        if (fencing != null) {
            Map<String, TransactionalWriter.Offsets> written = fencing.send(records::stream);
            fencing.commit();
            return Objects.requireNonNull(written.get(partition.topic())).first();
        } else if (plain == null) {
            throw new IOException(CLOSED);
        }
        long first = Long.MAX_VALUE;
        for (ProducerRecord<byte[], byte[]> record : records) {
            first = Math.min(first, plain.send(record).get().offset());
        }
        return first;
    }

    private void deleteBefore(long offset) throws InterruptedException {
        try (Admin admin = clients.admin(TIMEOUT)) {
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        } catch (ExecutionException | KafkaException e) {
            LOG.debug("Old entries of {} remain.", partition.topic(), e);
        }
    }

    private void connect() throws IOException {
        if (isClosed) {
            throw new IOException(CLOSED);
        } else if (producer != null || transactions != null) {
            return;
        } else if (!Files.exists(keyFile)) {

            AtomicFile.writeOwnerOnly(keyFile, key.text());
        }
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            TopicSpec topic = TopicSpec.of(partition.topic())
                    .withPartitions(1)
                    .withRetention(Duration.ZERO)
                    .with(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
            topics.create(
                    isEmbedded
                            ? topic.with(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, "1")
                                    .with(TopicConfig.SEGMENT_BYTES_CONFIG, Integer.toString(4 << 20))
                            : topic);
        }
        KafkaClients writing = clients.with(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis())
                .with(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, 5);
        if (isEmbedded) {
            producer = writing.producer(ProducerProfile.INTERACTIVE);
        } else {
            TransactionalWriter created = new TransactionalWriter(
                    writing.transactional("millrace-catalog-" + key.id(), TIMEOUT.multipliedBy(6)),
                    ProducerProfile.INTERACTIVE);
            transactions = created;
            created.connect();
        }
    }

    private MillraceException failed(String verb, Exception cause) {
        disconnect();
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "the catalog in topic " + partition.topic() + " cannot be " + verb + ": "
                        + Causes.root(cause).getMessage(),
                "Check the broker at " + clients.bootstrapServers() + ".",
                cause);
    }

    private void disconnect() {
        Producer<byte[], byte[]> open = producer;
        TransactionalWriter fencing = transactions;
        producer = null;
        transactions = null;
        boolean isInterrupted = Thread.interrupted();
        if (open != null) {
            open.close(Duration.ZERO);
        }
        if (fencing != null) {
            fencing.close();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        disconnect();
    }
}
