package io.millrace.planner.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProjectNamesTest {
    private static final String SOURCES = """
            CREATE SCHEMA a; CREATE SCHEMA b; CREATE SERVER gen WITH (connector = 'datagen', number-of-rows = '${ROWS:-5}');
            CREATE TYPE a.size AS ENUM ('s', 'm'); CREATE FUNCTION a.twice(x int) RETURNS int RETURN 2 * x;
            CREATE TABLE t (p int) WITH (server = 'gen');
            CREATE TABLE a.t (id int) WITH (server = 'gen', number-of-rows = '7');""";

    private static PlannedScript plan(String sql) {
        ProjectCatalog catalog = new ProjectCatalog(
                List.of(file("sources.sql", SOURCES), file("v.sql", sql)), Map.of(), ProjectCatalog.Options.DEFAULT);
        MillraceException error = catalog.files().get(1).error();
        if (error != null) {
            throw error;
        }
        return new ProjectPlanner(catalog, script -> Planner.plan(script, PlannerOptions.defaults()))
                .plan(catalog.pipelines().get(0));
    }

    private static ProjectFile file(String name, String sql) {
        return ProjectFile.read(name, () -> new SqlFile(name, sql), SqlDialect.POSTGRES.asVariables());
    }

    @Test
    void aSearchPathFindsTablesFunctionsAndTypesOfOtherFiles() {
        PlannedScript planned = plan(
                "SET search_path = b, a, public; CREATE TABLE v WITH ('connector' = 'blackhole') AS SELECT twice(t.id), a.t.id, 's'::size AS size FROM t");
        assertThat(planned.sinks().get(0).name()).isEqualTo("b.v");
        assertThat(planned.sinks().get(0).columns())
                .extracting(PlannedTable.Column::name)
                .startsWith("twice", "id", "size");
        assertThat(planned.sources().get(0).options())
                .containsEntry("connector", "datagen")
                .containsEntry("number-of-rows", "7");
        assertThat(Planner.plan(Script.of("stored", planned.sql()), PlannerOptions.defaults())
                        .sql())
                .isEqualTo(planned.sql());
    }

    private static PlannedScript planWithBroker(String sql) {
        Map<String, String> variables = Map.of(SqlDialect.KEY, "postgres", "BROKER", "here:1");
        return Planner.plan(Script.read(List.of(new SqlFile("a.sql", sql)), variables), PlannerOptions.defaults());
    }

    @Test
    void aKafkaTableGetsOnlyTheOptionsThatItLacks() {
        PlannedScript planned = planWithBroker("""
                CREATE SCHEMA s; CREATE SERVER there WITH (connector = 'kafka', properties.bootstrap.servers = 'there:1');
                CREATE TABLE s.orders (id int) WITH (connector = kafka);
                CREATE TABLE Remote (id int) WITH (server = 'there', value.json.ignore-parse-errors = 'true');
                CREATE TABLE many (id int) WITH (connector = 'kafka', topic-pattern = 'm.*', format = 'csv');
                CREATE TABLE latest (id int PRIMARY KEY) WITH (connector = 'upsert-kafka');
                INSERT INTO latest SELECT id FROM s.orders UNION TABLE remote UNION TABLE many;
                CREATE TABLE keyed WITH (connector = 'kafka', key.fields = 'id') AS SELECT id FROM many WHERE 'topic' = 'topic'""");
        assertThat(planned.tables())
                .extracting(table ->
                        new TreeMap<>(table.options()).toString().replace("properties.bootstrap.servers", "at"))
                .containsExactlyInAnyOrder(
                        "{connector=kafka, format=json, at=here:1, topic=s.orders}",
                        "{connector=kafka, at=there:1, topic=remote, value.format=json, value.json.ignore-parse-errors=true}",
                        "{connector=kafka, format=csv, at=here:1, topic-pattern=m.*}",
                        "{connector=upsert-kafka, key.format=json, at=here:1, topic=latest, value.format=json}",
                        "{connector=kafka, format=json, key.fields=id, key.format=json, at=here:1, topic=keyed}");
        assertThat(planWithBroker(planned.sql()).sql()).isEqualTo(planned.sql());
    }

    @Test
    void tablesThatWereCompleteKeepTheirText() {
        String sql = """
                SET 'table.sql-dialect' = 'flink';
                CREATE TABLE base (id INT) WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = 'x:1');
                CREATE TABLE many WITH ('topic-pattern' = 'm.*', 'value.format' = 'csv', 'properties.group.id' = 'g') LIKE base;
                CREATE TABLE copy WITH ('connector' = 'kafka', 'topic' = 'c', 'format' = 'json') LIKE base;
                CREATE TABLE sink (id INT) WITH ('connector' = 'kafka', 'topic' = 's', 'format' = 'json', 'properties.bootstrap.servers' = 'x:1');
                INSERT INTO sink SELECT * FROM many UNION ALL SELECT * FROM copy""";
        Script script = Script.read(List.of(new SqlFile("a.sql", sql)), Map.of("BROKER", "here:1"));
        assertThat(ProjectNames.alone(script)).isSameAs(script);
    }

    @Test
    void noInternalTopicIsADefault() {
        assertThatThrownBy(() -> planWithBroker("CREATE TABLE _schemas WITH (connector = 'kafka') AS SELECT 1 AS n"))
                .hasMessageContaining("topic");
    }

    @Test
    void flinksDialectHasSchemasBesideItsDatabases() {
        assertThat(
                        plan("SET 'table.sql-dialect' = 'flink'; CREATE DATABASE d; CREATE VIEW d.w AS SELECT a.twice(id) AS id FROM a.t;"
                                        + " CREATE TABLE b.v WITH ('connector' = 'blackhole') AS SELECT id FROM d.w")
                                .sources())
                .extracting(PlannedTable::name)
                .containsExactly("a.t");
    }

    @Test
    void errorsKeepTheirPlaces() {
        assertThatThrownBy(() -> plan("CREATE MATERIALIZED VIEW b.v AS SELECT ${N:-1} FROM a . t WHERE p > 0"))
                .hasMessage("v.sql:1:65: Column 'p' does not exist");
        assertThatThrownBy(() -> plan("SET search_path = b; CREATE MATERIALIZED VIEW v AS TABLE t"))
                .hasMessage("v.sql:1:58: Table 'b.t' does not exist");
        assertThatThrownBy(() -> plan("CREATE VIEW c.v AS SELECT 1"))
                .hasMessage("v.sql:1:13: Schema 'c' does not exist");
        assertThatThrownBy(() -> plan("CREATE TABLE u (n int) WITH (server = 'x')"))
                .hasMessage("v.sql:1:39: Server 'x' does not exist");
    }
}
