package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.Join;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.text.Script;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;

/** What the engine is told about a plan. */
class SoundPlanTest {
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
        return SoundPlan.of(plan, SoundPlanTest::kinds, sink -> true, Map.of());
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
    void aJoinIsToldWhichInputsHaveNoRowsBeforeUpdates() {
        SoundPlan sound =
                sound(plan("INSERT INTO answers SELECT g.id, r.storey FROM guests g LEFT JOIN rooms r ON g.id = r.id"));

        Join join = nodes(sound.plan(), Join.class).get(0);

        assertThat(sound.input(join, 0).updateBefore()).isFalse();
        assertThat(sound.input(join, 1).updateBefore()).isFalse();
    }

    @Test
    void aConstantThatFailsIsLeftToTheRowsThatAskForIt() {
        assertThat(planned("SELECT COALESCE(room, 1 / 0), CAST(1 AS BIGINT) FROM stays")
                        .nodes())
                .isNotEmpty();
        assertThat(planned("SELECT 90 / room, CAST(1 AS BIGINT) FROM stays WHERE room IS NULL")
                        .nodes())
                .isNotEmpty();
    }

    @Test
    void tablesAreNotPairedWithoutNeed() {
        Plan plan = planned(
                "SELECT g.id, CAST(r.storey AS BIGINT) FROM guests g, rooms r, stays s WHERE s.guest = g.id AND s.room = r.id");

        assertThat(nodes(plan, Join.class))
                .hasSize(2)
                .allSatisfy(join -> assertThat(join.join().leftKeys()).isNotEmpty());
    }
}
