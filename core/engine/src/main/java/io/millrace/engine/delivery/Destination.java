package io.millrace.engine.delivery;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A table that a pipeline writes, as far as a change of version is concerned.
 *
 * @param table its name in the SQL
 * @param place the options that say where its rows go, without credentials and tuning
 * @param key the columns of its primary key, ordered by name
 */
public record Destination(String table, Kind kind, Map<String, String> place, List<String> key) {
    private static final Set<String> ADDRESSES = Set.of("url", "host", "hosts", "port");

    /** How a new version treats the rows that are there. */
    public enum Kind {
        /** Rows are upserted and deleted by key: it gets the difference. */
        KEYED,
        /** A served table with a key, which gets the difference to the rows that it shows, in one commit. */
        SERVED,
        /** Rows are appended: it gets those that follow the old version's last. */
        LOG
    }

    /** Whether both may be the same table outside, although a server may have another address now, or rows another encoding. */
    public boolean isSamePlace(Destination other) {
        return kind == other.kind && withoutAddress().equals(other.withoutAddress());
    }

    /** Whether a version that writes this continues where one that wrote the other has stopped. */
    public boolean continues(Destination other) {
        return kind == other.kind
                && (kind == Kind.LOG
                        ? table.equals(other.table) || place.equals(other.place)
                        : isSamePlace(other) && key.equals(other.key));
    }

    private Map<String, String> withoutAddress() {
        Map<String, String> rest = new TreeMap<>(place);
        rest.keySet().removeIf(option -> ADDRESSES.contains(option) || option.contains("."));
        return rest;
    }
}
