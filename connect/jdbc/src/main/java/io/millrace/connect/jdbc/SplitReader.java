package io.millrace.connect.jdbc;

import io.millrace.connect.Patience;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.Substream;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Reads parts of a table one after the other. A connection that breaks is made anew, and reading goes on at the same row. */
final class SplitReader implements SourceReader {
    /** The database may have to sort the table before it sends the first row. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofHours(2);

    private final Database database;
    private final TableQuery query;
    private final List<TableSplit> splits;
    private final Map<String, Long> positions;
    private final int fetchRows;
    private final boolean holdsWatermark;
    private final Patience patience;
    private final BatchBuilder builder;
    private List<DeadLetter> deadLetters = new ArrayList<>();

    /** For {@link #stop}, which another thread calls. */
    private volatile @Nullable Connection connection;

    private volatile boolean isStopped;

    /** @param positions where parts are gone on with, by name */
    SplitReader(
            Database database,
            TableQuery query,
            RowType type,
            List<TableSplit> splits,
            Map<String, Long> positions,
            int fetchRows,
            boolean holdsWatermark) {
        this.holdsWatermark = holdsWatermark;
        this.database = database;
        this.query = query;
        this.splits = splits;
        this.positions = new HashMap<>(positions);
        this.fetchRows = fetchRows;
        this.patience = database.whileRunning();
        this.builder = new BatchBuilder(type);
    }

    @Override
    public void run(SplitOutput output) throws InterruptedException {
        Map<String, Long> opened = new HashMap<>();
        for (TableSplit split : splits) {
            opened.put(split.name(), positions.computeIfAbsent(split.name(), name -> split.start()));
        }
        output.open(opened);
        // Epochs that are run again took from several parts: none goes on before the others have given what they gave.
        for (TableSplit split : splits) {
            read(split, output, false);
        }
        for (TableSplit split : splits) {
            read(split, output, true);
            output.finish(split.name());
        }
    }

    /** Whether there is more of a part: to its end, or only what was read before a restart. */
    private boolean hasMore(TableSplit split, SplitOutput output, boolean toEnd) {
        long position = position(split);
        return position < TableSplit.END && (toEnd || output.endOfBatch(split.name(), position) < Long.MAX_VALUE);
    }

    private long position(TableSplit split) {
        return positions.getOrDefault(split.name(), split.start());
    }

    private void read(TableSplit split, SplitOutput output, boolean toEnd) throws InterruptedException {
        while (hasMore(split, output, toEnd)) {
            if (split.order().isEmpty() && (position(split) > split.start() || !toEnd)) {
                throw new ChangedInputException("the read cannot resume, because the rows have no order (table="
                        + database.options().table() + ")");
            }
            try (TableRows rows = open(split)) {
                while (hasMore(split, output, toEnd)) {
                    readBatch(rows, split, output);
                }
            } catch (SQLException e) {
                if (isStopped) {
                    throw new InterruptedException("the source was closed");
                }
                builder.truncate(0);
                deadLetters.clear();
                if (FailureKind.of(e) == FailureKind.TABLE) {
                    throw database.failure(e);
                }
                patience.noAnswer(e);
            }
        }
    }

    private TableRows open(TableSplit split) throws SQLException {
        Connection opened = database.connect(ANSWER_TIMEOUT);
        connection = opened;
        try {
            TableRows rows = new TableRows(database, opened, query, split, position(split), fetchRows);
            patience.answered();
            return rows;
        } catch (SQLException e) {
            opened.close();
            throw e;
        }
    }

    /** Rows with the same position are never parted, since reading begins before or behind all of them. */
    private void readBatch(TableRows rows, TableSplit split, SplitOutput output)
            throws SQLException, InterruptedException {
        long from = position(split);
        long end = output.endOfBatch(split.name(), from);
        boolean isAgain = end < Long.MAX_VALUE;
        long last = from;
        long bytesBefore = rows.bytes();
        while (rows.hasNext()) {
            boolean isFull = builder.size() >= Limits.BATCH_ROWS || rows.bytes() - bytesBefore >= Limits.BATCH_BYTES;
            if (isAgain ? rows.position() >= end : isFull && rows.position() != last) {
                break;
            }
            last = rows.position();
            String problem = rows.take(builder);
            if (problem != null) {
                String table = database.options().table();
                deadLetters.add(new DeadLetter(rows.text(), table, -1, last, Long.MIN_VALUE, problem));
            }
        }
        long to = isAgain ? end : rows.hasNext() ? rows.position() : TableSplit.END;
        output.emit(new SourceBatch(
                split.name(),
                from,
                to,
                builder.isEmpty() ? null : holdsWatermark ? Substream.allHolding(builder.build()) : builder.build(),
                deadLetters,
                Long.MIN_VALUE,
                Long.MIN_VALUE));
        deadLetters = new ArrayList<>();
        positions.put(split.name(), to);
    }

    @Nullable
    String waitingFor() {
        return patience.waitingFor();
    }

    /** Ends a query that the database may be busy with for long. From any thread. */
    void stop() {
        isStopped = true;
        Connection open = connection;
        if (open != null) {
            try {
                open.abort(Runnable::run);
            } catch (SQLException e) {
                // It is of no use any more, which is what was wanted.
            }
        }
    }
}
