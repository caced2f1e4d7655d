package io.millrace.engine.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.engine.journal.JournalLayout;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DeliveryRecord records} of one pipeline, each in a folder of its own. A record is written when a version stops writing to a
 * destination, and removed when the next one has brought the destination up to date. While it exists, that version's rows are held back.
 *
 * <p>The folder of a record is written once, and counts while the {@link Index} names it.
 */
public final class DeliveredFolder {
    /** What sinks have said of their destinations. It is in a state folder, and goes with the journal to the next version. */
    public static final String DESTINATIONS = "destinations.json";

    private static final String RECORD = "record.json";

    private final Path folder;

    private final Index index;

    /** Says which folders count, and deletes the others. */
    public interface Index {
        List<String> names();

        /** Applies one change at a time. */
        void change(Change change) throws IOException;
    }

    /** Writes the folders that it adds, and returns the names that count from now on. */
    @FunctionalInterface
    public interface Change {
        List<String> apply(List<String> names) throws IOException;
    }

    public DeliveredFolder(Path folder, Index index) {
        this.folder = folder;
        this.index = index;
    }

    /** Starts without records, and forgets them with this object. The caller deletes the folder. */
    public DeliveredFolder(Path folder) {
        this(folder, new Index() {
            private volatile List<String> names = List.of();

            @Override
            public List<String> names() {
                return names;
            }

            @Override
            public synchronized void change(Change change) throws IOException {
                names = change.apply(names);
            }
        });
    }

    /** By table, the record from which each of a version's destinations continues. No record is given twice. */
    public Map<String, DeliveryRecord> find(List<Destination> destinations) throws IOException {
        List<DeliveryRecord> left = new ArrayList<>(list().values());
        Map<String, DeliveryRecord> found = new TreeMap<>();
        for (boolean needsSameName : new boolean[] {true, false}) {
            for (Destination wanted : destinations) {
                left.stream()
                        .filter(record -> !found.containsKey(wanted.table()) && wanted.continues(record.destination()))
                        .filter(record ->
                                !needsSameName || record.destination().table().equals(wanted.table()))
                        .max(Comparator.comparing(
                                record -> record.destination().place().equals(wanted.place())))
                        .ifPresent(record -> {
                            found.put(wanted.table(), record);
                            left.remove(record);
                        });
            }
        }
        return found;
    }

    /** By the name of its folder. */
    private Map<String, DeliveryRecord> list() throws IOException {
        while (true) {
            List<String> names = index.names();
            Map<String, DeliveryRecord> records = new LinkedHashMap<>();
            for (String name : names) {
                try {
                    records.put(name, parse(folder.resolve(name).resolve(RECORD)));
                } catch (NoSuchFileException e) {
                    // Another thread or process has removed or replaced it meanwhile.
                }
            }
            if (records.size() == names.size() || names.equals(index.names())) {
                return records;
            }
        }
    }

    private static DeliveryRecord parse(Path file) throws IOException {
        JsonNode json = Json.mapper().readTree(Files.readAllBytes(file));
        if (json.path("format").asInt() != DeliveryRecord.FORMAT) {
            throw new IOException(file + " has a format that this release does not know");
        }
        return Json.mapper().treeToValue(json, DeliveryRecord.class);
    }

    /**
     * Records what a version has delivered, which must not run. A destination that the version was still holding back keeps its record.
     *
     * @param state the version's folder
     * @param gathering the tables whose sinks gather rows, which are known to be safe only when a snapshot counts
     */
    public void retire(Path state, InputProgress progress, List<Destination> destinations, Set<String> gathering)
            throws IOException {
        Map<String, DeliveryRecord> pending = find(destinations);
        for (Destination destination : destinations) {
            DeliveryRecord record = pending.get(destination.table());
            if (record != null && !record.isOf(progress.lineage())) {
                continue;
            } else if (record != null) {
                remove(record);
            }
            if (destination.kind() == Destination.Kind.LOG) {
                add(new DeliveryRecord(DeliveryRecord.FORMAT, destination, 0, progress), null);
            } else if (destination.kind() == Destination.Kind.KEYED) {
                long certain = gathering.contains(destination.table()) ? progress.epoch() : progress.arrived();
                add(new DeliveryRecord(DeliveryRecord.FORMAT, destination, certain, null), state);
            }
        }
    }

    /** Notes that keyed destinations without a record have none of the rows that a version has computed so far. */
    public void expectEmpty(List<Destination> destinations) throws IOException {
        Map<String, DeliveryRecord> known = find(destinations);
        for (Destination destination : destinations) {
            if (destination.kind() == Destination.Kind.KEYED && !known.containsKey(destination.table())) {
                add(new DeliveryRecord(DeliveryRecord.FORMAT, destination, 0, null), null);
            }
        }
    }

    /** Has the next version send these destinations everything that it computes; keyed ones also lose the rows that are left over. */
    public void resend(List<Destination> destinations) throws IOException {
        for (DeliveryRecord record : find(destinations).values()) {
            if (record.destination().kind() == Destination.Kind.KEYED) {
                update(new DeliveryRecord(record.format(), record.destination(), -1, null));
            } else {
                remove(record);
            }
        }
    }

    /** Replaces the records of these destinations by those of the pipeline that has written them since. */
    public void copyFrom(DeliveredFolder other, List<Destination> destinations) throws IOException {
        for (DeliveryRecord outdated : find(destinations).values()) {
            remove(outdated);
        }
        for (DeliveryRecord record : other.find(destinations).values()) {
            add(record, other.folderOf(record));
        }
    }

    /** Records that a log has what the log of another pipeline has received, because its rows were copied. */
    public void copyLog(DeliveredFolder other, Destination from, Destination to) throws IOException {
        resend(List.of(to));
        for (DeliveryRecord record : other.find(List.of(from)).values()) {
            add(new DeliveryRecord(record.format(), to, record.certainThrough(), record.progress()), null);
        }
    }

    public StateFiles files(DeliveryRecord record) throws IOException {
        return StateFiles.of(folderOf(record));
    }

    /** The rows that a keyed destination has. */
    public RowJournal journal(DeliveryRecord record, JournalLayout layout) throws IOException {
        return new RowJournal(files(record), record.destination().table(), layout);
    }

    /** In place of any record of the same destination. */
    private void add(DeliveryRecord record, @Nullable Path journals) throws IOException {
        index.change(names -> with(record, journals));
    }

    /** Replaces the record of the same destination, and keeps its journal. Does nothing if that has been removed. */
    public void update(DeliveryRecord record) throws IOException {
        index.change(names -> nameOf(record).isEmpty() ? names : with(record, folderOf(record)));
    }

    /** No power failure brings it back. */
    public void remove(DeliveryRecord record) throws IOException {
        index.change(names -> without(record));
    }

    private List<String> with(DeliveryRecord record, @Nullable Path journals) throws IOException {
        String name = UUID.randomUUID().toString();
        Path temporary = folder.resolve(name + StateFolder.NEW);
        AtomicFile.createDirectories(temporary);
        if (journals != null) {
            StateLinks.linkAll(journals, RowJournal.prefix(record.destination().table()), temporary);
            StateLinks.linkAll(journals, DESTINATIONS, temporary);
        }
        AtomicFile.write(temporary.resolve(RECORD), Json.mapper().writeValueAsBytes(record));
        AtomicFile.rename(temporary, folder.resolve(name));
        List<String> names = without(record);
        names.add(name);
        return names;
    }

    private List<String> without(DeliveryRecord record) throws IOException {
        List<String> names = new ArrayList<>(index.names());
        nameOf(record).ifPresent(names::remove);
        return names;
    }

    private Optional<String> nameOf(DeliveryRecord record) throws IOException {
        return list().entrySet().stream()
                .filter(each -> each.getValue().destination().equals(record.destination()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private Path folderOf(DeliveryRecord record) throws IOException {
        return folder.resolve(nameOf(record)
                .orElseThrow(() -> new NoSuchFileException(
                        folder.toString(),
                        null,
                        "the record of " + record.destination().table() + " is missing")));
    }
}
