package io.millrace.operators.lateral;

import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.LookupTable;
import io.millrace.dataflow.Lookups;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.jspecify.annotations.Nullable;

/** Asks a {@link LookupTable} for the rows of all keys together. Where a retry hint wants it, those without a row are asked for again. */
final class TableLookups implements KeyLookups {
    private final Shared shared;
    private @Nullable LookupTable table;

    /** The table of all instances of an operator: the first to come opens it, the last to go closes it. */
    static final class Shared {
        private final Lookups lookups;
        private @Nullable LookupTable open;
        private int users;

        Shared(Lookups lookups) {
            this.lookups = lookups;
        }

        private synchronized LookupTable acquire() {
            LookupTable table = open;
            if (table == null) {
                table = lookups.tables().get();
                open = table;
            }
            users++;
            return table;
        }

        private synchronized void release() {
            users--;
            if (users == 0 && open != null) {
                open.close();
                open = null;
            }
        }
    }

    TableLookups(Shared shared) {
        this.shared = shared;
    }

    @Override
    public void open(FunctionContext context, String name) {
        table = shared.acquire();
    }

    @Override
    public List<@Nullable Collection<RowData>> find(
            List<RowData> keys, ExternalCalls calls, ExternalCalls.Settings<Collection<RowData>> settings) {
        List<@Nullable Collection<RowData>> found = new ArrayList<>(Collections.nCopies(keys.size(), null));
        if (keys.isEmpty()) {
            return found;
        }
        LookupTable asked = Objects.requireNonNull(table);
        ExternalCalls.Retry<Boolean> retry = new ExternalCalls.Retry<>(
                settings.retry().attempts(),
                settings.retry().delayMillis(),
                (isAllThere, failure) -> Boolean.FALSE.equals(isAllThere));
        calls.await(
                1,
                ExternalCalls.Settings.ofCallsThatReturnAtOnce(settings.name(), retry),
                (call, result) -> result.complete(findMissing(asked, keys, found)));
        return found;
    }

    /** Whether all keys have rows then. */
    private static boolean findMissing(LookupTable table, List<RowData> keys, List<@Nullable Collection<RowData>> found)
            throws Exception {
        List<RowData> missing = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (found.get(i) == null) {
                missing.add(keys.get(i));
            }
        }
        Iterator<Collection<RowData>> news = table.find(missing).iterator();
        boolean isAllThere = true;
        for (int i = 0; i < keys.size(); i++) {
            if (found.get(i) == null) {
                Collection<RowData> rows = news.next();
                isAllThere &= !rows.isEmpty();
                found.set(i, rows.isEmpty() ? null : rows);
            }
        }
        return isAllThere;
    }

    @Override
    public void close() {
        if (table != null) {
            table = null;
            shared.release();
        }
    }
}
