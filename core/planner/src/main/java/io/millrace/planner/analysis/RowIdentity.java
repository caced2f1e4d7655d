package io.millrace.planner.analysis;

import io.millrace.plan.Calc;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.changelog.UniqueKeys;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.types.RowKind;

/**
 * How the rows of a maintained table are told apart.
 *
 * @param key the positions of the query's columns that are in the key
 * @param hasTemporalFilters whether rows enter or leave the result as time passes
 */
public record RowIdentity(Kind kind, List<Integer> key, boolean hasTemporalFilters) {

    public enum Kind {
        /** The query only inserts, and the table has no key. */
        APPEND_ONLY,
        /** Changes arrive in order by the key, so the plan is Flink's own. */
        UPSERT_KEY,
        /** The key is unique, but its changes may overtake each other, so the sink restores their order. */
        UNIQUE_KEY,
        /** The result has at most one row, and the key is a hidden constant. */
        SINGLE_ROW,
        /** The key is all columns, and a hidden ordinal among equal rows. */
        ORDINALS
    }

    /**
     * @param plan the plan of the query into a sink that takes all changes
     * @param declaredKey empty if the statement declares none
     */
    public static RowIdentity of(Plan plan, List<Integer> declaredKey, SqlStatement statement, PlanAnalysis analysis) {
        Sink sink = (Sink) plan.roots().get(0);
        boolean isTemporal =
                plan.nodes().stream().anyMatch(node -> node instanceof TemporalFilter || node instanceof ClockColumns);
        UniqueKeys keys = new UniqueKeys(plan);
        List<Integer> claimed = Objects.requireNonNullElse(sink.inputUpsertKey(), List.of());
        boolean hasUpsertKey = !claimed.isEmpty() && keys.admits(sink, claimed);

        Optional<SoundPlan> sound = analysis.sound(plan);
        boolean isInsertOnly = !isTemporal
                && sink.inputChangelogMode().containsOnly(RowKind.INSERT)
                && sound.map(run -> run.input(run.plan().node(sink.id()), 0).isInsertOnly())
                        .orElse(true);

        RowIdentity identity;
        if (!declaredKey.isEmpty()) {
            boolean isFlinks = (hasUpsertKey && declaredKey.containsAll(claimed))
                    || (isInsertOnly && !statement.isMaterialized())
                    || !keys.isUnique(sink, declaredKey);
            identity = new RowIdentity(isFlinks ? Kind.UPSERT_KEY : Kind.UNIQUE_KEY, declaredKey, isTemporal);
        } else if (isInsertOnly && (statement.isMaterialized() || !hasUpsertKey)) {
            // CREATE TABLE AS has always had Flink's key here, and its topic has that format.
            identity = new RowIdentity(Kind.APPEND_ONLY, List.of(), false);
        } else if (hasUpsertKey) {
            identity = new RowIdentity(Kind.UPSERT_KEY, claimed, isTemporal);
        } else {
            identity = derived(keys.shortest(sink), sink.outputType().getFieldCount(), isTemporal);
        }
        if (identity.kind == Kind.UNIQUE_KEY || identity.kind == Kind.ORDINALS) {
            sound.ifPresent(run -> requireExactRetractions(run, statement));
        }
        sound.ifPresent(run -> VolatileValues.refuseInAggregatesAndKeys(run, identity.key, statement));
        return identity;
    }

    private static RowIdentity derived(Optional<List<Integer>> key, int columns, boolean isTemporal) {
        return key.map(unique ->
                        new RowIdentity(unique.isEmpty() ? Kind.SINGLE_ROW : Kind.UNIQUE_KEY, unique, isTemporal))
                .orElseGet(() -> new RowIdentity(
                        Kind.ORDINALS, IntStream.range(0, columns).boxed().toList(), isTemporal));
    }

    /** Without an upsert key a retraction finds its row by all values, so it has to be computed to the same values again. */
    private static void requireExactRetractions(SoundPlan sound, SqlStatement statement) {
        Token name = statement.nameToken();
        for (PlanNode node : sound.plan().nodes()) {
            if (node.inputs().isEmpty() || sound.input(node, 0).isInsertOnly()) {
                continue;
            }
            Optional<String> function = node instanceof Calc calc
                    ? calc.projection().stream()
                            .flatMap(value -> VolatileValues.functionIn(value).stream())
                            .findFirst()
                    : Optional.empty();
            if (function.isPresent()) {
                throw SqlError.in(
                        statement,
                        statement.identifier(function.get()).orElse(name),
                        function.get() + " has another value each time a row changes, so table '" + name.value()
                                + "' could not remove the row's old version",
                        "Compute it in the query that reads the table.");
            }
        }
    }

    /** Whether Flink plans the insert only if it is told what to do when two rows have one key. */
    public boolean needsConflictClause() {
        return kind != Kind.APPEND_ONLY && kind != Kind.UPSERT_KEY;
    }

    /** Tells the table's sink node in the compiled plan what Flink's planner does not know. */
    public PlanDocument adjust(PlanDocument plan, Sink sink) {
        PlanDocument marked = hasTemporalFilters ? plan.withMarker(sink, SinkMarker.TEMPORAL_FILTERS) : plan;
        if (!needsConflictClause()) {
            return marked;
        }
        marked = marked.withMarker(sink, SinkMarker.NEEDS_RETRACTIONS);
        boolean hasAllRetractions = sink.inputChangelogMode().contains(RowKind.UPDATE_BEFORE)
                || !sink.inputChangelogMode().contains(RowKind.UPDATE_AFTER);
        return kind == Kind.ORDINALS || hasAllRetractions
                ? marked.withMaterializer(sink, kind != Kind.ORDINALS)
                : marked;
    }
}
