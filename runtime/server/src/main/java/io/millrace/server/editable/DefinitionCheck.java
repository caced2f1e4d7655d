package io.millrace.server.editable;

import io.millrace.app.edit.EditedRows;
import io.millrace.app.edit.StoredRows;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlError;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.text.SqlFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Decides whether an editable table can take the definition of its file, for both {@code millrace up} and {@code millrace plan}. It writes no rows. */
public record DefinitionCheck(
        KafkaClients clients, EditableRenames renames, ProjectSchema project, Definition definition, TableRules rules) {
    /**
     * The changes that the stored rows need. Fails if they do not fit.
     *
     * @param sequences given those rows, what draws the next value of a sequence for a new column
     */
    public List<ProjectEdits.Change> conversion(Function<StoredRows, ToLongFunction<String>> sequences) {
        TableDescriptor table = rules.descriptor();
        if (rules.isPlain()
                || !StoredRowsCheck.exists(clients, table.topic())
                || !StoredRowsCheck.historyFits(clients, table)) {
            return List.of();
        }
        renames.check(definition, table, project.catalog());
        StoredRows stored = StoredRows.read(clients, table.topic());
        try {
            return stored.changesTo(EditedRows.of(stored, renames.last(table.name()), rules, sequences.apply(stored)));
        } catch (SqlFailure e) {
            throw misfit(String.valueOf(e.getMessage()), "Undo the edit, and correct the rows first.");
        }
    }

    /**
     * Fails unless the rows fit as they are.
     *
     * @param clearsHistory whether to delete the topic of an empty table whose history does not fit
     */
    public void requireFit(boolean clearsHistory) {
        StoredRowsCheck.mismatch(clients.bootstrapServers(), rules.descriptor(), clearsHistory)
                .ifPresent(reason -> {
                    throw misfit(
                            reason,
                            "Undo the edit. To keep it, DELETE all rows first, or create a table of another name and copy them with INSERT ... SELECT.");
                });
        renames.check(definition, rules.descriptor(), project.catalog());
    }

    /** Fails as opening the table would, and uses no value of a sequence. */
    public void tryOut() {
        Map<String, Long> drawn = new HashMap<>();
        ToLongFunction<String> next = name -> {
            SequenceOptions options = Optional.ofNullable(project.sequences().get(name))
                    .map(ProjectSchema.Sequence::options)
                    .orElse(SequenceOptions.NONE);
            return drawn.merge(name, options.start(), (last, first) -> last + options.increment());
        };
        if (conversion(stored -> next).isEmpty()) {
            requireFit(false);
        }
    }

    private SqlError misfit(String reason, String hint) {
        return definition
                .place()
                .error(
                        "The stored rows of '" + rules.descriptor().name() + "' do not fit this definition: " + reason,
                        hint);
    }
}
