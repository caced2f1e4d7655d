package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class PortableDefinitionsTest {
    private static PortableDefinitions of(String sql) {
        Map<String, String> variables = Map.of(SqlDialect.KEY, "postgres", "SALT", "hush");
        return new ProjectCatalog(
                        List.of(ProjectFile.read("a.sql", () -> new SqlFile("a.sql", sql), variables)),
                        variables,
                        ProjectCatalog.Options.DEFAULT)
                .forReads()
                .portable();
    }

    @Test
    void optionsVariablesAndCodeStayWithTheLeader() {
        PortableDefinitions published = of("""
        CREATE TABLE t (id int PRIMARY KEY, name text);
        CREATE TABLE far (id int) WITH (connector = 'jdbc', password = 'hush');
        CREATE TYPE kind AS ENUM ('a');
        ALTER TYPE kind ADD VALUE '${SALT}';
        CREATE FUNCTION salted(x text) RETURNS text LANGUAGE sql AS $$ SELECT x || '${SALT}' $$;
        CREATE FUNCTION snake(x text) RETURNS text LANGUAGE python AS $$ return 'hush' $$;
        CREATE VIEW plain AS SELECT id /* hush */ FROM t;
        CREATE VIEW direct AS SELECT id FROM t WHERE name = '${SALT}';
        CREATE VIEW indirect AS SELECT salted(name) FROM t;
        CREATE VIEW remote AS SELECT id FROM far;
        """);
        assertThat(published.toString()).doesNotContain("hush");
        assertThat(published.views()).containsOnlyKeys("plain");
        assertThat(published.otherFunctions()).containsOnly("salted", "snake");
        assertThat(published.parse().view("plain")).isPresent();
    }

    @Test
    void onlyTypesViewsAndSqlFunctionsAreAccepted() {
        ReadDefinitions parsed = new PortableDefinitions(
                        Map.of("t", List.of("CREATE TABLE t (id int)")),
                        Map.of(
                                "reference",
                                "CREATE VIEW reference AS SELECT '${env:EXAMPLE}'",
                                "broken",
                                "CREATE VIEW broken AS SELECT ("),
                        Map.of(
                                "snake",
                                "CREATE FUNCTION snake() RETURNS int LANGUAGE python AS $$ return 1 $$",
                                "jar",
                                "CREATE FUNCTION jar AS 'a.B' USING JAR 'b.jar'"),
                        Set.of(),
                        Map.of())
                .parse();
        assertThat(parsed.types().byName()).isEmpty();
        assertThat(List.of("reference", "broken"))
                .allMatch(name -> parsed.view(name).isEmpty());
        assertThat(List.of("snake", "jar")).noneMatch(parsed::isExpandableFunction);
    }

    @Test
    void aNameThatProjectsDefineDifferentlyIsLeftOut() {
        String common = "CREATE TYPE same AS ENUM ('a');";
        assertThat(PortableDefinitions.union(List.of(
                                of(common + "CREATE TYPE e AS ENUM ('a', 'b');"),
                                of(common + "CREATE TYPE e AS ENUM ('b', 'a');")))
                        .types())
                .containsOnlyKeys("same");
    }

    @Test
    void theEngineGetsOnlyPlainSql() {
        Predicate<String> isAccepted =
                sql -> new PortableDefinitions(Map.of(), Map.of(), Map.of(), Set.of(), Map.of("v", List.of(sql)))
                        .engineScript("v")
                        .isPresent();
        assertThat(isAccepted)
                .accepts("CREATE VIEW v AS SELECT * FROM t")
                .rejects(
                        "CREATE VIEW v AS SELECT * FROM 'a.csv'",
                        "CREATE VIEW v AS SELECT '${env:EXAMPLE}'",
                        "CREATE VIEW v AS SELECT * FROM t /*+ OPTIONS('topic' = 'other') */",
                        "CREATE VIEW v AS SELECT 1; ADD JAR 'b.jar'",
                        "CREATE FUNCTION f AS 'a.B'");
    }
}
