package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.app.rules.ProjectIndexes;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.kafka.ServedIndex;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.table.UncommittedTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One version of the committed project, with the files of a draft in place of its own. Each part is derived when it is first needed. For one thread. */
final class DraftProject {
    private final ProjectCatalog committed;
    private final List<ProjectFile> files;
    private final ProjectCatalog catalog;
    private @Nullable ProjectSchema schema;

    DraftProject(ProjectCatalog committed, Draft draft) {
        this.committed = committed;
        this.files = draft.changedFiles();
        this.catalog = files.isEmpty() ? committed : committed.with(files);
    }

    boolean isOf(ProjectCatalog otherCommitted, Draft draft) {
        return committed.equals(otherCommitted) && files.equals(draft.changedFiles());
    }

    ProjectCatalog catalog() {
        return catalog;
    }

    ProjectSchema schema() {
        if (schema == null) {
            schema = ProjectSchema.of(catalog);
        }
        return schema;
    }

    /** No pipeline runs for a materialized view of the draft, so queries compute it as a plain view. */
    ProjectCatalog forQueries(Draft draft, Map<String, String> variables) {
        List<ProjectFile> plain = new ArrayList<>();
        for (String name : draft.views.keySet()) {
            Definitions.Definition view = requireNonNull(DefinitionFiles.find(catalog, ClientDdl.Kind.TABLE, name));
            SqlFile source = new SqlFile(view.file().name(), ClientDdl.asPlainView(view.create()));
            plain.add(ProjectFile.read(catalog.fileOf(view).path(), () -> source, variables));
        }
        return plain.isEmpty() ? catalog : catalog.with(plain);
    }

    UncommittedTables tables(Draft draft, ServedTables served) {
        Set<String> hidden = draft.hiddenTables();
        Map<String, UncommittedTables.Table> own = new TreeMap<>(draft.tables);
        Map<String, List<ServedIndex>> created =
                files.isEmpty() ? served.createdIndexes() : new ProjectIndexes(catalog).byTable();
        Map<String, List<ServedIndex>> changed = new HashMap<>();
        new UncommittedTables(hidden, own, Map.of()).descriptors(served).forEach(table -> {
            List<ServedIndex> indexes = created.getOrDefault(table.name(), List.of());
            if (own.containsKey(table.name())
                    || !indexes.equals(served.createdIndexes().getOrDefault(table.name(), List.of()))) {
                changed.put(
                        table.name(),
                        Stream.concat(indexes.stream(), table.indexes().stream())
                                .toList());
            }
        });
        return new UncommittedTables(hidden, own, changed);
    }
}
