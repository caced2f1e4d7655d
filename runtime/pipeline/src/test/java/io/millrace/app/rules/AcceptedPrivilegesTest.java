package io.millrace.app.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.TopicPrivileges;
import io.millrace.base.Json;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.Privileges;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AcceptedPrivilegesTest {
    private static final String CLOSED = "ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM PUBLIC;";
    private static final String OPEN = "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC;";
    private static final String TABLE = "CREATE TABLE t (id int);";
    private static final String SOURCE = "CREATE TABLE %s (id int) WITH ('connector' = 'kafka', 'topic' = 'pay');";

    @TempDir
    private Path folder;

    private SqlDialect dialect = SqlDialect.POSTGRES;
    private AcceptedPrivileges accepted = AcceptedPrivileges.NONE;
    private ProjectPrivileges files;

    /** Saves the files {@code 0.sql}, {@code 1.sql} and so on. */
    private void save(String... texts) throws IOException {
        for (int i = 0; i < 3; i++) {
            Files.writeString(folder.resolve(i + ".sql"), i < texts.length ? texts[i] : "");
        }
        files = new ProjectPrivileges(ProjectCatalog.read(folder, dialect.asVariables()), files);
        accepted = accepted.declare(files, files.relations()::definitionOf);
        assertThat(accepted.declare(files, name -> "")).isEqualTo(accepted);
    }

    private PrivilegesInForce inForce() {
        return new PrivilegesInForce(accepted, files);
    }

    private static String among(Predicate<String> mayRead) {
        return String.join(" ", Stream.of("ann", "bob").filter(mayRead).toList());
    }

    private String readers(String relation) {
        return among(user ->
                inForce().privileges().of(relation).of(user, Privilege.SELECT).isHeld());
    }

    private String readersOfTopic(String topic) {
        Privileges project = inForce().privileges();
        return among(user ->
                TopicPrivileges.of(project, user, AclOperation.READ, topic).isHeld());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                                  | ''                                        | ''
        REVOKE SELECT ON t FROM ann                         | GRANT SELECT ON t TO PUBLIC               | ann bob
        ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC | ''                                  | ann bob
        REVOKE ALL ON t FROM PUBLIC; GRANT ALL ON t TO ann  | ''                                        | ann
        GRANT SELECT ON t TO PUBLIC                         | REVOKE SELECT ON public.t FROM PUBLIC     | ''
        REVOKE SELECT ON t FROM PUBLIC; GRANT SELECT ON t TO PUBLIC | ''                                | ann bob
        GRANT SELECT ON t TO ann                            | REVOKE ALL ON ALL TABLES IN SCHEMA public FROM ann, PUBLIC | ann
        GRANT SELECT ON t TO ann; REVOKE ALL ON ALL TABLES IN SCHEMA public FROM ann, PUBLIC | ''       | ''
        REVOKE USAGE ON SCHEMA public FROM PUBLIC           | GRANT USAGE ON SCHEMA public TO bob; GRANT SELECT ON t TO PUBLIC | bob
        ALTER DEFAULT PRIVILEGES REVOKE ALL ON TABLES FROM PUBLIC; GRANT SELECT ON t TO a | CREATE ROLE a; CREATE ROLE b IN ROLE a ROLE bob | bob
        GRANT SELECT (id) ON t TO PUBLIC                    | GRANT USAGE ON SEQUENCE s TO ann          | ''
        """)
    void theMostSpecificStatementDecides(String first, String second, String expected) throws IOException {
        save(TABLE, first, second);

        assertThat(readers("t")).isEqualTo(expected);
        assertThat(inForce().problems()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(SqlDialect.class)
    void aRevocationEndsOnlyByAGrant(SqlDialect chosen) throws IOException {
        dialect = chosen;
        save(TABLE + OPEN, "REVOKE SELECT ON t FROM PUBLIC; GRANT SELECT ON t TO ann;");
        assertThat(readers("t")).isEqualTo("ann");

        save(TABLE + OPEN);
        assertThat(readers("t")).isEmpty();
        assertThat(inForce().notices(user -> true)).singleElement().asString().contains("stays in force");

        save(TABLE + OPEN, "GRANT SELECT ON t TO PUBLIC");
        save(TABLE + OPEN);
        assertThat(readers("t")).isEqualTo("ann bob");
    }

    @Test
    void aRevocationThatTakesNothingAwayCanBeDeletedSilently() throws IOException {
        save(TABLE, CLOSED);
        save(TABLE);

        assertThat(inForce().notices(user -> true)).isEmpty();
    }

    @Test
    void aTopicNeedsItsOwnPrivileges() throws IOException {
        save(
                TABLE + SOURCE.formatted("pay"),
                "GRANT SELECT ON t, pay TO ann, bob; GRANT HISTORY, INSERT ON t, pay TO bob");

        assertThat(Stream.of("pay", "millrace.served.t", "millrace.dead-letters")
                        .map(this::readersOfTopic))
                .containsOnly("bob");
        assertThat(Stream.of("other", "millrace.served.unknown").map(this::readersOfTopic))
                .containsOnly("");
        for (AclOperation operation : List.of(AclOperation.WRITE, AclOperation.CREATE)) {
            assertThat(Stream.of("pay", "other")
                            .map(topic ->
                                    among(user -> TopicPrivileges.of(inForce().privileges(), user, operation, topic)
                                            .isHeld())))
                    .containsExactly("bob", "");
        }
    }

    @Test
    void statementsCountInAnyFolder() throws IOException {
        Path rules = Files.createDirectory(folder.resolve("rules"));
        Files.writeString(rules.resolve("t.sql"), "GRANT SELECT ON t TO ann; REVOKE SELECT ON tt FROM bob;");
        Path migrations = Files.createDirectory(folder.resolve("migrations"));
        Files.writeString(migrations.resolve("1.sql"), "CREATE TABLE users (id int);");
        Files.writeString(
                migrations.resolve("2.sql"), "REVOKE ALL ON auth.keys FROM PUBLIC; GRANT SELECT ON t TO bob;");
        save(TABLE);

        assertThat(readers("t")).isEqualTo("ann bob");
        assertThat(inForce().problems()).singleElement().asString().contains("Relation 'tt' does not exist");
    }

    @Test
    void aGrantWaitsForItsVersionAndARollbackTakesItBack() throws IOException {
        String view = "CREATE MATERIALIZED VIEW m AS SELECT * FROM t%s; CREATE VIEW v AS SELECT * FROM m;";
        save(TABLE, view.formatted(""), "GRANT SELECT ON m, v TO ann");

        save(TABLE, view.formatted(" WHERE id > 0"), "GRANT SELECT ON m, v TO bob");
        assertThat(List.of(readers("m"), readers("v"))).containsOnly("");
        assertThat(inForce().heldBack()).containsExactly("m", "v");

        accepted = accepted.accept(Set.of("m", "v"), files);
        assertThat(List.of(readers("m"), readers("v"))).containsOnly("bob");
        accepted = accepted.rolledBack("m").declare(files, name -> "");
        assertThat(readers("m")).isEmpty();
    }

    @Test
    void aRenamedSourceKeepsItsPrivilegesAndItsTopics() throws IOException {
        String rights = OPEN + "REVOKE SELECT ON pay FROM PUBLIC; GRANT SELECT ON pay TO ann";
        save(TABLE + SOURCE.formatted("pay"), rights);
        save(TABLE + SOURCE.formatted("wages"), rights);

        assertThat(Stream.of("pay", "millrace.feed.pay", "millrace.feed.wages.0123abcd", "millrace.dead-letters")
                        .map(this::readersOfTopic))
                .containsOnly("ann");
        assertThat(List.of(readers("wages"), readersOfTopic("other"))).containsExactly("ann", "ann bob");
        assertThat(inForce().problems()).isEmpty();

        save(TABLE);
        assertThat(List.of(readersOfTopic("pay"), readersOfTopic("millrace.feed.pay")))
                .containsOnly("");
    }

    @Test
    void aMisspelledRevocationClosesNewRelations() throws IOException {
        save(TABLE + OPEN);
        save(TABLE + OPEN + SOURCE.formatted("pay"), "REVOKE SELECT ON pya FROM PUBLIC");

        assertThat(List.of(readers("pay"), readers("t"))).containsExactly("", "ann bob");
        assertThat(inForce().problems()).singleElement().asString().contains("Relation 'pya' does not exist");
        save(TABLE + OPEN + SOURCE.formatted("pay"));
        assertThat(readers("pay")).isEqualTo("ann bob");
    }

    @Test
    void theStoredFormatIsStable() throws IOException {
        String stored = """
            {"format": 3, "known": [], "tables": {}, "privileges": {
              "known": ["t"], "renames": {"old": "t"}, "topics": {"pay": "t"},
              "revocations": [{"target": {"scope": "DEFAULT_TABLES", "name": ""}, "revoked": {"public": "r"}}],
              "relations": {"t": {"definition": "d", "text": "", "earlier": {"*": "rU"},
                "inForce": {"granted": {"staff": "r"}, "effective": {"*": "U", "ann": "r", "staff": "r"}, "revoked": ["bob"]}}}}}""";
        Path file = Files.writeString(folder.resolve("policies.json"), stored);

        Protection.read(file).orElseThrow().write(file);

        assertThat(Json.mapper().readTree(file.toFile()).get("privileges"))
                .isEqualTo(Json.mapper().readTree(stored).get("privileges"));
    }
}
