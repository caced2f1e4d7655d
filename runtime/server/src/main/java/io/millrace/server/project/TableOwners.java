package io.millrace.server.project;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Which pipeline writes which served table: two that write the same one would undo each other's rows. */
public final class TableOwners {
    /** Begins the name under which an editable table's writer owns it. No pipeline has a slash in its name. */
    public static final String EDITS_PREFIX = "edits/";

    private final Map<String, String> owners = new HashMap<>();

    /**
     * Gives tables to a pipeline, beside those that it has.
     *
     * @param tables name by topic
     * @throws MillraceException if another pipeline has one of them
     */
    public synchronized void claim(String pipeline, Map<String, String> tables) {
        tables.forEach((topic, table) -> {
            String owner = owners.getOrDefault(topic, pipeline);
            if (!owner.equals(pipeline)) {
                throw new MillraceException(
                        ErrorCode.IN_USE,
                        "The served table " + table
                                + (owner.startsWith(EDITS_PREFIX)
                                        ? " is an editable table"
                                        : " is written by " + owner + ".sql")
                                + " already",
                        "Give the table another name in one of the two files, or write both INSERT INTO in one file.",
                        null);
            }
        });
        tables.keySet().forEach(topic -> owners.put(topic, pipeline));
    }

    /** Takes all tables but these from a pipeline. */
    public synchronized void keepOnly(String pipeline, Set<String> topics) {
        owners.entrySet().removeIf(entry -> entry.getValue().equals(pipeline) && !topics.contains(entry.getKey()));
    }

    /** The owner of every topic. */
    public synchronized Map<String, String> all() {
        return Map.copyOf(owners);
    }

    /** The served tables that a script writes: name by topic. */
    public static Map<String, String> writtenBy(PlannedScript script) {
        Map<String, String> tables = new HashMap<>();
        for (PlannedTable table : script.tables()) {
            if (table.isSink() && table.isServed()) {
                tables.put(ProjectGraph.topic(table), table.name());
            }
        }
        return tables;
    }
}
