package io.millrace.server.running;

import io.millrace.app.edit.StoredSequences;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.rules.ProjectReferences;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.app.rules.TableCompiler;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.SqlError;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.catalog.DefinedFile;
import io.millrace.server.change.TableCopy;
import io.millrace.server.editable.CheckedTables;
import io.millrace.server.editable.DefinitionCheck;
import io.millrace.server.editable.EditLog;
import io.millrace.server.editable.EditableRenames;
import io.millrace.server.editable.TableRecovery;
import io.millrace.server.editable.TableWriter;
import io.millrace.server.project.Failures;
import io.millrace.server.project.Notices;
import io.millrace.server.project.TableOwners;
import io.millrace.server.supervisor.SupervisorText;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a writer for each editable table of the project's newest catalog. Thread-safe. */
public final class EditableTables implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EditableTables.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ProjectPipelineFactory factory;
    private final ServedTables served;
    private final Notices notices;
    private final EditLog log;
    private final EditableRenames renames;
    private final CheckedTables checked;
    private final StoredSequences sequences;
    /** By table, what its present rules were made from. */
    private final Map<String, Set<String>> fingerprints = new HashMap<>();
    /** The tables whose rows a step has prepared for their next definition. */
    private final Set<String> prepared = new HashSet<>();

    /** These stay closed until the files of a change have been read. */
    private final Set<String> suspended = new HashSet<>();

    private final Map<String, TableWriter> writers = new ConcurrentHashMap<>();
    private final Map<String, RuntimeException> problems = new ConcurrentHashMap<>();
    private volatile @Nullable ProjectReferences references;
    private volatile boolean isActive;
    private volatile @Nullable String unreported;
    private @Nullable ProjectCatalog catalog;
    private @Nullable ProjectSchema schema;
    private List<Definition> wanted = List.of();
    private long retryNanos;

    EditableTables(ProjectPipelineFactory factory, ServedTables served, Notices notices) {
        this.factory = factory;
        this.served = served;
        this.notices = notices;
        this.sequences = new StoredSequences(factory.project().bootstrapServers());
        this.renames = new EditableRenames(factory.project());
        this.checked = new CheckedTables(
                factory.project().states().root(), factory.project().bootstrapServers());
        this.log = new EditLog(factory.graph(), factory.project().bootstrapServers());
    }

    public StoredSequences sequences() {
        return sequences;
    }

    public EditLog log() {
        return log;
    }

    /** Only the process that runs the project writes; a standby does not call this. */
    public void activate() {
        isActive = true;
        update();
    }

    /** Follows the catalog, and opens again what has failed. */
    public synchronized void update() {
        ProjectCatalog newest = factory.plans().catalog();
        boolean isNew = !newest.equals(catalog);
        if (!isActive || (!isNew && System.nanoTime() - retryNanos < 0)) {
            return;
        }
        if (isNew) {
            catalog = newest;
            wanted = newest.editableTables();
            schema = ProjectSchema.of(newest);
            references = schema.references();
            sequences.define(schema, true);
        }
        for (Definition table : wanted) {
            RuntimeException problem = problems.get(nameOf(table));
            TableWriter writer = writers.get(nameOf(table));
            if (suspended.contains(nameOf(table)) || factory.catalog().image().locks(nameOf(table))) {
                continue;
            }
            if (isNew || (problem == null ? writer == null || !writer.isOpen() : Failures.isRetriable(problem))) {
                tryOpen(table, problem);
            }
        }
        removeOthers(newest);
        if (isNew) {
            checked.save();
        }
        if (isNew && problems.isEmpty() && newest.files().stream().allMatch(file -> file.error() == null)) {
            sequences.define(Objects.requireNonNull(schema), false);
        }
        unreported = wanted.stream()
                .filter(table -> problems.get(nameOf(table)) instanceof SqlError)
                .filter(table -> newest.pipelines().stream().noneMatch(pipeline -> reports(newest, pipeline, table)))
                .map(table ->
                        Objects.requireNonNull(problems.get(nameOf(table))).getMessage())
                .findFirst()
                .orElse(null);
        retryNanos = problems.isEmpty() ? System.nanoTime() : System.nanoTime() + RETRY_NANOS;
    }

    /** The topic stays, so the rows are back when the definition is. */
    private void removeOthers(ProjectCatalog newest) {
        Set<String> names = wanted.stream().map(EditableTables::nameOf).collect(Collectors.toSet());
        problems.keySet().retainAll(names);
        writers.forEach((name, writer) -> {
            if (!names.contains(name) && !newest.mayBeInUnreadableFile(name) && !renames.isHeld(name, names)) {
                remove(name);
            }
        });
        if (problems.isEmpty()) {
            renames.retain(names, newest, name -> !factory.readersOf(name).isEmpty());
        }
    }

    /** Stops writing and serving a table, if it is an editable one. */
    public synchronized void remove(String name) {
        prepared.remove(name);
        TableWriter writer = writers.remove(name);
        if (writer != null) {
            served.showAgain(name);
            log.remove(writer);
            checked.forget(writer);
            factory.release(TableOwners.EDITS_PREFIX + name);
        }
    }

    /** Closes a table for writing, until {@link #resume}. */
    public synchronized TableRecovery suspend(String name) {
        suspended.add(name);
        problems.remove(name);
        Optional.ofNullable(writers.get(name)).ifPresent(log::suspend);
        String servers = factory.project().bootstrapServers();
        return new TableRecovery(servers, new TableWriter(name, servers, served, log));
    }

    public synchronized void rowsPrepared(String name) {
        prepared.add(name);
    }

    /** The catalog has the definitions that the suspended tables are to be opened with. */
    public synchronized void resume() {
        suspended.clear();
        retryNanos = System.nanoTime();
        update();
    }

    /** Whether {@link #update} has nothing to open again. */
    public boolean areAllOpen() {
        return problems.isEmpty() && writers.values().stream().allMatch(TableWriter::isOpen);
    }

    /** Why a definition is not in effect, if the status of no pipeline says so; else null. Does not block. */
    public @Nullable String problem() {
        return unreported;
    }

    private void tryOpen(Definition table, @Nullable RuntimeException before) {
        String name = nameOf(table);
        try {
            open(table);
            problems.remove(name);
        } catch (RuntimeException e) {
            problems.put(name, e);
            if (before == null || !Objects.equals(before.getMessage(), e.getMessage())) {
                notices.say(null, SupervisorText.of(name, Failures.problem(name, e, System.currentTimeMillis(), null)));
            }
        }
    }

    private void open(Definition definition) {
        String name = nameOf(definition);
        for (Definition other : wanted) {
            if (nameOf(other).equals(name) && !other.isSameAs(definition)) {
                throw Definitions.ambiguous(definition.place(), definition, other);
            }
        }
        if (!name.matches("[\\w.-]{1,200}")) {
            throw definition
                    .place()
                    .error(
                            "The name of an editable table is part of a topic's name, so it cannot be '" + name + "'",
                            "Use ASCII letters, digits and underscores.");
        }
        PlannedTable table = factory.plans().editable(definition);
        String servers = factory.project().bootstrapServers();
        String owner = TableOwners.EDITS_PREFIX + name;
        factory.claimEditable(owner, table);
        TableWriter writer = writers.computeIfAbsent(name, added -> new TableWriter(name, servers, served, log));
        ProjectSchema project = Objects.requireNonNull(schema);
        Set<String> fingerprint = project.fingerprint(definition);
        if (writer.isOpen() && table.equals(writer.table()) && fingerprint.equals(fingerprints.get(name))) {
            return;
        }
        TableRules rules = TableCompiler.rules(project, definition.create(), Serving.descriptor(table));
        String digest = CheckedTables.digest(rules.descriptor(), fingerprint);
        checked.forget(writer);
        log.open(
                writer,
                table,
                rules,
                () -> prepareRows(definition, writer, rules, project, digest),
                () -> factory.showEditable(owner, TableWriter.written(table)));
        served.showAgain(name);
        fingerprints.put(name, fingerprint);
        checked.opened(writer, digest);
        renames.accepted(rules.descriptor());
    }

    /** Fails if the stored rows do not fit a definition. */
    private void prepareRows(
            Definition definition, TableWriter writer, TableRules rules, ProjectSchema project, String digest) {
        TableDescriptor table = rules.descriptor();
        KafkaClients clients = KafkaClients.of(factory.project().bootstrapServers(), "millrace-edits");
        boolean isPrepared = prepared.remove(table.name());
        TableCopy copies = new TableCopy(clients.bootstrapServers());
        if (copies.isStaged(table.topic())) {
            served.withhold(table.name());
            try {
                copies.finish(List.of(table.topic()), versionOf(table));
            } catch (RuntimeException e) {
                writer.close(); // the next attempt would replace what clients write until then
                throw e;
            }
        }
        Map<String, String> owned = project.sequencesOwnedBy(table.name());
        if (isPrepared
                || (checked.fits(table.topic(), digest)
                        && owned.values().stream().allMatch(name -> sequences.position(name) != null))) {
            return;
        } else if (isDefinedByClient(project.catalog(), definition)) {
            renames.accepted(table); // a crash may have come between the step and this
        }
        LOG.info("The stored rows of table {} are compared with its definition.", table.name());
        DefinitionCheck check = new DefinitionCheck(clients, renames, project, definition, rules);
        writer.rewrite(check.conversion(stored -> {
            owned.forEach((column, sequence) -> sequences.startAfter(sequence, stored.range(column)));
            return sequences::next;
        }));
        check.requireFit(true);
    }

    private boolean isDefinedByClient(ProjectCatalog project, Definition table) {
        DefinedFile recorded =
                factory.catalog().image().files().get(project.fileOf(table).path());
        return recorded != null
                && !recorded.isAdopted()
                && table.file().text().equals(recorded.text())
                && ClientDdl.isAlone(table.create());
    }

    /** Names the rows that are staged for a definition. */
    public static String versionOf(TableDescriptor table) {
        String form = table.storedColumns().stream()
                        .map(column -> column.name() + " " + column.type())
                        .toList() + " " + table.primaryKey();
        return UUID.nameUUIDFromBytes(form.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }

    /** The rules that a table would have in a project that is not in use yet. */
    public TableRules rulesOf(ProjectSchema project, Definition table) {
        return TableCompiler.rules(
                project, table.create(), Serving.descriptor(factory.plans().editable(project.catalog(), table)));
    }

    /** Fails unless a table has the definition of its file. */
    public void requireInEffect(String name) {
        update();
        RuntimeException problem = problems.get(name);
        if (problem != null) {
            throw problem;
        }
    }

    /** Fails with the problem of a table that a pipeline reads, or that a file without a pipeline of its own defines. */
    synchronized void requireUsable(String pipelineName) {
        update();
        ProjectCatalog current = catalog;
        Pipeline pipeline =
                current == null ? null : current.pipeline(pipelineName).orElse(null);
        if (current == null || pipeline == null || problems.isEmpty()) {
            return;
        }
        for (Definition table : wanted) {
            RuntimeException problem = problems.get(nameOf(table));
            if (problem != null && reports(current, pipeline, table)) {
                throw problem;
            }
        }
    }

    private static boolean reports(ProjectCatalog catalog, Pipeline pipeline, Definition table) {
        return pipeline.statements().isEmpty()
                ? pipeline.file().source().equals(table.file())
                : catalog.editableReadBy(pipeline).contains(table.create());
    }

    /** The tables with an enforced foreign key to one. Does not block. */
    public List<String> referencing(String table) {
        ProjectReferences known = references;
        return known == null ? List.of() : known.referencing(table);
    }

    /** The writer of a table. While its new definition has a problem, it writes with the old one. */
    public TableWriter writer(String name) {
        TableWriter writer = find(writers, name);
        if (writer != null && writer.table() != null) {
            return writer;
        }
        RuntimeException problem = find(problems, name);
        if (problem != null) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE,
                    "table \"" + name + "\" cannot be written: " + problem.getMessage(),
                    problem instanceof MillraceException known ? known.hint() : null);
        }
        throw notEditable(factory.plans().catalog(), name);
    }

    private static <T> @Nullable T find(Map<String, T> byName, String name) {
        return byName.get(
                byName.containsKey(name)
                        ? name
                        : byName.keySet().stream()
                                .filter(name::equalsIgnoreCase)
                                .findFirst()
                                .orElse(name));
    }

    /** Why a table cannot be written. */
    public SqlFailure notEditable(ProjectCatalog current, String name) {
        Definition table = current.definitions().relations().stream()
                .filter(each -> nameOf(each).equalsIgnoreCase(name))
                .max(Comparator.comparing(Definition::isInUse).thenComparing(Definition::isWritten))
                .orElse(null);
        if (table == null) {
            return SqlTables.unknown(name, served.names(), -1);
        }
        String path = current.fileOf(table).path();
        String reason;
        if (table.isWritten()) {
            reason = "it is maintained by " + path + ", and read-only";
        } else if (table.isEditable()) {
            reason = "its definition in " + path + " is not in effect; a LIKE template, or a table in a subfolder that"
                    + " does not run, is editable only once a pipeline reads it";
        } else if (EditableSyntax.isPlainTable(table.create())) {
            reason = "it has no PRIMARY KEY in " + path;
        } else {
            reason = path + " defines it as a view or with options";
        }
        return new SqlFailure(
                SqlState.READ_ONLY,
                "cannot write table \"" + name + "\": " + reason,
                "Only a table with a PRIMARY KEY and without a connector is editable.");
    }

    private static String nameOf(Definition table) {
        return table.place().name().text();
    }

    @Override
    public void close() {
        isActive = false;
        writers.values().forEach(TableWriter::close);
        log.close();
        checked.save();
        sequences.close();
    }
}
