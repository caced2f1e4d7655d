package io.millrace.planner;

import static io.millrace.planner.Calcite.call;

import io.millrace.rewrite.Rewrites;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.PlannerConfig;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which Flink plans streams, and two more, before and after the one that computes subqueries by joins. There the planner
 * takes a table that is read twice for one, so that a join is by another column where it is read for the second time; and it gives up
 * where a temporal join stands beside a subquery, since the time of that join refers to a row as well. Further steps are those of {@link OverWindows},
 * {@link Rewrites}, {@link SimilarNodes} and {@link TimeAttributes}.
 */
final class PlannerProgram {
    private static final String PROGRAMS = "org.apache.flink.table.planner.plan.optimize.program.";
    private static final String SUBQUERIES_AS_JOINS = "decorrelate";
    private static final String AFTER_IT = "default_rewrite";

    private final ClassLoader loader;
    private final TreeCopy trees;

    private PlannerProgram(ClassLoader loader) throws ClassNotFoundException {
        this.loader = loader;
        this.trees = new TreeCopy(loader);
    }

    /** @param without matches the names of rules that are not to be applied; null for none */
    static PlannerConfig of(TableEnvironment environment, @Nullable Pattern without) {
        try {
            return new PlannerProgram(((TableEnvironmentImpl) environment)
                            .getPlanner()
                            .getClass()
                            .getClassLoader())
                    .build(environment.getConfig(), Rewrites.of(environment), without);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Flink's planner is not that of Flink 2.3", e);
        }
    }

    private PlannerConfig build(TableConfig config, Rewrites rewrites, @Nullable Pattern without)
            throws ReflectiveOperationException {
        Class<?> chain = loader.loadClass(PROGRAMS + "FlinkChainedProgram");
        Class<?> step = loader.loadClass(PROGRAMS + "FlinkOptimizeProgram");
        Object program = loader.loadClass(PROGRAMS + "FlinkStreamProgram")
                .getMethod("buildProgram", ReadableConfig.class)
                .invoke(null, config);
        SumsBeforeJoins sums = new SumsBeforeJoins(loader);
        for (Object name : (List<?>) chain.getMethod("getProgramNames").invoke(program)) {
            Object rules =
                    chain.getMethod("getFlinkRuleSetProgram", String.class).invoke(program, name);
            if (call(rules, "isDefined").equals(true)) {
                adjust(call(rules, "get"), without, sums);
            }
        }
        if (without != null && without.matcher(PlannerRules.ANY_RANK_AS_TOP_N).find()) {
            remove(PlannerRules.ANY_RANK_AS_TOP_N, group(program, "logical_rewrite"), sums);
        }
        if (without != null && without.matcher(PlannerRules.FILTERS_IN_SOURCES).find()) {
            for (Object name : (List<?>) call(program, "getProgramNames")) {
                remove(PlannerRules.FILTERS_IN_SOURCES, group(program, (String) name), sums);
            }
        }
        if (without != null && without.matcher(PlannerRules.COMMON_FILTER).find()) {
            for (Iterator<?> each = members(group(program, "physical_rewrite")).iterator(); each.hasNext(); ) {
                if (call(each.next(), "_1").getClass().getSimpleName().equals(PlannerRules.COMMON_FILTER)) {
                    each.remove();
                }
            }
        }
        rewrites.addSteps(program, config);
        Method addBefore = chain.getMethod("addBefore", String.class, String.class, step);
        addBefore.invoke(program, SUBQUERIES_AS_JOINS, "marked", step(step, (tree, context) -> trees.marked(tree)));
        addBefore.invoke(
                program, Rewrites.AFTER_DECORRELATION, "unmarked", step(step, (tree, context) -> trees.unmarked(tree)));
        SimilarNodes similar = new SimilarNodes(loader);
        addBefore.invoke(program, AFTER_IT, "separated", step(step, (tree, context) -> similar.separated(tree)));
        Calcite calcite = new Calcite(loader);
        addBefore.invoke(
                program,
                AFTER_IT,
                "cast_defaults",
                step(step, (tree, context) -> NeighborDefaults.cast(calcite, tree)));
        TimeAttributes times = new TimeAttributes(
                loader,
                without != null
                        && without.matcher(PlannerRules.CHANGING_INTERVALS).find());
        addBefore.invoke(
                program, "time_indicator", "prepared_times", step(step, (tree, context) -> times.prepared(tree)));
        addBefore.invoke(program, "physical", "restored_times", step(step, (tree, context) -> times.restored(tree)));

        OverWindows windows = new OverWindows(loader);
        addBefore.invoke(program, "physical", "split", step(step, (tree, context) -> windows.split(tree)));
        addBefore.invoke(program, "physical_rewrite", "disguised", step(step, windows::disguise));
        chain.getMethod("addLast", String.class, step)
                .invoke(program, "revealed", step(step, (tree, context) -> windows.reveal(tree)));
        Object builder = loader.loadClass("org.apache.flink.table.planner.calcite.CalciteConfigBuilder")
                .getConstructor()
                .newInstance();
        builder.getClass().getMethod("replaceStreamProgram", chain).invoke(builder, program);
        return (PlannerConfig) call(builder, "build");
    }

    private static Object group(Object program, String name) throws ReflectiveOperationException {
        return call(call(program, "get", name), "get");
    }

    /** The steps of a group, each in a pair with its description. */
    private static List<?> members(Object group) throws ReflectiveOperationException {
        return (List<?>) Calcite.privateField(group, "programs");
    }

    /** Removes a rule from a step, or from all steps of a group. */
    private void remove(String rule, Object step, SumsBeforeJoins sums) throws ReflectiveOperationException {
        if (loader.loadClass(PROGRAMS + "FlinkRuleSetProgram").isInstance(step)) {
            adjust(step, Pattern.compile(rule), sums);
        } else if (loader.loadClass(PROGRAMS + "FlinkGroupProgram").isInstance(step)) {
            for (Object member : members(step)) {
                remove(rule, call(member, "_1"), sums);
            }
        }
    }

    private interface Change {
        Object of(Object tree, Object context) throws ReflectiveOperationException;
    }

    private Object step(Class<?> type, Change change) {
        return Proxy.newProxyInstance(
                loader,
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals("optimize")
                        ? change.of(arguments[0], arguments[1])
                        : method.invoke(this, arguments));
    }

    private void adjust(Object rules, @Nullable Pattern without, SumsBeforeJoins sums)
            throws ReflectiveOperationException {
        List<Object> wanted = new ArrayList<>();
        for (Object rule : (List<?>) call(rules, "rules")) {
            if (without == null || !without.matcher(rule.toString()).find()) {
                wanted.add(sums.inPlaceOf(rule));
            }
        }
        Object set = loader.loadClass("org.apache.calcite.tools.RuleSets")
                .getMethod("ofList", Iterable.class)
                .invoke(null, wanted);
        rules.getClass()
                .getMethod("replaceAll", loader.loadClass("org.apache.calcite.tools.RuleSet"))
                .invoke(rules, set);
    }
}
