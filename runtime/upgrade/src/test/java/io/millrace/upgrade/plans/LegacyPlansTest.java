package io.millrace.upgrade.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.Deduplicate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.text.Script;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;

/** What is put right in plans of Flink. */
class LegacyPlansTest {
    private static final String TABLES = """
            CREATE TABLE guests (id INT, room INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'upsert-kafka',
              'topic' = 'guests', 'properties.bootstrap.servers' = 'localhost:1', 'key.format' = 'json', 'value.format' = 'json');
            CREATE TABLE rooms (id INT, storey INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'upsert-kafka',
              'topic' = 'rooms', 'properties.bootstrap.servers' = 'localhost:1', 'key.format' = 'json', 'value.format' = 'json');
            CREATE TABLE stays (room INT, guest INT, price INT, `from` TIMESTAMP(3), WATERMARK FOR `from` AS `from`)
              WITH ('connector' = 'datagen');
            CREATE VIEW prices AS SELECT room, price, `from` FROM (
              SELECT *, ROW_NUMBER() OVER (PARTITION BY room ORDER BY `from` DESC) AS n FROM stays) WHERE n = 1;
            CREATE TABLE printed (a INT, b BIGINT) WITH ('connector' = 'print');
            CREATE TABLE answers (a INT, b BIGINT, PRIMARY KEY (a) NOT ENFORCED) WITH ('connector' = 'upsert-kafka',
              'topic' = 'answers', 'properties.bootstrap.servers' = 'localhost:1', 'key.format' = 'json', 'value.format' = 'json');
            """;

    /** Earlier releases stored the plans of Flink's optimizer. */
    private static Plan stored(String query) {
        TableEnvironment flink = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
        Script.of("inn.sql", TABLES).statements().forEach(statement -> flink.executeSql(statement.text()));
        return PlanReader.read(
                flink.compilePlanSql("INSERT INTO printed " + query).asJsonString());
    }

    private static Plan planned(String query) {
        return plan("INSERT INTO printed " + query);
    }

    private static Plan plan(String statements) {
        return PlanReader.read(Planner.plan(
                        Script.of("inn.sql", TABLES + statements),
                        PlannerOptions.defaults().withCacheDirectory(null))
                .compiled()
                .json());
    }

    private static SoundPlan sound(Plan plan) {
        return SoundPlan.of(plan, LegacyPlansTest::kinds, sink -> true, Map.of());
    }

    private static Set<RowKind> kinds(TableSourceScan scan) {
        return scan.description().contains("stays")
                ? Set.of(RowKind.INSERT)
                : Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE);
    }

    private static <T extends PlanNode> List<T> nodes(Plan plan, Class<T> type) {
        return plan.nodes().stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void whoCountsBestRowsTakesBackThoseThatWereBetterOnce() {
        Plan plan = stored(
                "SELECT room, COUNT(*) FROM (SELECT room, ROW_NUMBER() OVER (PARTITION BY room ORDER BY price) AS n"
                        + " FROM stays) WHERE n = 1 GROUP BY room");
        assertThat(nodes(plan, GroupAggregate.class).get(0).needRetraction()).isFalse();

        Plan sound = sound(plan).plan();

        assertThat(nodes(sound, GroupAggregate.class).get(0).needRetraction()).isTrue();
        assertThat(nodes(sound, Rank.class).get(0).generateUpdateBefore()).isTrue();
    }

    @Test
    void theSmallestKeyIsTakenBackWithItsRow() {
        Plan plan = stored("SELECT MIN(id), COUNT(*) FROM guests");
        assertThat(nodes(plan, GroupAggregate.class).get(0).needRetractions()).contains(false);

        assertThat(nodes(sound(plan).plan(), GroupAggregate.class).get(0).needRetractions())
                .containsOnly(true);
    }

    @Test
    void aSoundPlanStaysAsItIs() {
        Plan plan = stored("SELECT room, COUNT(*) FROM stays GROUP BY room");

        assertThat(sound(plan).plan()).isEqualTo(plan);
    }

    @Test
    void aViewOfTheNewestRowsHandsAllVersionsToATemporalJoin() {
        Plan plan = stored(
                "SELECT s.room, CAST(p.price AS BIGINT) FROM stays s LEFT JOIN prices FOR SYSTEM_TIME AS OF s.`from` AS p"
                        + " ON s.room = p.room");
        assertThat(nodes(plan, Deduplicate.class)).hasSize(1);

        assertThat(nodes(sound(plan).plan(), Deduplicate.class)).isEmpty();
    }

    @Test
    void aTopNOfSharedRanksRanksAllRows() {
        Plan plan =
                stored("SELECT room, n FROM (SELECT room, RANK() OVER (ORDER BY price) AS n FROM stays) WHERE n <= 3");

        Plan sound = sound(plan).plan();

        assertThat(nodes(sound, Rank.class)).isEmpty();
        assertThat(nodes(sound, OverAggregate.class)).hasSize(1);
        assertThat(sound.roots()).hasSize(1);
    }

    @Test
    void theAnswerOfASubqueryForNullMeetsWhoAskedForIt() {
        String query = "SELECT s.room, (SELECT COUNT(*) FROM guests g"
                + " WHERE CAST(g.room AS STRING) > CONCAT_WS('', CAST(s.room AS STRING))) FROM stays s";
        Plan plan = stored(query);
        Plan byHand = stored(
                "SELECT s.room, CAST(1 AS BIGINT) FROM stays s JOIN (SELECT DISTINCT room FROM stays) r ON r.room = s.room");

        assertThat(last(plan).join().filterNulls()).containsExactly(true);
        assertThat(last(sound(plan).plan()).join().filterNulls()).containsExactly(false);
        assertThat(last(planned(query)).join().filterNulls()).containsExactly(false);
        assertThat(last(sound(byHand).plan()).join().filterNulls()).containsExactly(true);
    }

    private static Join last(Plan plan) {
        List<Join> joins = nodes(plan, Join.class);
        return joins.get(joins.size() - 1);
    }
}
