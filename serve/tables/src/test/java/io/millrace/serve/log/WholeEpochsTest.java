package io.millrace.serve.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableChange;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableCommit;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableRecord;
import io.millrace.serve.table.TableTopics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Transactions arrive partition by partition, in any order, and readers see whole ones. */
class WholeEpochsTest implements TableTopics {
    private static final List<String> TOPICS = List.of("a", "b");

    /** About ten records; the others wait encoded. */
    private static final long HELD_BYTES = 4_000;

    private final Deque<Runnable> later = new ArrayDeque<>();
    private CompletableFuture<Void> readToEnd = CompletableFuture.completedFuture(null);
    private final WholeEpochs epochs = new WholeEpochs(topics -> readToEnd, later::add, HELD_BYTES);
    private final ServedTables tables = new ServedTables(this);
    private final Deque<CompletableFuture<Void>> reads = new ArrayDeque<>();
    private final Map<String, Duration> lags = new HashMap<>();
    private long offset;

    WholeEpochsTest() {
        TOPICS.forEach(name ->
                tables.register(TableDescriptor.keyed(name, List.of(new TableColumn("k", "INT")), List.of("k"), name)));
    }

    @Test
    void everyMomentIsTheEndOfAnEpochAndStaysSo() {
        Random random = new Random(19);
        Map<String, Deque<Runnable>> partitions = new TreeMap<>();
        Map<String, String> model = new HashMap<>();
        List<Set<String>> byEpoch = new ArrayList<>(List.of(Set.of()));
        long[] before = {-1, -1};
        for (int epoch = 1; epoch <= 600; epoch++) {
            int most = epoch % 60 == 0 ? 400 : 3;
            int[] counts = {random.nextInt(most), random.nextInt(most)};
            String shares = " 0 a:%d:%d b:%d:%d".formatted(before[0], counts[0], before[1], counts[1]);
            for (int t = 0; t < counts.length; t++) {
                String topic = TOPICS.get(t);
                for (int left = counts[t]; left > 0; left--) {
                    int key = random.nextInt(1_000);
                    String row = random.nextInt(4) == 0 ? null : "{\"k\":%d,\"%s\":%d}".formatted(key, topic, epoch);
                    String header = "w " + epoch + (left == 1 ? shares : "");
                    model.compute(topic + key, (name, old) -> row);
                    partitions
                            .computeIfAbsent(topic + key % 3, name -> new ArrayDeque<>())
                            .add(() -> arrive(topic, key, row, header));
                    before[t] = epoch;
                }
            }
            byEpoch.add(Set.copyOf(model.values()));
        }
        List<Map<String, TableMoment>> moments = new ArrayList<>();
        for (List<Deque<Runnable>> open = new ArrayList<>(partitions.values());
                !open.isEmpty();
                open.removeIf(Deque::isEmpty)) {
            open.get(random.nextInt(open.size())).remove().run();
            if (random.nextInt(8) == 0) {
                moments.add(tables.moment(tables.all()));
            }
        }
        for (Map<String, TableMoment> moment : moments) {
            Long epoch = moment.get("a").epoch();
            assertThat(moment.get("b").epoch()).isEqualTo(epoch);
            assertThat(rows(moment)).isEqualTo(byEpoch.get(epoch == null ? 0 : epoch.intValue()));
        }
        assertThat(rows(tables.moment(tables.all()))).isEqualTo(Set.copyOf(model.values()));
    }

    /** Each key has one of four writers, and their transactions interleave in every partition. */
    @Test
    void everyMomentIsTheEndOfACheckpointOfAllWriters() {
        Random random = new Random(23);
        Map<Integer, Deque<Runnable>> partitions = new TreeMap<>();
        Map<Integer, String> model = new HashMap<>();
        Set<Set<String>> checkpoints = new HashSet<>(Set.of(Set.of()));
        long[] before = {-1, -1, -1, -1};
        for (int epoch = 1; epoch <= 300; epoch++) {
            int[] left = random.ints(before.length, 0, 4).toArray();
            List<String> headers = new ArrayList<>();
            for (int writer = 0; writer < left.length; writer++) {
                StringJoiner others = new StringJoiner(",");
                for (int other = 0; other < left.length; other++) {
                    if (other != writer && left[other] > 0) {
                        others.add("job." + other + "=" + epoch);
                    }
                }
                headers.add(" 0 a:%d:%d:job.%d:%d:%s"
                        .formatted(
                                before[writer],
                                left[writer],
                                writer,
                                LongStream.of(before).max().orElseThrow(),
                                others));
            }
            while (IntStream.of(left).sum() > 0) {
                int writer = random.nextInt(left.length);
                if (left[writer] > 0) {
                    int key = writer + left.length * random.nextInt(10);
                    String row = "{\"k\":%d,\"v\":%d}".formatted(key, epoch);
                    left[writer]--;
                    String header = "w" + writer + " " + epoch + (left[writer] == 0 ? headers.get(writer) : "");
                    model.put(key, row);
                    partitions
                            .computeIfAbsent(key % 3, first -> new ArrayDeque<>())
                            .add(() -> arrive("a", key, row, header));
                    before[writer] = epoch;
                }
            }
            checkpoints.add(Set.copyOf(model.values()));
        }
        Set<Set<String>> seen = new HashSet<>();
        for (List<Deque<Runnable>> open = new ArrayList<>(partitions.values());
                !open.isEmpty();
                open.removeIf(Deque::isEmpty)) {
            open.get(random.nextInt(open.size())).remove().run();
            seen.add(rows(tables.moment(tables.all())));
        }
        assertThat(seen).isSubsetOf(checkpoints).hasSizeGreaterThan(100);
        assertThat(rows(tables.moment(tables.all()))).isEqualTo(Set.copyOf(model.values()));
    }

    @Test
    void aWriterThatWasKilledJoinsTheNextCheckpoint() {
        arrive("a", 0, "{\"k\":0,\"v\":5}", "old0 5 0 a:-1:1:job.0:-1:job.1=5");
        arrive("a", 0, "{\"k\":0,\"v\":8}", "new0 8 0 a:-1:1:job.0:-1:job.1=8");
        assertThat(rows(tables.moment(tables.all()))).isEmpty();

        arrive("a", 1, "{\"k\":1,\"v\":8}", "new1 8 0 a:-1:1:job.1:-1:job.0=8");

        assertThat(rows(tables.moment(tables.all()))).containsOnly("{\"k\":0,\"v\":8}", "{\"k\":1,\"v\":8}");
        assertThat(current(TOPICS)).isDone();
    }

    @Test
    void aReaderThatHasNotSeenTheEarlierCheckpointsWaitsOnlyUntilItHasReadToTheEnd() {
        arrive("a", 0, "{\"k\":0}", "w0 5 0 a:3:1:job.0:4:job.1=5");
        arrive("a", 1, "{\"k\":1}", "w1 5 0 a:4:1:job.1:4:job.0=5");
        assertThat(rows(tables.moment(tables.all()))).isEmpty();
        later.remove().run();
        later.remove().run();
        assertThat(rows(tables.moment(tables.all()))).hasSize(2);
    }

    @Test
    void aCheckpointWaitsForAMissingWriterOnlyForALimitedTime() {
        arrive("a", 0, "{\"k\":0}", "w0 5 0 a:-1:1:job.0:-1:job.1=5");
        for (int look = 0; look < WholeEpochs.MAX_LOOKS; look++) {
            assertThat(rows(tables.moment(tables.all()))).isEmpty();
            later.remove().run();
        }
        assertThat(rows(tables.moment(tables.all()))).containsExactly("{\"k\":0}");
    }

    @Test
    void whatStaysIncompleteIsLetThroughInOrder() {
        arrive("a", 1, "{\"v\":1}", "w 5 0 a:-1:2");
        arrive("a", 1, "{\"v\":2}", "not ours");
        CompletableFuture<Void> current = current(TOPICS);
        assertThat(current).isNotDone();
        assertThat(rows(tables.moment(tables.all()))).isEmpty();
        later.remove().run();
        assertThat(current).isDone();
        assertThat(rows(tables.moment(tables.all()))).containsExactly("{\"v\":2}");
    }

    @Test
    void aWriterWaitsOnlyForALoadedTableThatIsASecondBehind() {
        lags.put("a", Duration.ofMillis(900));
        lags.put("b", Duration.ofSeconds(2));
        lags.put("loading", Duration.ofSeconds(2));
        tables.register(
                TableDescriptor.keyed("loading", List.of(new TableColumn("k", "INT")), List.of("k"), "loading"));

        assertThat(List.of("a", "b", "loading")).filteredOn(tables::isBehind).containsExactly("b");
    }

    @Test
    void aMomentAtOffsetsIsReadableOnceTheTableIsLoaded() {
        ServedTable table = tables.register(
                TableDescriptor.keyed("loading", List.of(new TableColumn("k", "INT")), List.of("k"), "loading"));
        arrive("loading", 0, "{\"k\":0}", "w 1 0 loading:-1:1");
        assertThat(table.momentAt(Map.of(0, 1L)).join().isSettled()).isFalse();
        readToEnd = new CompletableFuture<>();
        epochs.loaded(table);
        assertThat(table.moment().isSettled()).isFalse();
        assertThat(table.momentAt(Map.of(0, 1L)).join().isSettled()).isTrue();
    }

    @Test
    void overlappingPausesLetATableAdvance() {
        ServedTable table = tables.find("a").orElseThrow();
        Runnable first = epochs.pause(table);
        arrive("a", 0, "{\"v\":1}", "w 1 0 a:-1:1");
        Runnable second = epochs.pause(table);
        arrive("a", 0, "{\"v\":2}", "w 2 0 a:1:1");
        assertThat(table.moment().size()).isZero();
        first.run();
        assertThat(rows(tables.moment(tables.all()))).containsExactly("{\"v\":1}");
        second.run();
        assertThat(rows(tables.moment(tables.all()))).containsExactly("{\"v\":2}");
    }

    @Test
    void aTableThatIsNoLongerServedHoldsUpNoOther() {
        arrive("a", 1, "{}", "w 5 0 a:-1:1 b:-1:1");
        tables.remove("b");
        assertThat(rows(tables.moment(tables.all()))).containsExactly("{}");
    }

    @Test
    void aMomentAtOffsetsHasAllRecordsBelowThemAndNoOthers() {
        for (int seed = 0; seed < 200; seed++) {
            new WholeEpochsTest().checkMomentsAtOffsets(new Random(seed), seed % 2 == 0);
        }
    }

    private void checkMomentsAtOffsets(Random random, boolean hasHeaders) {
        ServedTable table = tables.find("a").orElseThrow();
        List<Deque<Runnable>> partitions =
                new ArrayList<>(List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>()));
        Map<Integer, Long> ends = new HashMap<>();
        Map<Integer, String> model = new HashMap<>();
        IdentityHashMap<CompletableFuture<TableMoment>, Set<String>> expected = new IdentityHashMap<>();
        for (int epoch = 0; epoch < 12; epoch++) {
            int count = 1 + random.nextInt(4);
            Set<Integer> written = new TreeSet<>();
            for (int left = count; left > 0; left--) {
                int key = random.nextInt(9);
                String row = "{\"k\":%d,\"e\":%d}".formatted(key, epoch);
                String header = "w " + epoch + (left == 1 ? " 0 a:%d:%d".formatted(epoch - 1, count) : "");
                TableRecord record =
                        new TableRecord(bytes(row), bytes(row), 0, key % 3, ends.merge(key % 3, 1L, Long::sum) - 1);
                partitions
                        .get(key % 3)
                        .add(() -> epochs.accept(table, record, hasHeaders ? EpochHeader.decode(bytes(header)) : null));
                model.put(key, row);
                written.add(key % 3);
            }
            written.forEach(partition -> ends.merge(partition, 1L, Long::sum)); // the commit marker
            if (random.nextBoolean()) {
                expected.put(table.momentAt(ends), Set.copyOf(model.values()));
            }
        }
        for (partitions.removeIf(Deque::isEmpty); !partitions.isEmpty(); partitions.removeIf(Deque::isEmpty)) {
            partitions.get(random.nextInt(partitions.size())).remove().run();
        }
        List.copyOf(reads).forEach(read -> read.complete(null));
        expected.forEach((moment, rows) ->
                assertThat(rows(Map.of("a", moment.getNow(null)))).isEqualTo(rows));
        assertThat(rows(tables.moment(tables.all()))).isEqualTo(Set.copyOf(model.values()));
    }

    @Test
    void aWriterInTheMiddleOfACommitHoldsUpNoReaderAndNoOtherTable() throws Exception {
        ServedTable table = tables.find("a").orElseThrow();
        arrive("a", 0, "{\"k\":0}", "none");
        Queue<TableChange> changes = new ConcurrentLinkedQueue<>();
        table.listen(changes::add);
        CompletableFuture<Void> parked = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<Void>().orTimeout(1, TimeUnit.MINUTES);
        TableCommit commit = new TableCommit(
                EpochHeader.decode(bytes("w 7")), List.of(new TableCommit.Topic("a", "", new long[] {1})), () -> {
                    table.apply(new TableRecord(bytes("{\"k\":0}"), null, 0, 0, 1));
                    table.apply(new TableRecord(bytes("{\"k\":3}"), bytes("{\"k\":3}"), 0, 0, 2));
                    parked.complete(null);
                    resumed.join();
                    return Collections.emptyIterator();
                });
        CompletableFuture<Boolean> applied =
                CompletableFuture.supplyAsync(() -> epochs.applyIfNext(commit), task -> new Thread(task).start());
        parked.get(1, TimeUnit.MINUTES);

        assertThat(table.get(List.of("0"))).isNotNull();
        assertThat(table.get(List.of("3"))).isNull();
        assertThat(table.counts().rows()).isOne();
        assertThat(table.momentAt(Map.of(0, 1L)).getNow(null).epoch()).isNull();
        arrive("b", 5, "{\"k\":5}", "none");
        assertThat(epochs.applyIfNext(new TableCommit(
                        EpochHeader.decode(bytes("v 1")),
                        List.of(new TableCommit.Topic("b", "", new long[] {0, 0, 2})),
                        List.of())))
                .isTrue();
        assertThat(rows(tables.read(tables.all(), false).moments())).containsOnly("{\"k\":0}", "{\"k\":5}");
        CompletableFuture<Void> told = new CompletableFuture<>();
        assertThat(table.isCommitted(changes.element(), () -> told.complete(null)))
                .as("a stream holds the change back")
                .isFalse();

        resumed.complete(null);
        assertThat(applied.get()).isTrue();
        assertThat(told).isDone();
        assertThat(rows(tables.moment(tables.all()))).containsOnly("{\"k\":3}", "{\"k\":5}");
    }

    @Test
    void aLookupAgreesWithItsMomentWhileTheWriterRuns() throws Exception {
        ServedTable table = tables.find("a").orElseThrow();
        int keys = 20_000;
        // Each epoch deletes an eighth of the keys, and writes the others.
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> LongStream.range(0, 20)
                        .forEach(epoch -> ServedTable.commit(List.of(table), () -> {
                            table.setEpoch(epoch);
                            for (int key = 0; key < keys; key++) {
                                byte[] row = bytes("{\"k\":" + key + "}");
                                table.apply(new TableRecord(row, (key + epoch) % 8 == 0 ? null : row, 0, 0, 0));
                            }
                        })),
                task -> new Thread(task).start());
        for (int key = 0; !writer.isDone(); key = (key + 7919) % keys) {
            TableMoment moment = table.moment();
            assertThat(moment.get(List.of("" + key)) != null)
                    .isEqualTo(moment.epoch() != null && (key + moment.epoch()) % 8 != 0);
        }
        writer.get();
    }

    @Test
    void aMomentThatHasPassedFailsAndACanceledOneHoldsNothingBack() {
        ServedTable table = tables.find("a").orElseThrow();
        arrive("a", 0, "{\"k\":0}", "none");
        assertThat(table.momentAt(Map.of(0, 0L))).isCompletedExceptionally();
        CompletableFuture<TableMoment> waiting = table.momentAt(Map.of(0, 1L, 2, 7L));
        arrive("a", 1, "{\"k\":1}", "none");
        assertThat(table.counts().rows()).isEqualTo(1);
        waiting.cancel(false);
        assertThat(table.counts().rows()).isEqualTo(2);
        assertThat(reads).singleElement().matches(CompletableFuture::isCancelled);
    }

    @Override
    public CompletableFuture<TableMoment> momentAt(ServedTable table, Map<Integer, Long> endOffsets) {
        return epochs.momentAt(table, endOffsets, (partition, end) -> {
            reads.add(new CompletableFuture<>());
            return reads.getLast();
        });
    }

    private void arrive(String topic, int key, @Nullable String row, String header) {
        TableRecord record =
                new TableRecord(bytes("{\"k\":" + key + "}"), row == null ? null : bytes(row), 0, key % 3, offset++);
        epochs.accept(tables.find(topic).orElseThrow(), record, EpochHeader.decode(bytes(header)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Set<String> rows(Map<String, TableMoment> moment) {
        return moment.values().stream()
                .flatMap(table -> table.rows().stream())
                .map(row -> new String(row.json(), StandardCharsets.UTF_8))
                .collect(Collectors.toSet());
    }

    @Override
    public void follow(ServedTable table) {
        epochs.add(table);
        if (!table.descriptor().name().equals("loading")) {
            epochs.loaded(table);
        }
    }

    @Override
    public Duration lag(String topic) {
        return lags.getOrDefault(topic, Duration.ZERO);
    }

    @Override
    public void unfollow(ServedTable table) {
        epochs.remove(table);
    }

    @Override
    public CompletableFuture<Void> current(Collection<String> topics) {
        return epochs.current(topics);
    }

    @Override
    public Map<Integer, Long> ends(String topic, Duration timeout) {
        return Map.of();
    }
}
