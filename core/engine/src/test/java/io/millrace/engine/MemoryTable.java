package io.millrace.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.data.Batch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.VersionedSink;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A versioned table of counts by word, as a log of commits. Each version of the pipeline writes its own name with the counts. */
final class MemoryTable {
    private final List<Commit> commits = new ArrayList<>();
    private @Nullable Writer current;

    /** @param changes by word, the version and the count; null deletes */
    record Commit(String lineage, long epoch, boolean isDifference, Map<String, @Nullable String> changes) {}

    private record Changes(Map<String, @Nullable String> byWord, boolean isDifference) implements StagedOutput {
        @Override
        public long rows() {
            return byWord.size();
        }
    }

    synchronized List<Commit> commits() {
        return List.copyOf(commits);
    }

    /** As a power failure does. The commit of a difference is durable. */
    synchronized void loseLastCommit() {
        if (commits.size() > 1 && !commits.get(commits.size() - 1).isDifference()) {
            commits.remove(commits.size() - 1);
        }
    }

    synchronized Map<String, String> rows() {
        Map<String, String> rows = new TreeMap<>();
        commits.forEach(commit -> commit.changes().forEach((word, row) -> rows.compute(word, (same, old) -> row)));
        return rows;
    }

    private synchronized @Nullable Commit last() {
        return commits.isEmpty() ? null : commits.get(commits.size() - 1);
    }

    VersionedSink sink(String version) {
        return new Writer(version);
    }

    private final class Writer implements VersionedSink {
        private final String version;
        private String lineage = "";
        private boolean isHidden;

        Writer(String version) {
            this.version = version;
        }

        @Override
        public void open() {}

        @Override
        public String location() {
            return "counts";
        }

        @Override
        public @Nullable String owner(Lineage writer) {
            Commit last = last();
            return last == null ? null : last.lineage();
        }

        @Override
        public long lastEpoch(Lineage writer) {
            Commit last = last();
            return last != null && last.lineage().equals(writer.id()) ? last.epoch() : 0;
        }

        @Override
        public boolean remembersEpochs() {
            return true;
        }

        @Override
        public boolean isEmpty() {
            return commits().stream().allMatch(commit -> commit.changes().isEmpty());
        }

        @Override
        public void hide() {
            isHidden = true;
        }

        @Override
        public OptionalLong resume(Lineage writer) {
            synchronized (MemoryTable.this) {
                lineage = writer.id();
                current = this;
                if (!isHidden && !lineage.equals(owner(writer))) {
                    commits.add(new Commit(lineage, 0, true, Map.of()));
                }
                return OptionalLong.of(lastEpoch(writer));
            }
        }

        @Override
        public void show() {}

        @Override
        public Reader read() {
            return new Reader() {
                private int position;

                @Override
                public void readToEnd(Records into) {
                    for (List<Commit> all = commits(); position < all.size(); position++) {
                        all.get(position).changes().forEach((word, row) -> put(word, row, into));
                    }
                }

                @Override
                public void close() {}
            };
        }

        private static void put(String word, @Nullable String row, Records into) {
            into.put(word.getBytes(UTF_8), row == null ? null : (word + " " + row).getBytes(UTF_8));
        }

        @Override
        public @Nullable LegacyCopy legacyCopy(Lineage writer) {
            return null;
        }

        private Map<String, @Nullable String> changes(Batch batch) {
            Map<String, @Nullable String> changes = new TreeMap<>();
            for (TestRow row : TestRows.rows(TestGraphs.COUNTS, batch)) {
                changes.put(String.valueOf(row.value(0)), version + " " + row.value(1));
            }
            return changes;
        }

        @Override
        public void encode(Batch rows, Records into) {
            changes(rows).forEach((word, row) -> put(word, row, into));
        }

        @Override
        public Batch decode(List<byte[]> contents) {
            List<TestRow> rows = new ArrayList<>();
            for (byte[] content : contents) {
                String[] fields = new String(content, UTF_8).split(" ", -1);
                if (!fields[1].equals(version)) {
                    throw new AssertionError("version " + version + " is given the rows of " + fields[1]);
                }
                rows.add(TestRow.row(fields[0], Long.parseLong(fields[2]), 0L));
            }
            return TestRows.batch(TestGraphs.COUNTS, rows);
        }

        @Override
        public boolean writesMetadata() {
            return false;
        }

        @Override
        public Difference newDifference() {
            Map<String, @Nullable String> changes = new TreeMap<>();
            return new Difference() {
                @Override
                public void add(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
                    changes.put(
                            new String(key, UTF_8), after == null ? null : new String(after, UTF_8).split(" ", 2)[1]);
                }

                @Override
                public StagedOutput stage() {
                    return new Changes(changes, true);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public SinkWriter createWriter() {
            return new SinkWriter() {
                private Map<String, @Nullable String> written = new TreeMap<>();

                @Override
                public void write(Batch batch) {
                    written.putAll(changes(batch));
                }

                @Override
                public @Nullable StagedOutput stage() {
                    Changes staged = written.isEmpty() ? null : new Changes(written, false);
                    written = new TreeMap<>();
                    return staged;
                }
            };
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
            Map<String, @Nullable String> changes = new TreeMap<>();
            staged.forEach(output -> changes.putAll(((Changes) output).byWord()));
            synchronized (MemoryTable.this) {
                if (!equals(current)) {
                    throw new AssertionError("version " + version + " writes without having resumed last");
                }
                commits.add(new Commit(lineage, epoch, ((Changes) staged.get(0)).isDifference(), changes));
            }
            return DELIVERED;
        }

        @Override
        public void close() {}
    }
}
