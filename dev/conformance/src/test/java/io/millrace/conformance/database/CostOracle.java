package io.millrace.conformance.database;

import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Runs views at two sizes, with uniform and with skewed keys. At ten times the size, the steps for each row that goes in or comes out may at most double,
 * unless {@code millrace check} names the operator. It needs the agent {@link StepCounter}, and prints a line for each view and each finding.
 */
final class CostOracle {
    static final String FINDING = "FINDING ";
    static final String MEASURED = "MEASURED ";

    private static final int SMALL = 1_500;
    private static final int LARGE = 10 * SMALL;
    private static final double MAX_GROWTH = 2;
    private static final Pattern VIEW = Pattern.compile("(?s)CREATE VIEW (\\w+) AS\\s+(.*?);( -- (named|spills))?\\n");

    /** Those of the shop and of TPC-H that {@code check} names. */
    private static final Set<String> NAMED = Set.of("customer_ranks", "running_revenue", "product_shares", "q21");

    private static final Map<String, List<String>> FAMILIES_OF_NODES = Map.of(
            "Join", List.of("join"),
            "OverAggregate", List.of("frame", "over"),
            "GroupAggregate", List.of("aggregate"),
            "WindowAggregate", List.of("window", "aggregate"),
            "GlobalWindowAggregate", List.of("window", "aggregate"));

    private final long seed = Long.getLong("oracle.from", 0);
    private final Pattern only = Pattern.compile(System.getProperty("oracle.only", ""));

    /** @param plans by size */
    private record View(String name, Function<Integer, PlannedScript> plans, boolean isNamed, boolean spills) {}

    private CostOracle() {}

    public static void main(String[] arguments) throws Exception {
        CostOracle oracle = new CostOracle();
        oracle.run(CostTables::ordinary, ordinaryViews());
        oracle.run(CostTables::tpch, tpchViews());
    }

    private static List<InputTable> inputs(List<CostTables.Table> tables) {
        return tables.stream().map(CostTables.Table::input).toList();
    }

    private static List<View> ordinaryViews() throws IOException {
        SqlSession session = PostgresView.session(inputs(new CostTables(SMALL, false, 0).ordinary()), "UTC");
        List<View> views = new ArrayList<>();
        Matcher view = VIEW.matcher(Files.readString(Path.of("../../dev/bench/src/main/resources/shop/views.sql"))
                + Files.readString(Path.of("src/test/resources/costs/views.sql")));
        while (view.find()) {
            String query = view.group(2);
            if (!query.contains("{size}")) {
                session.execute(PostgresView.statement("CREATE VIEW " + view.group(1) + " AS " + query));
            }
            Map<String, PlannedScript> plans = new HashMap<>();
            views.add(new View(
                    view.group(1),
                    size -> plans.computeIfAbsent(
                            query.replace("{size}", size.toString()),
                            sql -> session.planInserts(List.of(
                                    PostgresView.statement("CREATE OR REPLACE MATERIALIZED VIEW asked AS " + sql)))),
                    "named".equals(view.group(4)) || NAMED.contains(view.group(1)),
                    "spills".equals(view.group(4))));
        }
        return views;
    }

    private static List<View> tpchViews() throws IOException {
        SqlSession session = DatabaseJudge.newSession(inputs(new CostTables(SMALL, false, 0).tpch()));
        List<View> views = new ArrayList<>();
        for (int number = 1; number <= Tpch.QUERIES; number++) {
            String query = Dialects.flink(Tpch.query(number));
            Map<String, PlannedScript> plans = new HashMap<>();
            views.add(new View(
                    "q" + number,
                    size -> plans.computeIfAbsent(
                            query,
                            sql -> session.planInserts(List.of(
                                    MaintainedTable.statement("CREATE OR REPLACE MATERIALIZED VIEW asked AS " + sql)))),
                    NAMED.contains("q" + number),
                    false));
        }
        return views;
    }

    private void run(Function<CostTables, List<CostTables.Table>> schema, List<View> views) throws Exception {
        for (boolean isSkewed : new boolean[] {false, true}) {
            List<CostTables.Table> small = schema.apply(new CostTables(SMALL, isSkewed, seed));
            List<CostTables.Table> large = schema.apply(new CostTables(LARGE, isSkewed, seed));
            for (View view : views) {
                for (int spills = 0;
                        spills <= (view.spills && isSkewed ? 1 : 0)
                                && only.matcher(view.name).find();
                        spills++) {
                    CostRun first = new CostRun(view.plans.apply(SMALL), small, seed);
                    CostRun second = new CostRun(view.plans.apply(LARGE), large, seed);
                    judge(
                            view,
                            view.name + (isSkewed ? ", skewed" : "") + (spills == 1 ? ", spilled" : ""),
                            second.notedOperators(),
                            first.measure(spills == 1),
                            second.measure(spills == 1));
                }
            }
        }
    }

    private static void judge(View view, String label, List<String> noted, CostRun.Cost small, CostRun.Cost large) {
        double allowed = MAX_GROWTH
                * Math.max(
                        1,
                        (double) (large.changedRows() + large.matchedRows())
                                / (small.changedRows() + small.matchedRows()));
        long smallSteps = LongStream.of(small.steps()).sum();
        long largeSteps = LongStream.of(large.steps()).sum();
        List<String> grown = StepCounter.FAMILIES.stream()
                .filter(family -> large.steps()[StepCounter.FAMILIES.indexOf(family)]
                        > allowed * small.steps()[StepCounter.FAMILIES.indexOf(family)])
                .toList();
        String figures = String.format(
                Locale.ROOT,
                "%s: %,d and %,d steps, %.1f times, of %.1f allowed%s",
                label,
                smallSteps,
                largeSteps,
                (double) largeSteps / smallSteps,
                allowed,
                noted.isEmpty() ? "" : "; check names " + noted);
        System.out.println(MEASURED + figures);

        boolean isExplained = noted.stream()
                .flatMap(node -> FAMILIES_OF_NODES.getOrDefault(node, List.of()).stream())
                .anyMatch(grown::contains);
        if (largeSteps > allowed * smallSteps && !isExplained) {
            System.out.println(FINDING + figures + "; the work grows in " + grown);
        }
        if (noted.isEmpty() == view.isNamed) {
            System.out.println(
                    FINDING + label + (view.isNamed ? ": check names no operator" : ": check names " + noted));
        }
        if (large.writtenRows() > MAX_GROWTH * (large.changedRows() + large.matchedRows())) {
            System.out.println(FINDING + label + ": " + large.writtenRows() + " rows are written for "
                    + large.changedRows() + " that change");
        }
    }
}
