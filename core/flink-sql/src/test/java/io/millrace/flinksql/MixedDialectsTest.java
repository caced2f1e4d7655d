package io.millrace.flinksql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** Flink's dialect reads what PostgreSQL's has defined. */
class MixedDialectsTest {
    private final SqlSession session =
            new SqlSession(PlannerOptions.defaults().withCacheDirectory(null).withFiles(new FileTables() {
                @Override
                public Table find(String path, Map<String, String> options) {
                    return new Table(
                            "order",
                            "(n INT)",
                            RowType.of(new LogicalType[] {new IntType()}, new String[] {"n"}),
                            Map.of("connector", "datagen"),
                            List.of(),
                            "");
                }

                @Override
                public Optional<String> columnsOf(Map<String, String> options, SqlFile file) {
                    return Optional.empty();
                }
            }));

    private List<String> columns(String query) {
        return session.planQuery(Script.of("query.sql", query).statements().getFirst(), false).columns().stream()
                .map(column -> column.name() + " " + column.type())
                .toList();
    }

    @Test
    void generatedAndMetadataColumnsKeepTheirTypes() {
        Script.split(new SqlFile("table.sql", """
                CREATE TABLE events (
                  id int, twice AS id * 2, at timestamptz METADATA FROM 'timestamp', "offset" bigint METADATA VIRTUAL, seen AS proctime(), doc jsonb,
                  WATERMARK FOR at AS at - interval '5 seconds')
                WITH (connector = 'kafka', topic = 't', properties.bootstrap.servers = 'localhost:1', scan.startup.mode = 'earliest-offset', format = 'json');
                """), SqlDialect.POSTGRES.asVariables())
                .forEach(session::execute);

        assertThat(columns("SELECT twice, `offset` FROM events")).containsExactly("twice INT", "offset BIGINT");
    }

    @Test
    void aFileMayBeNamedLikeAKeyword() {
        assertThat(columns("SELECT * FROM 'order.csv'")).containsExactly("n INT");
    }
}
