package io.millrace.server.change;

import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.backbone.BrokerException;
import io.millrace.connect.kafka.CopiedTopic;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.graph.SourceRenaming;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a version differs from the last one only in the names of served tables and their columns, so that it can continue with
 * the same state once their rows have been {@linkplain TableCopy copied}. It changes nothing. Thread-safe.
 */
public final class Renames {
    private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(50);

    private final VersionChange.Context context;
    private final ProjectPlans plans;
    private final StoredVersions stored;
    private final TableCopy copies;

    public Renames(VersionChange.Context context, ProjectPlans plans, StoredVersions stored) {
        this.context = context;
        this.plans = plans;
        this.stored = stored;
        this.copies = new TableCopy(context.project().bootstrapServers());
    }

    /**
     * Null if nothing was renamed, or something else has changed too.
     *
     * @param isLastResort whether the version would wait otherwise. Consumers of a keyed table's topic are better served by a rebuild, which
     *     sends them the rows under their new names
     * @param wasReplaced whether the pipeline has found one of its tables in a new topic
     */
    VersionChanges.@Nullable Continue continuation(
            String pipeline, VersionChange change, boolean isLastResort, boolean wasReplaced) {
        StateMapping plain = change.mapping();
        if (plain == null) {
            return null;
        }
        try {
            List<RenamedTable> sources = sources(
                    context, pipeline, change.old(), candidates(pipeline, change.old(), change.wanted(), wasReplaced));
            StateMapping mapping = sources.isEmpty()
                    ? plain
                    : context.runtime()
                            .map(
                                    change.old(),
                                    change.wanted(),
                                    sources.stream().map(RenamedTable::asSource).toList());
            if (mapping == null) {
                return null;
            }
            List<RenamedTable> rewritten = pairs(
                            change.old().sinks(), change.wanted().sinks())
                    .stream()
                    .filter(table -> table.keepsTopic()
                            && !table.columns().isEmpty()
                            && !change.isLog(table.to().name())
                            && mapping.hasSameRows(table.to().name())
                            && (isLastResort || !sources.isEmpty() || needsCopy(table))
                            && table.canBeCopied(context.history()))
                    .toList();
            StateMapping renamed = mapping.withRewritten(
                    rewritten.stream().map(table -> table.to().name()).collect(Collectors.toSet()));
            boolean continues = !(sources.isEmpty() && rewritten.isEmpty())
                    && renamed.isExact(change::isLog)
                    && !renamed.dropsState();
            return continues ? new VersionChanges.Continue(renamed, sources, rewritten) : null;
        } catch (BrokerException | KafkaException e) {
            throw unchecked(pipeline, e);
        }
    }

    private static MillraceException unchecked(String pipeline, RuntimeException cause) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "the renamed tables of " + pipeline + " cannot be checked: " + cause.getMessage(),
                null,
                cause);
    }

    /** Two versions that compute the same rows, once the old one reads these sources under their new names. */
    public record Match(StateMapping mapping, List<RenamedTable> sources) {}

    /**
     * Null unless some sources of a stored version have a new name, and a script computes the same rows from them, under whichever names.
     *
     * @param ofOld the context in which {@code old} is the current version of its pipeline
     */
    @Nullable
    Match overRenamedSources(String pipeline, PlannedScript wanted, VersionChange.Context ofOld, Version old) {
        try {
            List<RenamedTable> sources = sources(
                    ofOld,
                    old.pipeline(),
                    old.script(),
                    candidates(pipeline, old.script(), wanted, false).stream()
                            .filter(table -> !table.keepsTopic())
                            .toList());
            StateMapping mapping = sources.isEmpty()
                    ? null
                    : context.runtime()
                            .map(
                                    old.script(),
                                    wanted,
                                    sources.stream().map(RenamedTable::asSource).toList());
            return mapping != null
                            && wanted.sinks().stream()
                                    .map(PlannedTable::name)
                                    .allMatch(table -> mapping.isUnchanged(table)
                                            || mapping.hasSameRows(table)
                                            || mapping.formerName(table) != null)
                    ? new Match(mapping, sources)
                    : null;
        } catch (BrokerException | KafkaException e) {
            throw unchecked(pipeline, e);
        }
    }

    /** Whether a rebuild would replace the table's topic as well, or would harm its readers. */
    private boolean needsCopy(RenamedTable table) {
        return table.to().primaryKey().isEmpty()
                || !table.from().primaryKey().equals(table.to().primaryKey())
                || !context.rule().forReaders(List.of(table.to()), false).isEmpty();
    }

    /** The served tables of two versions that may be the same: they have the same topic, or topics that the other version lacks. */
    private static List<RenamedTable> pairs(List<PlannedTable> before, List<PlannedTable> after) {
        List<RenamedTable> pairs = new ArrayList<>();
        for (PlannedTable from : before) {
            for (PlannedTable to : after) {
                RenamedTable pair = new RenamedTable(from, to);
                if (pair.differsOnlyInNames()
                        && (pair.keepsTopic()
                                || !(topics(after).contains(pair.fromTopic())
                                        || topics(before).contains(pair.toTopic())))) {
                    pairs.add(pair);
                }
            }
        }
        return pairs;
    }

    /** Those of the served ones. */
    static Set<String> topics(List<PlannedTable> tables) {
        return tables.stream()
                .filter(PlannedTable::isServed)
                .map(ProjectGraph::topic)
                .collect(Collectors.toSet());
    }

    /** A declaration that someone wrote may list any columns, so their positions say nothing about which is which. */
    private List<RenamedTable> candidates(
            String pipeline, PlannedScript old, PlannedScript wanted, boolean wasReplaced) {
        return pairs(old.sources(), wanted.sources()).stream()
                .filter(table -> table.columns().isEmpty()
                        ? wasReplaced || !table.keepsTopic()
                        : plans.readByName(pipeline).contains(table.to().name()))
                .toList();
    }

    /** The tables that the new version reads in a copy, or will once their writers have started. */
    private List<RenamedTable> sources(
            VersionChange.Context ofOld, String pipeline, PlannedScript old, List<RenamedTable> candidates) {
        List<RenamedTable> found =
                oneToOne(candidates, table -> isAboutToBeCopied(table) || isCopied(ofOld, pipeline, old, table));
        // What its logs have received would be recorded as positions in the old topics.
        return found.isEmpty() || ofOld.transitions().isCatchingUp(pipeline, old) ? List.of() : found;
    }

    /** The pairs that pass a test, with each table in at most one. */
    private static List<RenamedTable> oneToOne(List<RenamedTable> pairs, Predicate<RenamedTable> test) {
        List<RenamedTable> found = new ArrayList<>();
        for (RenamedTable table : pairs) {
            boolean isFree = found.stream()
                    .noneMatch(other ->
                            other.from().equals(table.from()) || other.to().equals(table.to()));
            if (isFree && test.test(table)) {
                found.add(table);
            }
        }
        return found;
    }

    private boolean isCopied(VersionChange.Context ofOld, String pipeline, PlannedScript old, RenamedTable table) {
        if (context.history().describe(table.to(), table.toTopic()) == null) {
            return false;
        }
        CopiedTopic copy = copyFor(ofOld, pipeline, old, table);
        Version writer = currentWriter(table.to());
        return copy.canContinue()
                || (copy.isUnread() && writer != null && computesTheSame(table, writer.script(), new HashMap<>()));
    }

    /** The copy of a table, as the state of one of its readers sees it. */
    static CopiedTopic copyFor(VersionChange.Context context, String pipeline, PlannedScript old, RenamedTable table) {
        return new CopiedTopic(
                context.history().clients(table.to()),
                table.fromTopic(),
                table.toTopic(),
                context.history().coverage(table.from(), pipeline, old));
    }

    private boolean isAboutToBeCopied(RenamedTable table) {
        if (currentWriter(table.to()) != null
                || (table.keepsTopic()
                        ? !needsCopy(table)
                        : context.isWritten().test(table.from().name()))) {
            return false;
        }
        return isRenamed(table, new HashMap<>()) && table.canBeCopied(context.history());
    }

    /**
     * Whether the files compute under the new name what a stored version has computed under the old one. This compares the two graphs of
     * tables down to their common inputs, since any of the tables in between may have been renamed too.
     *
     * @param known the answers so far, by the two topics
     */
    private boolean isRenamed(RenamedTable table, Map<List<String>, Boolean> known) {
        List<String> key = List.of(table.fromTopic(), table.toTopic());
        Boolean answer = known.putIfAbsent(key, false); // INSERT statements can form a cycle
        if (answer == null) {
            PlannedScript writer = plannedWriter(table.to());
            answer = writer != null && computesTheSame(table, writer, known);
            known.put(key, answer);
        }
        return answer;
    }

    private @Nullable PlannedScript plannedWriter(PlannedTable table) {
        Pipeline writer = plans.catalog().pipelines().stream()
                .filter(pipeline -> pipeline.writes().contains(table.name()) && !plans.isRemote(pipeline))
                .findFirst()
                .orElse(null);
        try {
            PlannedScript script = writer == null ? null : plans.plan(writer.name());
            return writer == null || script == null
                    ? null
                    : context.project().states().withStoredPlan(writer.name(), script);
        } catch (MillraceException e) {
            return null; // its own supervisor reports it
        }
    }

    /** The current version of a pipeline that writes a table with all these columns; null if there is none. */
    private @Nullable Version currentWriter(PlannedTable table) {
        return stored.all().stream()
                .filter(version -> version.isCurrent() && sinkFor(version.script(), table) != null)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable PlannedTable sinkFor(PlannedScript writer, PlannedTable table) {
        return writer.sinks().stream()
                .filter(sink -> sink.isServed()
                        && ProjectGraph.topic(sink).equals(ProjectGraph.topic(table))
                        && RenamedTable.names(sink).containsAll(RenamedTable.names(table)))
                .findFirst()
                .orElse(null);
    }

    /** Whether a script gives the new table the rows that a stored version has given the old one. */
    private boolean computesTheSame(RenamedTable table, PlannedScript writer, Map<List<String>, Boolean> known) {
        PlannedTable sink = sinkFor(writer, table.to());
        return sink != null
                && stored.all().stream()
                        .map(Version::script)
                        .filter(old -> sinkFor(old, table.from()) != null)
                        .map(old -> context.runtime().map(old, writer, renamedInputs(old, writer, known)))
                        .filter(Objects::nonNull)
                        .anyMatch(mapping -> table.keepsTopic()
                                ? mapping.hasSameRows(sink.name())
                                : mapping.formerName(sink.name()) != null);
    }

    /** A column that is renamed in one table is renamed in those that select it. */
    private List<SourceRenaming> renamedInputs(
            PlannedScript old, PlannedScript writer, Map<List<String>, Boolean> known) {
        return oneToOne(
                        pairs(old.sources(), writer.sources()),
                        table -> table.keepsTopic()
                                ? !table.columns().isEmpty()
                                : !context.isWritten().test(table.from().name()) && isRenamed(table, known))
                .stream()
                .map(RenamedTable::asSource)
                .toList();
    }

    /**
     * Returns when the renamed tables that a version reads have their rows.
     *
     * @throws MillraceException if that takes long; the decision is retried then
     */
    public void awaitCopies(String pipeline, PlannedScript old, PlannedScript wanted, boolean wasReplaced) {
        long beganNanos = System.nanoTime();
        for (RenamedTable table : candidates(pipeline, old, wanted, wasReplaced)) {
            boolean isExpected = isAboutToBeCopied(table);
            while ((isExpected && currentWriter(table.to()) == null)
                    || (table.keepsTopic() && copies.isStaged(table.toTopic()))) {
                if (System.nanoTime() - beganNanos > WRITER_TIMEOUT.toNanos()) {
                    throw new MillraceException(
                            ErrorCode.IN_USE,
                            "The table " + table.to().name() + " has been renamed, and does not have its rows yet",
                            pipeline
                                    + " continues when the pipeline that writes it has started; see 'millrace status'.",
                            null);
                }
                pause();
            }
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the start was interrupted", null, e);
        }
    }

    /** The served tables that a version writes under a new name. */
    static List<RenamedTable> inNewTopics(
            VersionChange.Context context, PlannedScript old, PlannedScript wanted, StateMapping mapping) {
        return pairs(old.sinks(), wanted.sinks()).stream()
                .filter(table -> !table.keepsTopic()
                        && table.from()
                                .name()
                                .equals(mapping.formerName(table.to().name()))
                        && !context.isWritten().test(table.from().name()))
                .toList();
    }
}
