package io.millrace.app.rules;

import io.millrace.planner.TypeStatements;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.RowBinder;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlStatement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What the definitions of a project's editable tables can refer to: its types, functions, sequences and each other. Immutable. */
public record ProjectSchema(
        ProjectCatalog catalog, RowBinder binder, Map<String, Sequence> sequences, ProjectReferences references) {
    /** @param file the one that defines it */
    public record Sequence(SequenceOptions options, ProjectFile file) {}

    public static ProjectSchema of(ProjectCatalog catalog) {
        Map<String, Statement.CreateFunction> functions = new HashMap<>();
        for (Definitions.Definition definition : catalog.definitions().all()) {
            if (definition.statements().size() == 1 && definition.create().isSqlFunction()) {
                definition
                        .create()
                        .syntaxAs(Statement.CreateFunction.class)
                        .ifPresent(function -> functions.put(function.name(), function));
            }
        }
        Map<String, Sequence> sequences = new TreeMap<>();
        // A subfolder may hold the migrations of another database.
        catalog.files().stream()
                .sorted(Comparator.comparing(file -> file.path().contains("/")))
                .forEach(file -> file.schema()
                        .ifPresent(schema -> schema.sequences()
                                .forEach((name, options) -> sequences.putIfAbsent(name, new Sequence(options, file)))));
        return new ProjectSchema(
                catalog,
                new RowBinder(TypeStatements.of(catalog.definitions()), functions),
                sequences,
                new ProjectReferences(catalog));
    }

    /** It changes whenever the rules of a table may. */
    public Set<String> fingerprint(Definitions.Definition table) {
        Set<String> texts = new HashSet<>();
        addTexts(table, texts);
        return texts;
    }

    private void addTexts(Definitions.Definition definition, Set<String> texts) {
        for (SqlStatement statement : definition.statements()) {
            if (texts.add(statement.words())) {
                catalog.definitions()
                        .needs(statement)
                        .forEach(use -> catalog.definitions().resolve(use).ifPresent(used -> addTexts(used, texts)));
            }
        }
    }

    /** A name in a table's definition means the sequence of the table's schema, if there is one. */
    public String sequenceOf(String table, String written) {
        String inSchema = table.substring(0, table.lastIndexOf('.') + 1) + written;
        return sequences.containsKey(inSchema) ? inSchema : written;
    }

    /** By column. */
    public Map<String, String> sequencesOwnedBy(String table) {
        Map<String, String> owned = new TreeMap<>();
        sequences.forEach((name, sequence) -> sequence.options
                .owningTable()
                .filter(table::equals)
                .ifPresent(same -> owned.put(sequence.options.owningColumn(), name)));
        return owned;
    }
}
