package io.millrace.app.job;

import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.InputCut;
import io.millrace.engine.job.JobLog;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The log of one run of a job. {@value InternalTopics#JOBS} has its last {@link JobStatus} under the key {@code status RUN}, and its last
 * {@link InputCut} under {@code cut RUN}, as JSON. State moves through topics of one partition, a chunk in each record. Connects when it
 * is first used; used by one thread at a time.
 */
public final class KafkaJobLog implements JobLog, StatusLog {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int MAX_ATTEMPTS = 10;

    /** A transfer that was given up is deleted with its job, or else by the broker. */
    private static final Duration TRANSFER_RETENTION = Duration.ofDays(7);

    private final KafkaClients clients;
    private final String run;
    private final long importCount;
    private final @Nullable String exportTopic;
    private final byte[] statusKey;
    private final byte[] cutKey;
    private final Newest<JobStatus> status = new Newest<>(JobStatus.class);
    private final Newest<InputCut> cut = new Newest<>(InputCut.class);

    private @Nullable Producer<byte[], byte[]> producer;
    private @Nullable Consumer<byte[], byte[]> chunks;
    private @Nullable CompactedTopic jobs;

    /** The last value of a key, which is parsed when somebody asks for it. */
    private static final class Newest<T> {
        private final Class<T> type;
        private byte @Nullable [] json;
        private @Nullable T value;

        Newest(Class<T> type) {
            this.type = type;
        }

        @Nullable
        T get() {
            if (json != null) {
                value = parse(json, type);
                json = null;
            }
            return value;
        }
    }

    /** @param exportTopic null unless the job hands its state back */
    KafkaJobLog(String broker, String run, long importCount, @Nullable String exportTopic) {
        this.clients = KafkaClients.of(broker, "millrace-job");
        this.run = run;
        this.importCount = importCount;
        this.exportTopic = exportTopic;
        this.statusKey = ("status " + run).getBytes(StandardCharsets.UTF_8);
        this.cutKey = ("cut " + run).getBytes(StandardCharsets.UTF_8);
    }

    /** For a process that manages the job. */
    public KafkaJobLog(String broker, String run) {
        this(broker, run, 0, null);
    }

    private static <T> T parse(byte[] json, Class<T> type) {
        try {
            return Json.lenientReader().readValue(json, type);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "A record in " + InternalTopics.JOBS + " cannot be read: " + e.getMessage(),
                    null,
                    e);
        }
    }

    @Override
    public void create() throws InterruptedException {
        create(CompactedTopic.newMarkerTopic(InternalTopics.JOBS));
    }

    private void create(NewTopic topic) throws InterruptedException {
        try (Admin admin = clients.admin(TIMEOUT)) {
            var unused = new TopicAdmin(admin, TIMEOUT).createIfMissing(topic);
        }
    }

    /** Creates the topic that the job's state is imported from, and returns its name. */
    public String createImport() throws InterruptedException {
        return createTransfer(importTopic());
    }

    /** The same for one attempt to hand its state back. */
    public String createExport(String attempt) throws InterruptedException {
        return createTransfer(InternalTopics.TRANSFER_PREFIX + run + "." + attempt);
    }

    private String importTopic() {
        return InternalTopics.TRANSFER_PREFIX + run;
    }

    private String createTransfer(String topic) throws InterruptedException {
        create(new NewTopic(topic, Optional.of(1), Optional.empty())
                .configs(Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_DELETE,
                        TopicConfig.RETENTION_BYTES_CONFIG,
                        "-1",
                        TopicConfig.RETENTION_MS_CONFIG,
                        String.valueOf(TRANSFER_RETENTION.toMillis()))));
        return topic;
    }

    @Override
    public void deleteImport() throws InterruptedException {
        deleteTopics(importTopic()::equals);
    }

    void deleteTopics(Predicate<String> which) throws InterruptedException {
        try (Admin admin = clients.admin(TIMEOUT)) {
            TopicAdmin topics = new TopicAdmin(admin, TIMEOUT);
            topics.deleteIfPresent(topics.names().stream().filter(which).collect(Collectors.toSet()));
        }
    }

    @Override
    public void delete() throws InterruptedException {
        deleteTopics(name -> name.startsWith(importTopic()));
        send(InternalTopics.JOBS, statusKey, null);
        send(InternalTopics.JOBS, cutKey, null);
    }

    /** Waits for each record, so that none is stored behind one that has failed. */
    private void send(String topic, byte @Nullable [] key, byte @Nullable [] value) throws InterruptedException {
        if (producer == null) {
            producer = clients.with(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis())
                    .with(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 4 * TIMEOUT.toMillis())
                    .with(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip") // the others unpack a native library
                    .with(ProducerConfig.COMPRESSION_GZIP_LEVEL_CONFIG, 1)
                    .producer(ProducerProfile.SINK);
        }
        try {
            producer.send(new ProducerRecord<>(topic, 0, key, value)).get();
        } catch (ExecutionException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Topic '" + topic + "' at " + clients.bootstrapServers() + " cannot be written: " + e.getCause(),
                    "Check that the broker runs, and that this login may write the topic.",
                    e);
        }
    }

    private void sendJson(byte[] key, Object value) throws InterruptedException {
        send(
                InternalTopics.JOBS,
                key,
                Json.mapper().valueToTree(value).toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public @Nullable JobStatus lastStatus() {
        return CompactedTopic.latest(clients, InternalTopics.JOBS, statusKey)
                .map(json -> parse(json, JobStatus.class))
                .orElse(null);
    }

    /** The same for a caller that asks again and again; the same object until there is a newer one. */
    public @Nullable JobStatus newestStatus() {
        readNews();
        return status.get();
    }

    @Override
    public @Nullable JobStatus readStatus() {
        return retrying(this::lastStatus);
    }

    @Override
    public @Nullable JobStatus followStatus() {
        return retrying(this::newestStatus);
    }

    /** Repeats a read of the status that has timed out. */
    @Nullable
    JobStatus retrying(Supplier<@Nullable JobStatus> read) {
        for (int attempt = 1; ; attempt++) {
            try {
                return read.get();
            } catch (TimeoutException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            "Topic '" + InternalTopics.JOBS + "' at " + clients.bootstrapServers() + " cannot be read: "
                                    + e.getMessage(),
                            "Check that the broker runs, and repeat the command.",
                            e);
                }
            }
        }
    }

    @Override
    public void publish(JobStatus newStatus) throws InterruptedException {
        sendJson(statusKey, newStatus);
    }

    /** Keeps a manifest that is applied later from starting a second writer of the job's tables. */
    public void fence() throws InterruptedException {
        long now = System.currentTimeMillis();
        publish(new JobStatus(
                0,
                now,
                0,
                Map.of(),
                null,
                new JobStatus.Point(
                        JobStatus.Point.TAKEN_BACK,
                        now,
                        false,
                        false,
                        false,
                        null,
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        false,
                        Map.of())));
    }

    /** The run that has last claimed the tables of a job; null if none has. */
    @Nullable
    String owner(String job) {
        return CompactedTopic.latest(clients, InternalTopics.JOBS, ownerKey(job))
                .map(value -> new String(value, StandardCharsets.UTF_8))
                .orElse(null);
    }

    void claim(String job) throws InterruptedException {
        send(InternalTopics.JOBS, ownerKey(job), run.getBytes(StandardCharsets.UTF_8));
    }

    /** The keys of this run's random numbers, by pipeline. The first call draws them. */
    Map<String, String> randomKeys(Collection<String> pipelines) throws InterruptedException {
        byte[] key = ("random " + run).getBytes(StandardCharsets.UTF_8);
        RandomKeys keys = CompactedTopic.latest(clients, InternalTopics.JOBS, key)
                .map(json -> parse(json, RandomKeys.class))
                .orElse(null);
        if (keys == null) {
            keys = new RandomKeys(pipelines.stream()
                    .collect(Collectors.toMap(
                            name -> name, name -> DataflowPosition.initial().randomKey())));
            sendJson(key, keys);
        }
        return keys.pipelines();
    }

    private record RandomKeys(Map<String, String> pipelines) {}

    private static byte[] ownerKey(String job) {
        return ("owner " + job).getBytes(StandardCharsets.UTF_8);
    }

    /** Those of the topics that have had a record. */
    List<String> usedTopics(List<String> topics) throws InterruptedException {
        try (Admin admin = clients.admin(TIMEOUT)) {
            TopicAdmin calls = new TopicAdmin(admin, TIMEOUT);
            List<String> existing =
                    topics.stream().filter(calls.names()::contains).toList();
            List<TopicPartition> partitions =
                    TopicAdmin.partitions(calls.describeExisting(existing).values());
            return calls.offsets(partitions, OffsetSpec.latest()).entrySet().stream()
                    .filter(end -> end.getValue() > 0)
                    .map(end -> end.getKey().topic())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    public void publish(InputCut newCut) throws InterruptedException {
        sendJson(cutKey, newCut);
    }

    @Override
    public @Nullable InputCut newestCut() {
        try {
            readNews();
        } catch (RetriableException e) {
            // The job stays at its last cut until the broker is back.
        }
        return cut.get();
    }

    private void readNews() {
        if (jobs == null) {
            jobs = CompactedTopic.committed(
                    clients.with(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 10), InternalTopics.JOBS);
        }
        jobs.readToEnd(new CompactedTopic.Listener() {
            @Override
            public void accept(ConsumerRecord<byte[], byte[]> record) {
                if (Arrays.equals(record.key(), statusKey)) {
                    status.json = record.value();
                } else if (Arrays.equals(record.key(), cutKey)) {
                    cut.json = record.value();
                }
            }

            @Override
            public void reset() {}
        });
    }

    @Override
    public long importCount() {
        return importCount;
    }

    @Override
    public List<byte[]> readImport(long index) {
        return readChunks(importTopic(), index);
    }

    /** Some chunks of a transfer from an index on; perhaps none yet. */
    public List<byte[]> readChunks(String topic, long index) {
        TopicPartition partition = new TopicPartition(topic, 0);
        if (chunks == null) {
            chunks = clients.with(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none")
                    .consumer(ConsumerProfile.SCAN);
        }
        if (!chunks.assignment().contains(partition)) {
            if (chunks.partitionsFor(topic).isEmpty()) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "Topic '" + topic + "', which had the state of the job, does not exist",
                        "Start the job from a checkpoint, or deploy it again.",
                        null);
            }
            chunks.assign(List.of(partition));
            chunks.seek(partition, index);
        } else if (chunks.position(partition) != index) {
            chunks.seek(partition, index);
        }
        return chunks.poll(POLL).records(partition).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    public void writeChunk(String topic, byte[] chunk) throws InterruptedException {
        send(topic, null, chunk);
    }

    @Override
    public void export(byte[] chunk) throws InterruptedException {
        writeChunk(Objects.requireNonNull(exportTopic), chunk);
    }

    @Override
    public void close() {
        CloseSteps.runAll(List.of(
                () -> Optional.ofNullable(producer).ifPresent(open -> open.close(Duration.ZERO)),
                () -> Optional.ofNullable(chunks).ifPresent(open -> open.close(CloseOptions.timeout(Duration.ZERO))),
                () -> Optional.ofNullable(jobs).ifPresent(CompactedTopic::close)));
    }
}
