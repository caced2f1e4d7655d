package io.millrace.connect.commits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.commits.MemoryLog.Row;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.EpochInputs;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two pipelines commit random epochs to a keyed and an append-only table each, while the export runs. The process is killed, or the power
 * fails, between any two writes or syncs of the export. After the recovery, each pipeline's topics must be exactly as of the epoch in its marker.
 * {@code -Dcommits.seeds=N -Dcommits.from=M} runs more.
 */
class CommitLogCrashTest {
    private static final RowType TYPE =
            RowType.of(new LogicalType[] {new BigIntType(), new BigIntType()}, new String[] {"k", "v"});
    private static final int PIPELINES = 2;
    private static final int STEPS = 30;
    private static final int KEYS = 500;
    private static final int BLOCK_BYTES = 512;

    @TempDir
    Path temporary;

    private final List<Pipeline> pipelines = new ArrayList<>();
    private final List<Image> images = new ArrayList<>();

    /** They know how much of them the disk has. */
    private final Map<Path, CommitFile> commitFiles = new ConcurrentHashMap<>();

    /** @param acknowledged by pipeline, the last epoch that was committed before the crash */
    private record Image(MemoryLog log, List<Integer> acknowledged, boolean lostPower) {}

    private static final class Pipeline {
        final String name;

        /** By epoch, the keyed table after it. */
        final List<Map<String, String>> tables = new ArrayList<>(List.of(Map.of()));

        /** By epoch, how many rows the append-only table has after it; their values count from 0. */
        final List<Integer> appended = new ArrayList<>(List.of(0));

        /** What a reader has got from the keyed table's first partition before the export. */
        final List<Row> read = new ArrayList<>();

        /** Where the commits end in that partition. */
        final List<Long> ends = new ArrayList<>();

        volatile int acknowledged;
        LogWriter writer;
        LoggedTable keyed;
        LoggedTable records;
        LoggedTable appendOnly;

        Pipeline(String name) {
            this.name = name;
        }

        void start(CommitLog log) throws InterruptedException {
            writer = log.newWriter();
            keyed = writer.add(name + "-keyed", TableLayout.of(TYPE, List.of("k")), null);
            records = writer.add(name + "-keyed", TableLayout.RECORDS, null);
            appendOnly = writer.add(name + "-appended", TableLayout.of(TYPE, List.of()), null);
        }

        void commit(Random random) throws Exception {
            int epoch = tables.size();
            Map<String, String> table = new HashMap<>(tables.get(epoch - 1));
            List<Batch> changes = new ArrayList<>();
            for (int batches = random.nextInt(3); batches >= 0; batches--) {
                BatchBuilder batch = new BatchBuilder(TYPE);
                for (int rows = random.nextInt(random.nextBoolean() ? 3 : 3_000); rows >= 0; rows--) {
                    long key = random.nextInt(KEYS);
                    long value = random.nextLong();
                    boolean deletes = random.nextInt(5) == 0;
                    batch.append(GenericRowData.ofKind(deletes ? RowKind.DELETE : RowKind.UPDATE_AFTER, key, value));
                    table.compute("{\"k\":" + key + "}", (text, old) -> deletes ? null : json(key, value));
                }
                changes.add(batch.build());
            }
            List<LogWriter.Part> parts = new ArrayList<>(List.of(new LogWriter.Part(keyed, changes, true)));
            if (epoch % 4 == 0) {
                String key = "{\"k\":" + epoch + "}";
                String value = epoch % 8 == 0 ? null : json(epoch, -1);
                table.compute(key, (text, old) -> value);
                var record =
                        new ProducerRecord<>("", key.getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8));
                parts.add(new LogWriter.Part(records, new EncodedRows(List.of(record)), true));
            }
            int first = appended.get(epoch - 1);
            int end = first + (random.nextBoolean() ? 0 : 1 + random.nextInt(400));
            if (end > first) {
                BatchBuilder batch = new BatchBuilder(TYPE);
                LongStream.range(first, end).forEach(value -> batch.append(GenericRowData.of(0L, value)));
                parts.add(new LogWriter.Part(appendOnly, List.of(batch.build()), true));
            }
            tables.add(table);
            appended.add(end);
            LogWriter.Marker marker = new LogWriter.Marker(
                    InternalTopics.EPOCHS,
                    name.getBytes(UTF_8),
                    Integer.toString(epoch).getBytes(UTF_8));
            Objects.requireNonNull(writer.commit(epoch, parts, List.of(marker), EpochInputs.Unsynced.NONE))
                    .get();
            acknowledged = epoch;
        }

        void noteEnd(MemoryLog log) {
            try (LocalLog.Partition partition =
                    log.open(new TopicPartition(name + "-keyed", 0), IsolationLevel.READ_COMMITTED, () -> {})) {
                ends.add(partition.endOffset());
            }
        }

        void readPending(MemoryLog log) {
            long from = log.appender(new TopicPartition(name + "-keyed", 0)).endOffset();
            try (LocalLog.Partition partition =
                    log.open(new TopicPartition(name + "-keyed", 0), IsolationLevel.READ_COMMITTED, () -> {})) {
                MemoryLog.parse(partition.read(from, 1 << 16).batches()).forEach(read::addAll);
            }
        }
    }

    private static String json(long key, long value) {
        return "{\"k\":" + key + ",\"v\":" + value + "}";
    }

    static LongStream seeds() {
        long from = Long.getLong("commits.from", 0);
        return LongStream.range(from, from + Long.getLong("commits.seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyCrashLeavesWholeEpochs(long seed) throws Exception {
        Random random = new Random(seed);
        Map<String, Integer> topics = new HashMap<>(Map.of(InternalTopics.EPOCHS, 1));
        for (int i = 0; i < PIPELINES; i++) {
            pipelines.add(new Pipeline("p" + i));
            topics.put("p" + i + "-keyed", 1 + random.nextInt(3));
            topics.put("p" + i + "-appended", 1 + random.nextInt(3));
        }
        MemoryLog memory = new MemoryLog(Files.createDirectory(temporary.resolve("live")), topics);

        boolean exportsOnRequest = random.nextBoolean();
        Random crashes = new Random(random.nextLong());
        try (CommitLog log = CommitLog.open(memory)) {
            memory.beforeChange = () -> {
                if (crashes.nextInt(12) == 0) {
                    takeImage(memory, log, crashes.nextBoolean() ? null : crashes);
                }
            };
            memory.beforeSync = () -> {
                if (crashes.nextInt(4) == 0) {
                    takeImage(memory, log, crashes);
                }
            };
            for (Pipeline pipeline : pipelines) {
                pipeline.start(log);
            }
            for (int step = 0; step < STEPS; step++) {
                step(pipelines.get(random.nextInt(PIPELINES)), memory, log, random, exportsOnRequest);
            }
        }
        assertThat(files(memory.folder())).as("files after a clean stop").isEmpty();
        check(new Image(memory, acknowledged(), false), seed);
        assertThat(images).isNotEmpty();
        for (Image image : images) {
            CommitLog.open(image.log()).close();
            check(image, seed);
        }
    }

    private void step(Pipeline pipeline, MemoryLog memory, CommitLog log, Random random, boolean exportsOnRequest)
            throws Exception {
        CommitFile newest = log.queue().newestFile();
        commitFiles.put(newest.path(), newest);
        pipeline.commit(random);
        pipeline.noteEnd(memory);
        switch (random.nextInt(12)) {
            case 0 -> log.beforeOffsets(InternalTopics.EPOCHS);
            case 1 -> log.beforeOffsets(exportsOnRequest ? pipeline.name + "-keyed" : InternalTopics.EPOCHS);
            case 2 -> pipeline.readPending(memory);
            case 3 -> {
                pipeline.writer.close();
                pipeline.start(log);
            }
            default -> {}
        }
    }

    private List<Integer> acknowledged() {
        return pipelines.stream().map(pipeline -> pipeline.acknowledged).toList();
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted(Comparator.comparingInt(
                                    (Path file) -> file.toString().length())
                            .thenComparing(Path::toString))
                    .toList();
        }
    }

    /** On the exporter's thread, so only the newest file of the log changes meanwhile. */
    private void takeImage(MemoryLog memory, CommitLog log, @Nullable Random power) throws IOException {
        List<Integer> acknowledged = acknowledged();
        Path folder = Files.createDirectory(temporary.resolve("image-" + images.size()));
        CommitFile newest = log.queue().newestFile();
        commitFiles.put(newest.path(), newest);
        for (Path file : files(memory.folder())) {
            CommitFile known = commitFiles.get(file);
            int synced = known == null ? 0 : (int) known.syncedSize();
            byte[] bytes = Files.readAllBytes(file);
            if (power != null && known != null) {
                bytes = afterPowerFailure(bytes, synced, power);
            }
            Files.write(folder.resolve(file.getFileName()), bytes);
        }
        images.add(new Image(memory.crashed(folder, power), acknowledged, power != null));
    }

    /** Behind its synced part, the file ends at any byte, or has blocks that were never written. A disk does not write half a block. */
    private static byte[] afterPowerFailure(byte[] written, int synced, Random power) {
        int position = synced + power.nextInt(written.length - synced + 1);
        if (power.nextBoolean()) {
            return Arrays.copyOf(written, position);
        }
        int block = position - position % BLOCK_BYTES;
        int end = power.nextBoolean() ? written.length : Math.min(written.length, block + BLOCK_BYTES);
        byte[] left = written.clone();
        Arrays.fill(left, Math.max(synced, block), end, (byte) 0);
        return left;
    }

    /** For a log that was closed, and so has deleted its files. */
    private void check(Image image, long seed) {
        assertThat(image.log().unsyncedTopics())
                .as("seed %d: topics that are not synced", seed)
                .isEmpty();
        Map<String, Integer> markers = new HashMap<>();
        image.log().rows(InternalTopics.EPOCHS, 0).forEach(row -> markers.put(row.key(), Integer.valueOf(row.value())));
        for (int i = 0; i < PIPELINES; i++) {
            Pipeline pipeline = pipelines.get(i);
            int epoch = markers.getOrDefault(pipeline.name, 0);
            String what = "seed " + seed + ", " + image.log().folder().getFileName() + ", " + pipeline.name
                    + " at epoch " + epoch;
            if (!image.lostPower()) {
                assertThat(epoch)
                        .as(what)
                        .isGreaterThanOrEqualTo(image.acknowledged().get(i));
            }
            Map<String, String> folded = new HashMap<>();
            all(image.log(), pipeline.name + "-keyed")
                    .forEach(row -> folded.compute(row.key(), (key, old) -> row.value()));
            assertThat(folded).as(what).isEqualTo(pipeline.tables.get(epoch));
            assertThat(all(image.log(), pipeline.name + "-appended")
                            .map(Row::value)
                            .sorted()
                            .toList())
                    .as(what)
                    .isEqualTo(LongStream.range(0, pipeline.appended.get(epoch))
                            .mapToObj(value -> json(0, value))
                            .sorted()
                            .toList());
            Map<Long, Row> stored = new HashMap<>();
            image.log().rows(pipeline.name + "-keyed", 0).forEach(row -> stored.put(row.offset(), row));
            long end = image.log()
                    .appender(new TopicPartition(pipeline.name + "-keyed", 0))
                    .endOffset();
            assertThat(pipeline.read.stream()
                            .filter(row -> row.offset() < end && !row.equals(stored.get(row.offset()))))
                    .as(what + ": rows that a reader had, and a replay would not find")
                    .isEmpty();
            assertThat(pipeline.ends)
                    .as(what + ": ends of commits whose last row is missing")
                    .noneMatch(after -> after > 0 && after <= end && !stored.containsKey(after - 1));
        }
    }

    private static Stream<Row> all(MemoryLog log, String topic) {
        return Stream.iterate(0, partition -> partition < log.partitionCount(topic), partition -> partition + 1)
                .flatMap(partition -> log.rows(topic, partition).stream());
    }

    @Test
    void anExportThatFailsIsCompletedWithoutRepeatingRows() throws Exception {
        MemoryLog memory = new MemoryLog(
                temporary,
                Map.of(InternalTopics.EPOCHS, 1, "p0-keyed", 1, "p0-appended", 1, "p1-keyed", 1, "p1-appended", 1));
        int[] changes = {0};
        memory.beforeChange = () -> {
            if (++changes[0] == 3) {
                throw new IOException("the disk is busy");
            }
        };
        try (CommitLog log = CommitLog.open(memory)) {
            Random random = new Random(1);
            for (int i = 0; i < PIPELINES; i++) {
                pipelines.add(new Pipeline("p" + i));
                pipelines.get(i).start(log);
                for (int epoch = 0; epoch < 5; epoch++) {
                    pipelines.get(i).commit(random);
                }
                pipelines.get(i).writer.awaitRelease();
            }
        }
        assertThat(changes[0]).isGreaterThan(3);
        check(new Image(memory, acknowledged(), false), 1);
    }

    @Test
    void recoversTheStoredSampleOfRecords() throws Exception {
        MemoryLog memory = new MemoryLog(temporary, Map.of(InternalTopics.EPOCHS, 1, "sample", 2));
        try (InputStream sample = getClass().getResourceAsStream("/commit-log-1-records")) {
            Files.copy(sample, temporary.resolve(LocalLog.OVERLAY_FILE_PREFIX + 1));
        }
        CommitLog.open(memory).close();
        assertThat(all(memory, "sample").map(row -> row.key() + " " + row.value()))
                .containsExactly("{\"old\":1} null", "{\"k\":1} {\"k\":1,\"v\":2}");
    }

    /** A file of version 1 with two commits, and the start of a third. */
    @Test
    void recoversTheStoredSample() throws Exception {
        MemoryLog memory = new MemoryLog(temporary, Map.of(InternalTopics.EPOCHS, 1, "sample", 2));
        try (InputStream sample = getClass().getResourceAsStream("/commit-log-1")) {
            Files.copy(sample, temporary.resolve(LocalLog.OVERLAY_FILE_PREFIX + 7));
        }
        CommitLog.open(memory).close();
        assertThat(all(memory, "sample").map(row -> row.offset() + " " + row.key() + " " + row.value()))
                .containsExactly(
                        "0 {\"k\":\"é1\"} {\"k\":\"é1\",\"v\":1.50,\"t\":\"1970-01-01T00:00:01.5\",\"a\":[1,null]}",
                        "0 {\"k\":\"a\"} {\"k\":\"a\",\"v\":null,\"t\":null,\"a\":null}",
                        "1 {\"k\":\"a\"} null",
                        "2 {\"k\":\"é2\"} {\"k\":\"é2\",\"v\":1.50,\"t\":\"1970-01-01T00:00:01.5\",\"a\":[2,null]}");
        assertThat(all(memory, InternalTopics.EPOCHS).map(Row::value)).containsExactly("2");
    }
}
