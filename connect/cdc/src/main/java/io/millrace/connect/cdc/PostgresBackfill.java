package io.millrace.connect.cdc;

import io.millrace.connect.feed.FeedEvent;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A backfill of one topic from a {@link PostgresCopy}. */
final class PostgresBackfill extends Backfill {
    private final StreamTable table;
    private final PostgresCopy copy;
    private final boolean isResumable;
    private PostgresCopy.@Nullable Rows fetched;
    private @Nullable String inspectedSource;

    PostgresBackfill(Context context, StreamTable table) {
        super(context, List.of(table));
        Map<String, String> config = resumedSettings(context, List.of(table));
        this.table = table;
        this.isResumable = CopyByKey.isResumable(config);
        this.copy = new PostgresCopy(table, config, context.onRecords());
        table.setBackfill(this);
    }

    @Override
    boolean fetch() throws Exception {
        fetched = copy.take();
        return fetched != null;
    }

    /** One {@code COPY} reads each table of the database. */
    @Override
    boolean continuesSnapshot() {
        return Objects.requireNonNull(fetched).source().equals(inspectedSource);
    }

    @Override
    void apply() throws Exception {
        PostgresCopy.Rows rows = Objects.requireNonNull(fetched);
        if (tables().isEmpty() || !isStillValid(rows)) {
            return;
        }

        for (FeedEvent event : rows.events()) {
            if (table.keyless == null) {
                table.addFilled(rows.source(), event);
            } else {
                table.keyless.see(event);
            }
        }
        table.copiedRows += rows.events().size();
        table.backfillFailure = null;
        if (rows.isLast()) {
            finish(table);
        } else if (isResumable) {
            notePlace(table, rows.source(), rows.lastKey());
        }
    }

    /** DDL may have changed a table between its last inspection and the copy's lock. */
    private boolean isStillValid(PostgresCopy.Rows rows) throws Exception {
        table.forget(rows.lacking()::contains);
        if (!rows.source().equals(inspectedSource)) {
            inspectedSource = rows.source();
            context.checks().inspect(table);
        }
        return !tables().isEmpty();
    }

    @Override
    public void close() throws SQLException {
        super.close();
        copy.close();
    }
}
