package io.millrace.server.ddl;

import io.millrace.backbone.BrokerException;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.Definitions;
import io.millrace.server.catalog.CatalogTransaction;
import io.millrace.server.catalog.OpenTransaction;
import io.millrace.server.catalog.Step;
import io.millrace.server.catalog.storage.FolderCopy;
import io.millrace.server.change.TableCopy;
import io.millrace.server.editable.StoredRowsCheck;
import io.millrace.server.editable.TableWriter;
import io.millrace.server.project.ProjectTopics;
import io.millrace.server.running.EditableTables;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.edit.PendingWrites;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Commits a draft with the rows of its transaction. Rows that fit the committed definition of their table are an ordinary commit, which also decides the
 * outcome of the DDL. All others are first copied to a topic, from which a step puts them in place.
 */
final class DraftCommit {
    /** Leaves room for the key and the headers of a record. A step must not meet a row that the broker refuses. */
    private static final int MAX_ROW_BYTES = Limits.MAX_EVENT_BYTES - (64 << 10);

    private final ProjectPipelineFactory factory;
    private final DdlRunner runner;
    private final CatalogTransaction transaction;
    private final Draft draft;
    private final KafkaClients clients;
    private final List<ProjectEdits.TableChanges> ordinaryRows = new ArrayList<>();
    private final List<Step> rowSteps = new ArrayList<>();
    private final List<Step> cleanup = new ArrayList<>();

    DraftCommit(ProjectPipelineFactory factory, DdlRunner runner, CatalogTransaction transaction, Draft draft) {
        this.factory = factory;
        this.runner = runner;
        this.transaction = transaction;
        this.draft = draft;
        this.clients = KafkaClients.of(factory.project().bootstrapServers(), "millrace-edits");
    }

    /** @param after the project with the draft's files */
    void run(ProjectCatalog after, List<ProjectEdits.TableChanges> rows, DdlTransaction.RowCommit rowCommit) {
        try {
            requireCurrent();
            divide(rows);
        } catch (MillraceException | BrokerException | KafkaException e) {
            throw new SqlFailure(
                    SqlState.IO_ERROR, "nothing was committed: " + e.getMessage(), "Run the transaction again.");
        }
        List<Step> steps = draft.commitSteps(after, rowSteps);
        steps.addAll(cleanup);
        if (steps.isEmpty()) {
            rowCommit.commit(ordinaryRows, () -> {});
            return;
        }
        // A client that sees one part of the transaction finds the others too.
        Set<String> affected = new HashSet<>(draft.tables.keySet());
        affected.addAll(draft.dropped.keySet());
        rows.forEach(table -> affected.add(table.descriptor().name()));
        Runnable resumeReads = factory.servedTables().delayReads(affected);
        try {
            rowCommit.commit(ordinaryRows, () -> decide(steps));
            runner.carryOut(transaction::commit);
        } finally {
            resumeReads.run();
        }
    }

    private void decide(List<Step> steps) {
        OpenTransaction.Witness witness = ordinaryRows.stream()
                .findFirst()
                .map(first -> new OpenTransaction.Witness(
                        first.descriptor().name(),
                        first.changes().iterator().next().key(),
                        factory.editable().writer(first.descriptor().name()).end()))
                .orElse(null);
        var unused = DdlRunner.record(() -> transaction.decide(steps, witness));
    }

    /** Locks keep other transactions away, but not a user who edits the files. */
    private void requireCurrent() {
        for (Draft.File file : draft.files.values()) {
            String path = file.after().path();
            if (!Objects.equals(
                    file.before(), FolderCopy.textOf(factory.project().folder().resolve(path)))) {
                throw conflict(path + " was edited");
            }
        }
        ProjectCatalog committed = factory.plans().catalog();
        draft.created.forEach((name, created) -> {
            Definitions.Definition other = DefinitionFiles.find(committed, created.kind(), name.text());
            if (other != null
                    && !draft.files.containsKey(committed.fileOf(other).path())) {
                throw conflict(committed.fileOf(other).path() + " has defined \"" + name.text() + "\"");
            }
        });
        draft.tables.forEach((name, table) -> {
            DraftTable.Base base = table.base();
            if (base != null) {
                PendingWrites.requireSame(
                        base.rules(), factory.editable().writer(name).rules());
            } else if (!draft.dropped.containsKey(name)
                    && StoredRowsCheck.exists(clients, table.descriptor().topic())) {
                throw conflict("topic " + table.descriptor().topic() + " was created");
            }
        });
    }

    private static SqlFailure conflict(String event) {
        return new SqlFailure(SqlState.TABLE_CHANGED, event + " during the transaction", "Run it again.");
    }

    private void divide(List<ProjectEdits.TableChanges> rows) {
        Map<String, DraftTable> tables = new TreeMap<>(draft.tables);
        for (ProjectEdits.TableChanges written : rows) {
            if (tables.computeIfPresent(written.descriptor().name(), (name, table) -> table.with(written.changes()))
                    == null) {
                ordinaryRows.add(written);
            }
        }
        tables.forEach((name, table) -> {
            DraftTable.Base base = table.base();
            if (base != null && base.isReplaced()) {
                rowSteps.add(
                        new Step.ReplaceRows(name, copyOf(table), EditableTables.versionOf(table.descriptor()), ""));
            } else if (table.changes().isEmpty()) {
                rowSteps.add(new Step.WriteRows(name, null));
            } else if (base != null && isOneCommit(table) && table.changesFit(base.rules())) {
                ordinaryRows.add(new ProjectEdits.TableChanges(base.rules(), table.changes()));
                rowSteps.add(new Step.WriteRows(name, null));
            } else {
                rowSteps.add(new Step.WriteRows(name, copyOf(table)));
            }
        });
    }

    private boolean isOneCommit(DraftTable table) {
        return Stream.concat(table.changes().stream(), ordinaryRows.stream().flatMap(other -> other.changes().stream()))
                        .mapToLong(change -> (long) change.key().length()
                                + Objects.toString(change.row(), "").length())
                        .sum()
                <= PendingWrites.MAX_CHARACTERS;
    }

    /** Writes all rows of a table to a new topic, and returns its name. */
    private String copyOf(DraftTable table) {
        Map<String, byte[]> rows = table.rows().byKey();
        if (rows.entrySet().stream().anyMatch(row -> row.getKey().length() + row.getValue().length > MAX_ROW_BYTES)) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "a row of \"" + table.descriptor().name() + "\" is larger than " + MAX_ROW_BYTES + " bytes",
                    "Store less in it.");
        }
        String topic = table.descriptor().topic();
        String copy = ProjectTopics.newCopyOf(topic);
        runner.carryOut(() -> transaction.deleteUnlessCommitted(new Step.DeleteTopic(copy)));
        cleanup.add(new Step.DeleteTopic(copy));
        if (table.base() == null) {
            TableWriter.createTopic(clients, copy);
        }
        new TableCopy(clients.bootstrapServers()).write(table.base() == null ? copy : topic, copy, rows);
        return copy;
    }
}
