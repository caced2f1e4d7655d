package io.millrace.engine.run;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.dataflow.DestinationWatch;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.plan.OnLostRows;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers, in a state folder, what keyed sinks have said of their destinations, and which of these have to be refilled. Thread-safe. */
final class LostRows {
    private static final Logger LOG = LoggerFactory.getLogger(LostRows.class);
    private static final String FILE = DeliveredFolder.DESTINATIONS;
    private static final int FORMAT = 2;

    private final StateFolder folder;
    private final OnLostRows decision;
    private final Runnable onLoss;
    private final Stored stored;

    /** Those of the lost tables that no refill has begun for. */
    private final Set<String> due = new ConcurrentSkipListSet<>();

    /**
     * @param identities by table and part
     * @param undecided by table, a loss that may be intended; since format 2
     */
    record Stored(
            int format, Map<String, Map<String, String>> identities, Set<String> lost, Map<String, Loss> undecided) {
        static Stored empty() {
            return new Stored(FORMAT, new TreeMap<>(), new TreeSet<>(), new TreeMap<>());
        }
    }

    record Loss(String reason, long noticedMillis) {}

    LostRows(StateFolder folder, Set<String> tables, OnLostRows decision, Runnable onLoss) throws IOException {
        this.folder = folder;
        this.decision = decision;
        this.onLoss = onLoss;
        this.stored = tables.isEmpty() ? Stored.empty() : read(folder.files());
        stored.lost().retainAll(tables);
        stored.undecided().keySet().retainAll(tables);
        due.addAll(stored.lost());
        new TreeMap<>(stored.undecided()).forEach(this::decide);
    }

    /**
     * Takes over what the version before knew of a destination.
     *
     * @param earlierName of the table in that version
     */
    synchronized void inherit(String table, String earlierName, StateFiles files) throws IOException {
        Stored earlier = read(files);
        Optional.ofNullable(earlier.identities().get(earlierName))
                .ifPresent(parts -> stored.identities().put(table, parts));
        Optional.ofNullable(earlier.undecided().get(earlierName)).ifPresent(loss -> decide(table, loss));
        if (earlier.lost().contains(earlierName)) {
            markLost(table, "the version before had not refilled it");
        }
        write();
    }

    /** The destination is about to get all rows anyway. */
    synchronized void forget(String table) {
        stored.identities().remove(table);
        stored.undecided().remove(table);
        write();
    }

    private static Stored read(StateFiles files) throws IOException {
        if (!files.names().contains(FILE)) {
            return Stored.empty();
        }
        try (InputStream in = files.read(FILE)) {
            ObjectNode json = Json.mapper().readValue(in, ObjectNode.class);
            int format = json.path("format").asInt();
            if (format == 1) {
                json.put("format", FORMAT).putObject("undecided");
            } else if (format != FORMAT) {
                throw new IOException(FILE + " has a format that this release does not know");
            }
            return Json.mapper().treeToValue(json, Stored.class);
        }
    }

    DestinationWatch watchOf(String table, BooleanSupplier expectsRows) {
        return new DestinationWatch() {
            @Override
            public void identify(String part, String identity) {
                LostRows.this.identify(table, part, identity);
            }

            @Override
            public void lost(String reason) {
                markLost(table, reason);
            }

            @Override
            public void lostPerhapsOnPurpose(String reason) {
                decide(table, new Loss(reason, System.currentTimeMillis()));
            }

            @Override
            public boolean expectsRows() {
                return expectsRows.getAsBoolean();
            }
        };
    }

    private synchronized void identify(String table, String part, String identity) {
        String before = stored.identities()
                .computeIfAbsent(table, first -> new TreeMap<>())
                .put(part, identity);
        if (before == null) {
            write();
        } else if (!before.equals(identity)) {
            markLost(table, part + " has been restarted, emptied or replaced");
        }
    }

    private synchronized void markLost(String table, String reason) {
        LOG.warn("All rows of table {} are written again, because {}.", table, reason);
        stored.lost().add(table);
        write();
        due.add(table);
        onLoss.run();
    }

    private synchronized void decide(String table, Loss loss) {
        if (decision == OnLostRows.REPORT) {
            if (stored.undecided().putIfAbsent(table, loss) == null) {
                LOG.warn("Table {} lacks rows that were written to it: {}.", table, loss.reason());
                write();
            }
        } else if (decision == OnLostRows.REFILL) {
            stored.undecided().remove(table);
            markLost(table, loss.reason());
        } else if (stored.undecided().remove(table) != null) {
            write();
        }
    }

    /** A loss that waits for a decision; null if there is none. */
    synchronized @Nullable SourceProblem problem() {
        return stored.undecided().entrySet().stream()
                .findFirst()
                .map(each -> new SourceProblem(
                        "Table " + each.getKey() + " lacks rows that were written to it: "
                                + each.getValue().reason() + ".",
                        "Add SET '" + OnLostRows.OPTION.key() + "' = 'refill' to write them again, or 'ignore'.",
                        each.getValue().noticedMillis(),
                        false))
                .orElse(null);
    }

    boolean isAnyDue() {
        return !due.isEmpty();
    }

    synchronized Set<String> beginRefill() {
        Set<String> tables = new TreeSet<>(due);
        due.clear();
        return tables;
    }

    /** A table that has lost rows again meanwhile stays lost. */
    synchronized void endRefill() {
        stored.lost().retainAll(due);
        write();
    }

    private void write() {
        StateCalls.run(folder, () -> {
            try (StateFiles.Growing file = folder.files().create(FILE + StateFolder.NEW)) {
                file.write(Json.mapper().writeValueAsBytes(stored));
                file.sync();
            }
            folder.files().rename(FILE + StateFolder.NEW, FILE);
        });
    }
}
