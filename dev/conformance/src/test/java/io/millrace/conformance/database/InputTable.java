package io.millrace.conformance.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A table that queries read.
 *
 * @param fields its columns, those of the primary key first
 * @param keySize how many columns are the primary key; 0 without one
 * @param stream what changes come of it
 * @param delaySeconds by how much rows may be out of order by column {@code ts}; -1 without a watermark
 */
record InputTable(String name, List<Field> fields, int keySize, Stream stream, int delaySeconds) {
    /** The kinds of changes of a stream. */
    enum Stream {
        /** Rows are only added: a topic of events. */
        APPEND("I", false),
        /** The newest row of a key, or that it is gone, with nothing but the key: a compacted topic. */
        UPSERT("UA,D", true),
        /** Every change with the row before it: change data capture. */
        CHANGELOG("I,UB,UA,D", false);

        final String kinds;
        final boolean deletesByKey;

        Stream(String kinds, boolean deletesByKey) {
            this.kinds = kinds;
            this.deletesByKey = deletesByKey;
        }
    }

    InputTable {
        fields = List.copyOf(fields);
    }

    boolean hasWatermark() {
        return delaySeconds >= 0;
    }

    /** The table as the planner gets it; its rows are put in by whoever runs the plan. */
    String planned() {
        List<String> parts = columns(true);
        if (hasWatermark()) {
            parts.add("WATERMARK FOR ts AS ts - INTERVAL '" + delaySeconds + "' SECOND");
        }
        Map<String, String> options = Map.of(
                "connector", "values",
                "bounded", "true",
                "disable-lookup", "true",
                "enable-watermark-push-down", String.valueOf(hasWatermark()),
                "runtime-source", "NewSource",
                "changelog-mode", stream.kinds,
                "source.produces-delete-by-key", String.valueOf(stream.deletesByKey));
        List<String> with = new ArrayList<>();
        options.forEach((key, value) -> with.add("'" + key + "'='" + value + "'"));
        return "CREATE TABLE " + name + " (" + String.join(", ", parts) + ") WITH (" + String.join(", ", with) + ")";
    }

    /** The table as the database gets it. */
    String stored() {
        return "CREATE TABLE " + name + " (" + String.join(", ", columns(false)) + ")";
    }

    private List<String> columns(boolean isPlanned) {
        List<String> parts = new ArrayList<>();
        for (Field field : fields) {
            parts.add(field.name() + " " + field.type() + (field.isNullable() ? "" : " NOT NULL"));
        }
        if (keySize > 0) {
            String key = String.join(
                    ", ", fields.subList(0, keySize).stream().map(Field::name).toList());
            parts.add("PRIMARY KEY (" + key + ")" + (isPlanned ? " NOT ENFORCED" : ""));
        }
        return parts;
    }
}
