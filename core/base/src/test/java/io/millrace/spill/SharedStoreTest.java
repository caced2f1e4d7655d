package io.millrace.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.spill.ColdStore.Entry;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedStoreTest {
    private static final RunStore.Sizes TINY = new RunStore.Sizes(48, 3, 600);
    private static final byte[] FIRST = {};
    private static final byte[] LAST = {-1};
    private static final int KEYS = 300;

    private final List<Reader> readers = Collections.synchronizedList(new ArrayList<>());
    private SharedStores stores = new SharedStores(TINY, 9_600);

    @TempDir
    private Path root;

    /** A store, and what it has to contain. */
    private final class Reader {
        final List<String> columns;
        final SpillFolder folder = new SpillFolder();
        final ColdStore store;
        final NavigableMap<Integer, String> model = new TreeMap<>();

        Reader(List<String> columns, boolean isShared) {
            this.columns = columns;
            folder.moveTo(root.resolve("spill-" + UUID.randomUUID()));
            store = isShared ? stores.open("table", columns, folder) : new RunStore(folder, TINY);
            readers.add(this);
        }

        /** Replaces the rows of some keys by those of a time; a negative one deletes them. */
        void write(int[] keys, int time) {
            byte[][] old =
                    store.take(IntStream.of(keys).mapToObj(SharedStoreTest::key).toArray(byte[][]::new));
            for (int i = 0; i < keys.length; i++) {
                assertThat(old[i] == null ? null : hex(old[i])).isEqualTo(model.remove(keys[i]));
            }
            List<Entry> entries = new ArrayList<>();
            for (int key : keys) {
                if (time >= 0 && model.put(key, hex(row(key, time, columns))) == null) {
                    entries.add(new Entry(key(key), row(key, time, columns)));
                }
            }
            store.put(entries);
        }

        void check() {
            List<String> found = new ArrayList<>();
            store.forEachChunk(
                    FIRST, LAST, 70, chunk -> chunk.forEach(entry -> found.add(hex(entry.key()) + hex(entry.value()))));
            assertThat(found)
                    .isEqualTo(model.entrySet().stream()
                            .map(row -> hex(key(row.getKey())) + row.getValue())
                            .toList());
            assertThat(store.size()).isEqualTo(model.size());
        }

        Snapshot snapshot() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            Path directory = Files.createTempDirectory(root, "snapshot");
            for (SpillFile file : store.snapshot(new DataOutputStream(bytes))) {
                try (OutputStream out = Files.newOutputStream(directory.resolve(file.name()))) {
                    file.copyTo(out);
                }
                file.release();
            }
            Files.write(directory.resolve("store"), bytes.toByteArray());
            return new Snapshot(directory, columns, new TreeMap<>(model));
        }

        void close() {
            readers.remove(this);
            store.close();
            folder.close();
        }
    }

    private record Snapshot(Path directory, List<String> columns, Map<Integer, String> model) {}

    @AfterEach
    void closeAll() {
        List.copyOf(readers).forEach(Reader::close);
    }

    @Test
    void eachReaderHasItsOwnRowsWhateverOthersDo() throws Exception {
        long from = Long.getLong("shared.from", 0);
        for (long seed = from; seed < from + Integer.getInteger("shared.seeds", 2); seed++) {
            Random other = new Random(~seed);
            FutureTask<Boolean> beside = new FutureTask<>(() -> live(other));
            if (seed % 2 == 0) {
                beside.run();
            } else {
                new Thread(beside).start();
            }
            Random random = new Random(seed);
            assertThatCode(() -> assertThat(live(random) && beside.get()).isTrue())
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
            List.copyOf(readers).forEach(Reader::check);
            closeAll();
        }
    }

    /** Readers come and go, lag behind, and resume from old snapshots. Returns whether any has rows in the end. */
    private boolean live(Random random) throws IOException {
        List<Reader> own = new ArrayList<>();
        List<Snapshot> snapshots = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            while (own.size() < 3) {
                List<String> columns = new ArrayList<>(List.of("a", "b", "c", "d", "e"));
                Collections.shuffle(columns, random);
                own.add(new Reader(columns.subList(0, 1 + random.nextInt(4)), random.nextInt(6) > 0));
            }
            Reader reader = own.get(random.nextInt(own.size()));
            int[] keys = random.ints(1 + random.nextInt(60), 0, KEYS).toArray();
            switch (step == 299 ? -1 : random.nextInt(20)) {
                case 0, 1 -> snapshots.add(reader.snapshot());
                case 2 -> {
                    snapshots.add(reader.snapshot());
                    own.add(restore(
                            snapshots.get(Math.max(0, snapshots.size() - 1 - random.nextInt(3))),
                            random.nextInt(4) > 0));
                }
                case 3 -> {
                    own.remove(reader);
                    reader.close();
                }
                case 4 -> reader.store.limitMemory(random.nextInt(4) * 2_000L);
                case 5 -> reader.check();
                case 6 -> {
                    Map<Integer, String> range = reader.model.subMap(keys[0], keys[0] + 40);
                    assertThat(reader.store.takeRange(key(keys[0]), key(keys[0] + 40), 99))
                            .map(entry -> hex(entry.value()))
                            .isEqualTo(List.copyOf(range.values()));
                    range.clear();
                }
                case 7 -> {
                    if (reader.store instanceof SharedStore shared) {
                        shared.setLoading(true);
                        IntStream.of(keys).forEach(key -> reader.write(new int[] {key, key / 2}, 0));
                        shared.setLoading(random.nextBoolean() && shared.endLoads());
                    }
                }
                case 8, 9, 10, 11 -> reader.write(keys, random.nextInt(6) - 1);
                default -> {
                    int time = random.nextInt(5);
                    own.forEach(each -> each.write(keys, time));
                }
            }
        }
        return own.stream().anyMatch(reader -> !reader.model.isEmpty());
    }

    @Test
    void readersOfDifferentColumnsStoreTheTableOnce() throws IOException {
        stores = new SharedStores(RunStore.Sizes.DEFAULT, 1 << 22);
        int[] keys = IntStream.range(0, 5_000).toArray();
        Reader all = new Reader(List.of("a", "b", "c"), true);
        all.write(keys, 0);
        long once = settledBytes();

        Reader earlier = new Reader(List.of("c", "a"), false);
        earlier.write(keys, 0);
        restore(earlier.snapshot(), true);
        earlier.close();
        for (List<String> columns : List.of(List.of("a"), List.of("b", "c"), List.of("b", "a"))) {
            new Reader(columns, true).write(keys, 0);
            assertThat(settledBytes()).isLessThan(once * 12 / 10);
        }
        readers.forEach(reader -> reader.write(keys, 7));
        assertThat(settledBytes()).isLessThan(once * 12 / 10);

        while (readers.size() > 1) {
            readers.get(0).close();
            assertThat(settledBytes())
                    .as("the files stay in a folder, where snapshots can link them")
                    .isGreaterThan(once / 2);
            readers.forEach(Reader::check);
        }
    }

    @Test
    void moreReadersThanAGroupTakes() {
        for (int i = 0; i < 70; i++) {
            new Reader(List.of("a", "b"), true).write(IntStream.range(0, 30).toArray(), i % 3);
        }
        readers.forEach(Reader::check);
    }

    @Test
    void aDamagedFileFailsItsReadersButNotThoseThatComeLater() throws IOException {
        int[] keys = IntStream.range(0, KEYS).toArray();
        Reader first = new Reader(List.of("a"), true);
        Reader second = new Reader(List.of("b"), true);
        readers.forEach(reader -> reader.write(keys, 0));
        assertThat(settledBytes()).isPositive();
        Snapshot intact = second.snapshot();
        for (Path file : files()) {
            Files.write(file, new byte[(int) Files.size(file)]);
        }

        assertThatThrownBy(() -> first.write(keys, 1)).hasMessageContaining("is damaged");
        assertThatThrownBy(second::snapshot).hasMessageContaining("shares with other readers");
        restore(intact, true).check();
    }

    @Test
    void opensTheSnapshotOfTheFirstRelease() throws Exception {
        Path sample = Path.of("src/test/resources/shared-rows");
        Map<Integer, String> model = new TreeMap<>();
        List<String> columns = List.of("c", "a");
        IntStream.range(2, 9).forEach(key -> model.put(key, hex(row(key, 1, columns))));

        restore(new Snapshot(sample, columns, model), false).check();
        restore(new Snapshot(sample, columns, model), true)
                .write(IntStream.range(0, 12).toArray(), 2);
    }

    private Reader restore(Snapshot snapshot, boolean isShared) throws IOException {
        Reader reader = new Reader(snapshot.columns, isShared);
        reader.model.putAll(snapshot.model);
        try (DataInputStream in = new DataInputStream(Files.newInputStream(snapshot.directory.resolve("store")))) {
            reader.store.restore(in, name -> {
                try {
                    return reader.folder.open(snapshot.directory.resolve(name));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return reader;
    }

    private long settledBytes() throws IOException {
        while (!((SharedStore) readers.get(0).store).settle()) {
            LockSupport.parkNanos(1_000_000);
        }
        return files().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> Files.isRegularFile(file)
                            && root.relativize(file).toString().startsWith("spill-"))
                    .toList();
        }
    }

    private static byte[] key(int key) {
        return new byte[] {(byte) (key >> 8), (byte) key};
    }

    /** Later columns change less often. Some cells are null, empty or long. */
    private static byte[] row(int key, int time, List<String> columns) {
        RecordWriter row = new RecordWriter();
        for (String name : columns) {
            int column = name.charAt(0) - 'a';
            int value = key * 31 + column * 5 + time / (column + 1);
            byte[] cell = new byte[value % 53 == 0 ? 200 : value % 9];
            Arrays.fill(cell, (byte) value);
            if (value % 7 == 0) {
                row.writeByte(0);
            } else {
                row.writeCount(cell.length + 1L).write(cell);
            }
        }
        return row.finish();
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
