package io.millrace.app.pipeline;

import io.millrace.connect.file.DeclaredFile;
import io.millrace.connect.file.FileInference;
import io.millrace.connect.file.FileLocation;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.SqlFile;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.api.Table;

/** Files that statements name, by what the connectors find in them. What is doubtful is said once. */
final class FoundFiles implements FileTables {
    private final Terminal terminal;
    private final boolean mayConnect;
    private final Set<String> said = new HashSet<>();

    /** @param mayConnect whether a broker may be asked for the events of a topic */
    FoundFiles(Terminal terminal, boolean mayConnect) {
        this.terminal = terminal;
        this.mayConnect = mayConnect;
    }

    @Override
    public Optional<String> columnsOf(Map<String, String> options, SqlFile file) {
        return TopicColumns.of(options, file, mayConnect, terminal);
    }

    @Override
    public void configure(Map<String, String> settings) {
        FileLocation.configure(settings);
    }

    @Override
    public synchronized Table find(String path, Map<String, String> options) {
        DeclaredFile found = FileInference.find(path, options);
        for (String doubt : found.doubts()) {
            if (said.add(path + doubt)) {
                terminal.say(path + ": " + doubt + ".");
            }
        }
        return new Table(
                found.name(), found.body(), found.columns(), found.options(), found.doubts(), found.findings());
    }
}
