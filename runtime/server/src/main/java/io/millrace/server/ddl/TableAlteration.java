package io.millrace.server.ddl;

import io.millrace.app.edit.StoredRows;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.app.rules.TableCompiler;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.ColumnDefinition;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.catalog.Step;
import io.millrace.server.change.TableCopy;
import io.millrace.server.editable.StoredRowsCheck;
import io.millrace.server.editable.TableWriter;
import io.millrace.server.running.EditableTables;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.table.GeneratedKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes the definition of an editable table together with its rows. A copy of the rows is kept until the transaction ends, for a
 * rollback or a crash. Then they are converted, and the file is replaced.
 *
 * <p>If the new values only add fields, they are written into the table's topic, and its readers continue. Otherwise they are staged, and
 * replace that topic when the new definition is opened.
 */
final class TableAlteration {

    private final EditableTables tables;
    private final FileChanges files;
    private final KafkaClients clients;

    TableAlteration(ProjectPipelineFactory factory, FileChanges files) {

        this.tables = factory.editable();
        this.files = files;
        this.clients = KafkaClients.of(factory.project().bootstrapServers(), "millrace-edits");
    }

    /**
     * The client must have locked the table.
     *
     * @param altered knows where the values of its columns come from
     * @param next the project with the new definition
     */
    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
    void apply(TableDefinition altered, ProjectSchema next, Definition table, ProjectEdits.DdlClient client)
            throws IOException {

        ProjectFile file = next.catalog().fileOf(table);

        TableRules rules = tables.rulesOf(next, table);
        String name = rules.descriptor().name();
        tables.requireInEffect(name);
        TableRules old = tables.writer(name).rules();
        List<RowExpression> sources = sources(altered, next, old.descriptor(), rules.descriptor());
        tables.sequences().define(next, true);
        install(
                file,
                rules.descriptor(),
                stored -> stored.converted(
                        rules,
                        json -> {
                            client.checkCanceled();
                            @Nullable Object[] row = old.encoding().decode(json);
                            return sources.stream()
                                    .map(source -> source.evaluate(row, client.environment()))
                                    .toArray();
                        },
                        client.environment()));
    }

    private static List<RowExpression> sources(
            TableDefinition altered, ProjectSchema project, TableDescriptor old, TableDescriptor table) {
        List<String> oldNames =
                GeneratedKey.withColumns(old).stream().map(TableColumn::name).toList();
        List<RowExpression> sources = new ArrayList<>();
        for (TableColumn target : GeneratedKey.withColumns(table)) {
            ColumnDefinition column = altered.findColumn(target.name()).orElseThrow();
            int position = column.formerName() == null ? -1 : oldNames.indexOf(column.formerName());
            sources.add(
                    column.conversion().isEmpty()
                            ? (row, environment) -> position < 0 ? TableRules.DEFAULT : row[position]
                            : new TableCompiler(project, old).conversion(column.conversion(), target));
        }
        return sources;
    }

    private void install(ProjectFile file, TableDescriptor table, UnaryOperator<StoredRows> convert)
            throws IOException {
        TableWriter writer = tables.writer(table.name());
        TableDescriptor old = writer.descriptor();
        try {
            tables.log().freeze(writer);
            StoredRows stored = StoredRows.read(clients, table.topic());
            StoredRows wanted = convert.apply(stored);
            if (old.equals(table) || (stored.agreesWith(wanted, old) && StoredRowsCheck.historyFits(clients, table))) {
                List<ProjectEdits.Change> changes = stored.changesTo(wanted);
                if (!changes.isEmpty()) {
                    keepForRollback(old, stored);
                }
                tables.log().rewrite(writer, changes);
            } else {
                keepForRollback(old, stored);
                new TableCopy(clients.bootstrapServers())
                        .stage(table.topic(), EditableTables.versionOf(table), wanted.byKey());
            }
            tables.expect(table, true);
            files.write(file);
            tables.requireInEffect(table.name());
            var unused = writer.present();
        } finally {
            tables.expect(table, false);
            writer.thaw();
        }
    }

    private void keepForRollback(TableDescriptor table, StoredRows rows) {
        String copy = TableCopy.newUndoTopic(table.topic());
        files.atEnd(new Step.DeleteTopic(copy));
        new TableCopy(clients.bootstrapServers()).write(table.topic(), copy, rows.byKey());
        files.onRollback(new Step.RestoreRows(
                table.name(),
                copy,
                EditableTables.versionOf(table),
                CopiedTopic.idOf(clients, table.topic()).toString()));
    }
}
