package io.millrace.app.service;

import io.millrace.app.edit.StoredRows;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.app.rules.TableCompiler;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.ColumnDefinition;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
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
 * Changes the definition of an editable table together with its rows. The rows are prepared first, in a way that the old definition does not
 * notice, and then the file is replaced. So after a crash the table has its old form or its new one.
 *
 * <p>If the new values only add fields, they are written into the table's topic, and its readers continue. Otherwise they are staged, and
 * replace that topic when the new definition is opened.
 */
final class TableAlteration {
    private final ProjectPipelineFactory factory;
    private final EditableTables tables;
    private final FileChanges files;
    private final KafkaClients clients;

    TableAlteration(ProjectPipelineFactory factory, FileChanges files) {
        this.factory = factory;
        this.tables = factory.editable();
        this.files = files;
        this.clients = KafkaClients.of(factory.project().bootstrapServers(), "millrace-edits");
    }

    /**
     * Returns what undoes it, as long as nobody writes the table.
     *
     * @param altered knows where the values of its columns come from
     * @param next the project with the new definition
     */
    FileChanges.Step apply(TableDefinition altered, ProjectSchema next, Definition table, ProjectEdits.DdlClient client)
            throws IOException {
        ProjectSchema before = ProjectSchema.of(factory.plans().catalog());
        ProjectFile file = next.catalog().fileOf(table);
        ProjectFile oldFile = before.catalog().files().stream()
                .filter(each -> each.path().equals(file.path()))
                .findFirst()
                .orElseThrow();
        TableRules rules = tables.rulesOf(next, table);
        String name = rules.descriptor().name();
        tables.requireInEffect(name);
        TableRules old = tables.writer(name).rules();
        List<RowExpression> sources = sources(altered, next, old.descriptor(), rules.descriptor());
        tables.sequences().define(next, true);
        StoredRows former = install(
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
        return () -> {
            files.requireUnchanged(file);
            var unused = install(oldFile, old.descriptor(), stored -> former);
            tables.sequences().forgetRemoved(next, before);
        };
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

    /** Returns the rows as they were. */
    private StoredRows install(ProjectFile file, TableDescriptor table, UnaryOperator<StoredRows> convert)
            throws IOException {
        TableWriter writer = tables.writer(table.name());
        TableDescriptor old = writer.descriptor();
        try {
            tables.log().freeze(writer);
            StoredRows stored = StoredRows.read(clients, table.topic());
            StoredRows wanted = convert.apply(stored);
            if (old.equals(table) || (stored.agreesWith(wanted, old) && StoredRowsCheck.historyFits(clients, table))) {
                tables.log().rewrite(writer, stored.changesTo(wanted));
            } else {
                new TableCopy(clients.bootstrapServers())
                        .stage(table.topic(), EditableTables.versionOf(table), wanted.byKey());
            }
            tables.expect(table, true);
            files.write(file);
            tables.requireInEffect(table.name());
            var unused = writer.present();
            return stored;
        } catch (IOException | RuntimeException e) {
            if (!files.isSaved(file)) { // a later edit to the same definition must not find staged rows
                new TableCopy(clients.bootstrapServers()).finish(List.of(table.topic()), EditableTables.versionOf(old));
            }
            throw e;
        } finally {
            tables.expect(table, false);
            writer.thaw();
        }
    }
}
