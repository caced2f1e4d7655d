package io.millrace.engine.job;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.journal.TemporaryFiles;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.run.SinkJournals;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Turns the journals of a pipeline's earlier writers into those of one of its next writers. A journal is complete only if all its parts are.
 */
final class JournalParts implements Closeable {
    private static final int GROUP_ROWS = 256;

    private final Graph graph;
    private final WriterLayout layout;
    private final int writer;
    private final List<String> tables;
    private final List<TemporaryFiles> parts = new ArrayList<>();

    /** Opens the destination of a file. */
    @FunctionalInterface
    interface Target {
        OutputStream create(String name) throws IOException;
    }

    /** Keeps the keys of one writer. */
    JournalParts(JobPlan plan, int pipeline, WriterLayout layout, int writer) {
        this.graph = plan.graph(pipeline);
        this.layout = layout;
        this.writer = writer;
        this.tables =
                graph.sinks().stream().map(GraphNode.SinkNode::table).distinct().toList();
    }

    /** Keeps all keys. */
    static JournalParts whole(JobPlan plan, int pipeline) {
        return new JournalParts(plan, pipeline, new WriterLayout(1, plan.lanes().total()), 0);
    }

    /** Copies what it needs of the journals of one earlier writer. */
    void add(StateFiles files) throws IOException {
        TemporaryFiles part = new TemporaryFiles();
        parts.add(part);
        for (String table : tables) {
            JournalCodec codec = SinkJournals.codec(graph, table);
            RowJournal from = new RowJournal(files, table, codec.layout());
            if (from.isComplete()) {
                try (Entries all = from.read(RowJournal.ALL, RowJournal.ALL)) {
                    new RowJournal(part, table, codec.layout())
                            .begin(0, layout.writers() == 1 ? all : own(all, table, codec));
                }
            }
        }
    }

    private Entries own(Entries all, String table, JournalCodec codec) {
        GraphNode.SinkRows rows = graph.sinksOf(table).get(0).rows();
        Deque<JournalEntry> kept = new ArrayDeque<>();
        return () -> {
            while (kept.isEmpty()) {
                List<JournalEntry> group = new ArrayList<>();
                for (JournalEntry entry; group.size() < GROUP_ROWS && (entry = all.next()) != null; ) {
                    group.add(entry);
                }
                if (group.isEmpty()) {
                    return null;
                }
                int[] writers = layout.writersOf(codec.decode(group), rows);
                for (int row = 0; row < writers.length; row++) {
                    if (writers[row] == writer) {
                        kept.add(group.get(row));
                    }
                }
            }
            return kept.remove();
        };
    }

    /** Writes the files of journals that have all these rows as of an epoch. */
    void write(long epoch, Target target) throws IOException {
        for (String table : tables) {
            JournalCodec codec = SinkJournals.codec(graph, table);
            List<RowJournal> journals = new ArrayList<>();
            for (TemporaryFiles part : parts) {
                RowJournal journal = new RowJournal(part, table, codec.layout());
                if (journal.isComplete()) {
                    journals.add(journal);
                }
            }
            if (!parts.isEmpty() && journals.size() == parts.size()) {
                try (TemporaryFiles merged = new TemporaryFiles();
                        Entries rows = RowJournal.readAll(journals)) {
                    new RowJournal(merged, table, codec.layout()).begin(epoch, rows);
                    copy(merged, target);
                }
            }
        }
    }

    private static void copy(StateFiles files, Target target) throws IOException {
        for (String name : files.names()) {
            try (InputStream in = files.read(name);
                    OutputStream out = target.create(name)) {
                in.transferTo(out);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (TemporaryFiles part : parts) {
            part.close();
        }
    }
}
