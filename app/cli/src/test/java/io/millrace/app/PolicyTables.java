package io.millrace.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.access.Claims;
import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.NoTopics;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableChange;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableRecord;
import io.millrace.sql.policy.SqlPolicies;
import io.millrace.testkit.AllGranted;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;

/** The tables and policies of a SQL file, served from memory. The first column of a table is its key. */
final class PolicyTables {
    final ServedTables served = new ServedTables(new NoTopics());
    private final ReadDefinitions definitions;

    PolicyTables(String sql, String... tables) {
        Map<String, String> dialect = SqlDialect.POSTGRES.asVariables();
        definitions = new ProjectCatalog(
                        List.of(ProjectFile.read("a.sql", () -> new SqlFile("a.sql", sql), dialect)),
                        dialect,
                        ProjectCatalog.Options.DEFAULT)
                .forReads();
        served.setPolicies(served.policies().withPrivileges(AllGranted.PRIVILEGES));
        served.setPolicyEvaluator(new SqlPolicies(served, () -> definitions));
        for (String name : tables) {
            List<TableColumn> columns = definitions.declaredColumns(name).stream()
                    .map(column -> new TableColumn(column.getKey(), column.getValue()))
                    .toList();
            served.register(
                    TableDescriptor.keyed(name, columns, List.of(columns.get(0).name()), name));
        }
    }

    ServedTable table(String name) {
        return served.find(name).orElseThrow();
    }

    void put(String table, String row) {
        table(table).apply(new TableRecord(row.getBytes(UTF_8), row.getBytes(UTF_8), 0, 0, 0));
    }

    /** Replaces the policies of a table, which must be valid. */
    void protect(String name, List<String> statements) {
        TableDescriptor table = table(name).descriptor();
        List<RowPolicy> policies = statements.stream()
                .map(each -> PolicyStatement.parse(each, 0).policy())
                .toList();
        served.setPolicies(served.policies().with(table, policies));
        policies.forEach(policy -> assertThat(served.policyEvaluator().problem(table, policy))
                .as("%s", policy)
                .isEmpty());
    }

    RowCondition visible(String table, String claims) {
        return Objects.requireNonNullElse(
                UserRights.ofToken(new Claims(parse(claims.getBytes(UTF_8)), Instant.MAX), served)
                        .rowsOf(table(table).descriptor()),
                new RowCondition(List.of()));
    }

    Set<Integer> ids(String table, String claims) {
        return table(table).moment().where(visible(table, claims)).rows().stream()
                .map(row -> idOf(row.json()))
                .collect(Collectors.toSet());
    }

    private static int idOf(byte[] row) {
        return parse(row).path("id").asInt();
    }

    /** An open stream, with the rows that its client has. */
    final class Follower implements TableChange.Listener {
        final Queue<TableChange> waiting = new ArrayDeque<>();
        private final Set<Integer> ids = new HashSet<>();
        private final ChangeFilter filter;

        Follower(String table, String claims) {
            filter = new ChangeFilter(table(table), visible(table, claims), List.of());
            filter.snapshot(filter.listen(this, Long.MAX_VALUE).moment())
                    .forEachRemaining(row -> ids.add(idOf(row.json())));
        }

        @Override
        public void changed(TableChange change) {
            waiting.add(change);
        }

        Set<Integer> catchUp() {
            while (true) {
                filter.followPolicies(waiting::peek).forEachRemaining(this::receive);
                if (waiting.isEmpty()) {
                    return ids;
                }
                Optional.ofNullable(filter.apply(waiting.remove())).ifPresent(this::receive);
            }
        }

        private void receive(TableChange change) {
            if (change.row() != null) {
                ids.add(idOf(change.row()));
            } else {
                assertThat(ids.remove(idOf(change.key())))
                        .as("the client had the deleted row")
                        .isTrue();
            }
        }
    }

    private static JsonNode parse(byte[] json) {
        try {
            return Json.parse(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
