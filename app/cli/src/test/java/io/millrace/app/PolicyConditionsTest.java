package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link RandomPoliciesTest} cannot compare with PostgreSQL. */
class PolicyConditionsTest {
    private static final String OWNER = "00000000-0000-0000-0000-00000000000a";

    private final PolicyTables tables = new PolicyTables("""
            CREATE TYPE tier AS ENUM ('free', 'paid');
            CREATE TABLE t (id int PRIMARY KEY, owner uuid, code text, at timestamp, tier tier);
            CREATE TABLE members (id int PRIMARY KEY, member text);
            """, "t", "members");

    private void protect(String condition) {
        tables.protect("t", List.of("CREATE POLICY p ON t USING (" + condition + ")"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id = auth.uid()                                    | "sub":"7"                       | [7]
            id = auth.uid()                                    | "sub":"007"                     | []
            id < auth.jwt() ->> 'n'                            | "n":7.5                         | [7]
            id = auth.uid() OR code = 'x'                      | "sub":"ann"                     | [8]
            (SELECT auth.uid() AS uid) = owner                 | "sub":"OWNER"                   | [7]
            NOT owner = auth.uid()                             | "sub":"ann"                     | []
            auth.jwt() -> 'ids' ? id                           | "ids":[7,"x","08"]              | [7]
            auth.jwt() -> 'ids' ? owner                        | "ids":["x","OWNER"]             | [7]
            auth.jwt() -> 'ids' ? tier                         | "ids":["x","paid"]              | [7]
            tier = auth.jwt() ->> 'tier'                       | "tier":"paid"                   | [7]
            code IN (5, 6)                                     | "sub":""                        | [7]
            auth.jwt() ->> 'admin' = true                      | "admin":true                    | [7, 8]
            code::int = 5                                      | "sub":""                        | [7]
            at = auth.jwt() ->> 'at'                           | "at":"2026-05-01T11:00+02:00"   | [7]
            code = current_setting('app.tenant')               | "app":{"tenant":"x"}            | [8]
            current_setting('app.tenant') IS NULL              | "sub":""                        | []
            "id" = (auth.jwt() -> 'sub' #>> '{}')::"int4"      | "sub":"8"                       | [8]
            "id" > '7.5'::text                                 | "sub":""                        | [8]
            """)
    void aClaimTakesTheTypeOfItsColumnAndAFailureMatchesNothing(String condition, String claim, String ids) {
        tables.put(
                "t",
                "{'id':7,'owner':'%s','code':'5','at':'2026-05-01T09:00:00','tier':'paid'}"
                        .formatted(OWNER)
                        .replace('\'', '"'));
        tables.put("t", "{\"id\":8,\"code\":\"x\"}");
        protect(condition);
        assertThat(new TreeSet<>(tables.ids("t", "{" + claim.replace("OWNER", OWNER) + "}")))
                .hasToString(ids);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id = auth.uid()",
                "id = (SELECT auth.uid()::int)",
                "auth.jwt() -> 'sub' ? id",
                "id IN (SELECT id FROM members WHERE member = auth.uid())",
                "id = (SELECT id FROM members WHERE member = auth.uid() LIMIT 1)",
                "EXISTS (SELECT FROM members m WHERE m.id = t.id AND member = auth.uid()) = true OR auth.role() = 'admin'"
            })
    void theKeyAndTheRoutingOfChangesApply(String condition) {
        String claims = "{\"sub\":\"7\"}";
        tables.put("members", "{\"id\":7,\"member\":\"7\"}");
        protect(condition);
        PolicyTables.Follower stream = tables.new Follower("t", claims);
        tables.put("t", "{\"id\":7}");
        assertThat(stream.catchUp()).containsOnly(7);
        IntStream.range(10, 1_000).forEach(id -> tables.put("t", "{\"id\":" + id + "}"));
        assertThat(stream.waiting).isEmpty();
        assertThat(tables.ids("t", claims)).containsOnly(7);
        assertThat(tables.table("t").rowsVisited()).isOne();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "random() < 1|volatile",
                "id = pg_backend_pid()|no value in a policy",
                "id IN (SELECT id FROM t)|infinite recursion",
                "id IN (SELECT id FROM events)|only served tables",
                "code|boolean"
            })
    void aConditionThatCannotBeEnforcedClosesTheTable(String condition, String reason) {
        tables.put("t", "{\"id\":7}");
        assertThatThrownBy(() -> protect("true OR " + condition)).hasMessageContaining(reason);
        assertThat(tables.ids("t", "{}")).isEmpty();
    }
}
