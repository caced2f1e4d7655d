package io.millrace.server.ddl;

import io.millrace.plan.OnChange;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.text.StatementNames;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.catalog.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a transaction has defined so far. Each statement changes a copy, so that a savepoint is an earlier draft. */
final class Draft {
    /** By path. */
    final Map<String, File> files = new TreeMap<>();

    /** The paths of the definitions that those files use. No other transaction may change them. */
    final Set<String> usedFiles = new HashSet<>();

    /** They run after the files have changed. */
    final List<Step> steps = new ArrayList<>();

    /** By name, the committed relations that it has dropped, with what deletes their rows and state. */
    final Map<String, List<Step>> dropped = new TreeMap<>();

    /** The paths of the files that went with those. */
    final Set<String> droppedFiles = new HashSet<>();

    /** By name, the editable tables that it has created or altered. */
    final Map<String, DraftTable> tables = new TreeMap<>();

    /** By name, the materialized views that it has created or replaced. */
    final Map<String, TableDescriptor> views = new TreeMap<>();

    /** By name, the sequences that it has created, restarted or dropped. */
    final Map<String, DraftSequences.Counter> sequences = new TreeMap<>();

    /** In the order of the statements, what their client waits for after the commit. */
    final Map<StatementNames.Name, Created> created = new LinkedHashMap<>();

    /** The tables that get a new index. */
    final Set<String> indexed = new TreeSet<>();

    /**
     * @param before the committed text; null if the file is new
     * @param after has no text if the file is deleted
     */
    record File(@Nullable String before, ProjectFile after) {
        Step.FileEdit edit() {
            String text = after.source().text();
            return new Step.FileEdit(after.path(), before, text.isEmpty() ? null : text);
        }
    }

    /**
     * A statement has created or replaced a definition, with these settings of its session.
     *
     * @param readers the pipelines that read a replaced definition
     */
    record Created(ClientDdl.Kind kind, List<Pipeline> readers, OnChange onChange, Set<String> redefining) {}

    Draft copy() {
        Draft copy = new Draft();
        copy.files.putAll(files);
        copy.usedFiles.addAll(usedFiles);
        copy.steps.addAll(steps);
        copy.dropped.putAll(dropped);
        copy.droppedFiles.addAll(droppedFiles);
        copy.tables.putAll(tables);
        copy.views.putAll(views);
        copy.sequences.putAll(sequences);
        copy.created.putAll(created);
        copy.indexed.addAll(indexed);
        return copy;
    }

    List<ProjectFile> changedFiles() {
        return files.values().stream().map(File::after).toList();
    }

    /** The names whose committed tables the transaction does not see. */
    Set<String> hiddenTables() {
        return Stream.of(dropped.keySet(), tables.keySet(), views.keySet())
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
    }

    /**
     * The steps of its commit. A relation whose name is used again is first removed by itself, so that the new one inherits nothing.
     *
     * @param rows put the rows of its tables in place
     */
    List<Step> commitSteps(ProjectCatalog after, List<Step> rows) {
        boolean reusesName = dropped.keySet().stream()
                .anyMatch(name -> DefinitionFiles.find(after, ClientDdl.Kind.TABLE, name) != null);
        List<Step.FileEdit> removals = new ArrayList<>();
        List<Step.FileEdit> edits = new ArrayList<>();
        files.forEach((path, file) -> {
            if (reusesName && droppedFiles.contains(path)) {
                removals.add(new Step.FileEdit(path, file.before(), null));
                edits.add(new Step.FileEdit(path, null, file.edit().after()));
            } else {
                edits.add(file.edit());
            }
        });
        edits.removeIf(edit -> edit.before() == null && edit.after() == null);
        List<Step> deletions = dropped.values().stream().flatMap(List::stream).toList();
        List<Step> all = new ArrayList<>();
        if (reusesName) {
            all.add(new Step.WriteFiles(removals));
            all.addAll(deletions);
        }
        all.addAll(sequenceSteps(false));
        if (!edits.isEmpty()) {
            all.add(new Step.WriteFiles(edits));
        }
        all.addAll(rows);
        // Until the files had changed, they still had the revocations of the former relation.
        all.addAll(deletions.stream()
                .filter(step -> !reusesName || step instanceof Step.DropPrivileges)
                .toList());
        all.addAll(steps);
        all.addAll(sequenceSteps(true));
        return all;
    }

    private List<Step> sequenceSteps(boolean ofDropped) {
        return sequences.entrySet().stream()
                .filter(each -> each.getValue().isDropped() == ofDropped)
                .<Step>map(each ->
                        new Step.SetSequence(each.getKey(), each.getValue().position()))
                .toList();
    }
}
