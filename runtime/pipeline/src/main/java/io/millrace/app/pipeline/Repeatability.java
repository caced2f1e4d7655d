package io.millrace.app.pipeline;

import io.millrace.plan.AsyncCalc;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Correlate;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.IncrementalGroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.PythonCall;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.Union;
import io.millrace.plan.Values;
import io.millrace.plan.VectorSearch;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.spec.RecursionFunction;
import io.millrace.planner.result.PlannedScript;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a query gives a table the same rows when it is computed again from the same input.
 *
 * @param externalCall why it must not be computed again; null if it may
 * @param doubt why the rows may then differ although nothing is wrong; null if they depend on the input alone
 * @param mayShareKeys whether several statements write the table, or changing rows of the query can have the same primary key
 */
public record Repeatability(
        @Nullable String externalCall, @Nullable String doubt, boolean mayShareKeys) {
    private static final Set<Class<? extends PlanNode>> EXTERNAL = Set.of(
            LookupJoin.class,
            DeltaJoin.class,
            ModelPredict.class,
            VectorSearch.class,
            AsyncCalc.class,
            AsyncCorrelate.class);

    /** Nodes whose results depend neither on the order of their input nor on time. */
    private static final Set<Class<? extends PlanNode>> RELATIONAL = Set.of(
            TableSourceScan.class,
            Values.class,
            Calc.class,
            Correlate.class,
            Expand.class,
            Exchange.class,
            Union.class,
            DropUpdateBefore.class,
            ChangelogNormalize.class,
            WatermarkAssigner.class,
            MiniBatchAssigner.class,
            GroupAggregate.class,
            LocalGroupAggregate.class,
            GlobalGroupAggregate.class,
            IncrementalGroupAggregate.class,
            Join.class,
            MultiJoin.class,
            RowOrdinals.class,
            Sink.class);

    private static final Pattern UNSTABLE_FUNCTIONS = Pattern.compile("RAND(_INTEGER)?|UUID|NOW|PROCTIME.*|CURRENT_.*"
            + "|LOCALTIME(STAMP)?|UNIX_TIMESTAMP|LISTAGG|FIRST_VALUE|LAST_VALUE|ANY_VALUE|LAG|LEAD|APPROX.*"
            + "|ARRAY_AGG|JSON_(ARRAY|OBJECT)AGG.*|(ARG_?)(MIN|MAX)|(MIN|MAX)_BY");

    public static Repeatability of(PlannedScript script, String table, ClassLoader userClasses) {
        Plan plan = script.plan(userClasses);
        Map<Integer, List<FunctionIdentifier>> functions = script.compiled().functionsByNode();
        List<Sink> sinks = plan.roots().stream()
                .filter(root -> root instanceof Sink sink && writes(sink, table))
                .map(Sink.class::cast)
                .toList();
        List<PlanNode> nodes =
                sinks.stream().flatMap(sink -> plan.upstream(sink).stream()).toList();
        return new Repeatability(
                nodes.stream()
                        .filter(node -> EXTERNAL.contains(node.getClass())
                                && PythonCall.of(node).isEmpty())
                        .map(node -> "its " + name(node) + " gets answers from outside, which are not stored")
                        .findFirst()
                        .orElse(null),
                nodes.stream()
                        .map(node -> doubt(node, functions.getOrDefault(node.id(), List.of())))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null),
                sinks.size() > 1 || sinks.stream().anyMatch(Sink::requireUpsertMaterialize));
    }

    private static boolean writes(Sink sink, String table) {
        ObjectIdentifier identifier = sink.sink().table().identifier();
        return identifier != null && identifier.getObjectName().equals(table);
    }

    private static @Nullable String doubt(PlanNode node, List<FunctionIdentifier> functions) {
        if (!RELATIONAL.contains(node.getClass()) && PythonCall.of(node).isEmpty()) {
            return "the result of its " + name(node) + " can depend on when and in which order events arrive";
        } else if (node.state().stream().anyMatch(state -> state.ttlMillis() > 0)) {
            return "the state of its " + name(node) + " expires";
        } else if (node instanceof TableSourceScan
                || node instanceof WatermarkAssigner
                || node instanceof RowOrdinals
                || node instanceof Sink) {
            return null;
        }
        return functions.stream()
                .filter(Repeatability::isUnstable)
                .map(function -> "function " + function.displayName() + " need not give the same result twice")
                .findFirst()
                .orElse(null);
    }

    /** The planner's own functions are deterministic. */
    private static boolean isUnstable(FunctionIdentifier function) {
        String name = function.displayName();
        return function instanceof FunctionIdentifier.BuiltIn
                ? UNSTABLE_FUNCTIONS.matcher(name).matches()
                : !name.startsWith("io.millrace.planner.")
                        && !name.startsWith("org.apache.flink.")
                        && Kernel.parse(name).isEmpty()
                        && RecursionFunction.of(function).isEmpty();
    }

    private static String name(PlanNode node) {
        return node.getClass().getSimpleName();
    }
}
