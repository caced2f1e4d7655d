package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.app.rules.ProjectSchema;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The files that define sequences, and which of them a {@code DROP} deletes. */
record SequenceFiles(ProjectSchema project, FileChanges files) {
    static String textOf(String sequence, SequenceOptions options) {
        return ("create sequence " + Clause.path(sequence) + " " + options.sql()).strip() + ";\n";
    }

    ProjectSchema.Sequence sequence(String name) {
        return requireNonNull(project.sequences().get(name));
    }

    boolean hasOwnFile(String name) {
        return sequence(name)
                .file()
                .source()
                .text()
                .equals(textOf(name, sequence(name).options()));
    }

    private List<String> usersOf(String sequence) {
        return project.catalog().editableTables().stream()
                .filter(TableDdl::isAlterable)
                .map(TableDdl::parse)
                .filter(table -> table.sequences()
                        .anyMatch(name -> project.sequenceOf(table.name(), name).equals(sequence)))
                .map(TableDefinition::name)
                .toList();
    }

    /**
     * The further files that go with some sequences.
     *
     * @param deleted the files that go anyway
     */
    Set<String> droppedWith(Predicate<String> isDropped, Set<String> deleted) throws IOException {
        return filesOf(project.sequences().keySet().stream().filter(isDropped).toList(), deleted);
    }

    private Set<String> filesOf(List<String> names, Set<String> deleted) throws IOException {
        Set<String> paths = new HashSet<>();
        for (String name : names) {
            ProjectFile file = sequence(name).file();
            List<String> users = usersOf(name).stream()
                    .filter(table -> !deleted.contains(project.catalog()
                            .fileOf(requireNonNull(TableDdl.find(project.catalog(), table)))
                            .path()))
                    .toList();
            if (!users.isEmpty()) {
                throw new SqlFailure(
                        SqlState.HAS_DEPENDENTS,
                        "cannot drop sequence \"" + name + "\" because it is used by " + String.join(", ", users),
                        "Drop that default first. CASCADE does not do that.");
            } else if (!hasOwnFile(name) && !deleted.contains(file.path())) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "no client has written " + file.path() + ", which defines \"" + name + "\"",
                        "Edit it instead.");
            }
            files.requireUnchanged(file);
            paths.add(file.path());
        }
        return paths;
    }

    /** The files of the sequences that are dropped with a table. */
    Set<String> ownedBy(String table) {
        return project.sequencesOwnedBy(table).values().stream()
                .filter(name -> hasOwnFile(name) && Set.of(table).containsAll(usersOf(name)))
                .map(name -> sequence(name).file().path())
                .collect(Collectors.toSet());
    }
}
