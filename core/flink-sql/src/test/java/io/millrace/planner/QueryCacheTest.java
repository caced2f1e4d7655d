package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class QueryCacheTest {
    private static final SqlStatement QUERY = Script.of("query", "SELECT id FROM 'a.csv' ORDER BY id DESC LIMIT 3")
            .statements()
            .get(0);

    private String type = "INT";
    private int looks;
    private int plans;

    @Test
    void aQueryIsPlannedAgainOnlyIfItsFileHasOtherColumnsOrItsEntryIsDamaged(@TempDir Path directory) throws Exception {
        QueryCache cache = new QueryCache(PlannerOptions.defaults()
                .withCacheDirectory(directory)
                .withFiles((path, options) -> {
                    looks++;
                    return new FileTables.Table(
                            "a",
                            "(id " + type + ") WITH ('connector' = 'datagen')",
                            (RowType) LogicalTypeParser.parse(
                                    "ROW<id " + type + ">", getClass().getClassLoader()),
                            Map.of("connector", "datagen"),
                            List.of(),
                            "");
                }));
        SqlSession session = new SqlSession(cache.sessionOptions());
        QueryCache.Planning planning = () -> {
            plans++;
            return session.planQuery(QUERY, true);
        };

        PlannedQuery first = cache.plan(QUERY, planning);
        assertThat(looks).isOne();
        PlannedQuery second = cache.plan(QUERY, planning);

        assertThat(plans).isOne();
        assertThat(second.collection()).isNotEqualTo(first.collection());
        assertThat(second.toString()).isEqualTo(first.toString().replace(first.collection(), second.collection()));

        type = "BIGINT";
        assertThat(cache.plan(QUERY, planning).columns().get(0).type()).isEqualTo("BIGINT");

        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                Files.writeString(entry, "{\"key\":");
            }
        }
        cache.plan(QUERY, planning);
        assertThat(plans).isEqualTo(3);
    }
}
