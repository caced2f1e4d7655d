package io.millrace.server.ddl;

import io.millrace.app.edit.EditedRows;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.app.rules.TableCompiler;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.postgres.syntax.ColumnDefinition;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.editable.TableWriter;
import io.millrace.server.running.EditableTables;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.table.GeneratedKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the rows of an editable table for its new definition, in the draft of a transaction. */
final class TableAlteration {

    private final EditableTables tables;
    private final FileChanges files;
    private final ServedTables served;
    private final ProjectEdits.DdlClient client;
    private final KafkaClients clients;

    TableAlteration(ProjectPipelineFactory factory, FileChanges files, ProjectEdits.DdlClient client) {
        this.client = client;
        this.served = factory.servedTables();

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
    void apply(TableDefinition altered, ProjectSchema next, Definition table) {

        TableRules rules = tables.rulesOf(next, table);
        String name = rules.descriptor().name();
        DraftTable before = withOwnWrites(name);
        TableRules old = before.rules();
        List<RowExpression> sources = sources(altered, next, old.descriptor(), rules.descriptor());
        DraftTable after = before.altered(
                rules,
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
        files.draft().tables.put(name, after);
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

    private DraftTable withOwnWrites(String name) {
        DraftTable table = files.draft().tables.get(name);
        if (table == null) {
            tables.requireInEffect(name);
            TableWriter writer = tables.writer(name);
            var unused = tables.log().present(writer);
            table = new DraftTable(served, writer.rules(), new DraftTable.Base(clients, writer.rules(), false));
        }
        files.absorbedWrites().add(name);
        return table.with(client.writesTo(name));
    }

    /**
     * A statement has changed a type or a function. The tables that use it get their new rules, which their rows must meet.
     *
     * @param before the project without that statement
     */
    void followDefinitions(ProjectCatalog before) {
        ProjectSchema old = ProjectSchema.of(before);
        ProjectSchema next = ProjectSchema.of(files.catalog());
        for (Definition table : next.catalog().editableTables()) {
            String name = DefinitionFiles.nameOf(table);
            Definition former = TableDdl.find(before, name);
            if (former != null && !old.fingerprint(former).equals(next.fingerprint(table))) {
                files.dependOn(List.of(table));
                ClientTransaction.lock(client, name);
                TableRules rules = tables.rulesOf(next, table);
                DraftTable current = withOwnWrites(name);
                files.draft()
                        .tables
                        .put(
                                name,
                                current.altered(
                                        rules,
                                        stored -> EditedRows.of(
                                                stored, current.descriptor(), rules, client.environment()::nextValue)));
            }
        }
    }
}
