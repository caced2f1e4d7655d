package io.millrace.connect.cdc;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.TransactionPayloadEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Listens to Debezium's client of a binary log for the changes that Debezium skips. Each session chooses how its changes are logged, so the
 * server's settings do not rule them out. A change is reported before Debezium delivers the end of its transaction. Runs on the client's thread.
 */
final class BinlogWatch implements BinaryLogClient.EventListener {
    private static final Pattern ROLLBACK = Pattern.compile("\\s*ROLLBACK\\b", Pattern.CASE_INSENSITIVE);

    private final Consumer<UnreadChange> listener;

    /** The tables for which the current transaction has announced rows. */
    private final Set<String> mapped = new HashSet<>();

    BinlogWatch(Consumer<UnreadChange> listener) {
        this.listener = listener;
    }

    /**
     * Starts to listen, if the task reads a binary log. Debezium has no API for this, hence the reflection.
     *
     * @return false if the task may have read events already
     */
    boolean attachTo(Object task) throws ReflectiveOperationException {
        if (!task.getClass().getName().matches("io\\.debezium\\.connector\\.(mysql|mariadb)\\..*")) {
            return true;
        }
        Object found = task;
        for (String field : new String[] {"coordinator", "changeEventSourceFactory", "binaryLogClient"}) {
            found = CoordinatorThread.field(found, field);
            if (found == null) {
                // Debezium would repeat its start by itself, with a client that is not watched.
                throw new MillraceException(ErrorCode.UNAVAILABLE, "the reader of the binary log could not start");
            }
        }
        BinaryLogClient client = (BinaryLogClient) found;
        client.registerEventListener(this);
        // Debezium registers this listener just before it connects.
        return client.getLifecycleListeners().stream()
                .noneMatch(other -> other.getClass().getSimpleName().equals("ReaderThreadLifecycleListener"));
    }

    @Override
    public void onEvent(Event event) {
        EventData data = event.getData();
        if (data instanceof EventDeserializer.EventDataWrapper wrapper) {
            data = wrapper.getInternal();
        }
        if (data instanceof TableMapEventData table) {
            mapped.add(table.getDatabase() + "." + table.getTable());
        } else if (data instanceof QueryEventData query) {
            onStatement(query);
        } else if (data instanceof TransactionPayloadEventData compressed) {
            compressed.getUncompressedEvents().forEach(this::onEvent);
        } else {
            onOther(event);
        }
    }

    private void onStatement(QueryEventData query) {
        UnreadChange change = UnreadChange.ofStatement(query.getDatabase(), query.getSql());
        if (change != null) {
            listener.accept(change);
        } else if (ROLLBACK.matcher(query.getSql()).lookingAt()) {
            report("rows were rolled back after they were logged", mapped);
        } else if (query.getSql().equalsIgnoreCase("COMMIT")) {
            mapped.clear();
        }
    }

    private void onOther(Event event) {
        switch (event.getHeader().getEventType()) {
            case XID, XA_PREPARE, GTID, GTID_TAGGED, ANONYMOUS_GTID, MARIADB_GTID -> mapped.clear();
            case EXECUTE_LOAD_QUERY -> report(UnreadChange.STATEMENT, null);
            case PARTIAL_UPDATE_ROWS_EVENT ->
                report(
                        "the binary log has an update of a part of a JSON value; reconnect the sessions that have"
                                + " binlog_row_value_options = PARTIAL_JSON",
                        mapped);
            case UNKNOWN ->
                report("the binary log has rows in a form that cannot be read, as with log_bin_compress", mapped);
            case INCIDENT -> report("the binary log has an incident, which stands for lost changes", null);
            default -> {}
        }
    }

    private void report(String reason, @Nullable Set<String> tables) {
        listener.accept(new UnreadChange(reason, tables == null ? null : Set.copyOf(tables), false));
    }
}
