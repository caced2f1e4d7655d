package io.millrace.conformance.database;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.conformance.oracle.Choices;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.dataflow.Lookups;
import io.millrace.plan.json.CompiledPlanJson;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;

/**
 * Makes lookup joins. The table has the same keys and numbers at all times, which a database can join with, and a stamp that is another one at
 * each lookup. The queries group by the stamp and add the groups up, so their result is wrong if a retraction has another stamp than its row.
 */
final class LookupMaker {
    static final String TABLE =
            "CREATE TABLE stamps (id INT, n INT, stamp INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector'='values')";

    static final int KEYS = 4;

    private LookupMaker() {}

    /** Its fields are a key, what is found for it, and perhaps a count. */
    static Query of(Query rows, String key, Choices choices, Names names) {
        String joined = " FROM (SELECT " + key + " AS k" + Dialects.of(", PROCTIME() AS arrived", "") + " FROM "
                + rows.sql() + ") AS l "
                + choices.pick(List.of("JOIN ", "LEFT JOIN "))
                + Dialects.of(
                        "stamps FOR SYSTEM_TIME AS OF l.arrived",
                        "(SELECT i AS id, i % 3 AS n, 0 AS stamp FROM range(" + KEYS + ") AS r(i))")
                + " AS s ON s.id = l.k";
        List<Field> fields = List.of(
                new Field("k", Field.INT, true), new Field("n", Field.INT, true), new Field("c", Field.BIGINT, true));
        return choices.chance(70)
                ? names.aliased(
                        "(SELECT k, n, SUM(c) AS c FROM (SELECT l.k, s.n, COUNT(*) AS c" + joined
                                + " GROUP BY l.k, s.n, s.stamp) AS g GROUP BY k, n)",
                        fields)
                : names.aliased("(SELECT l.k, s.n" + joined + ")", fields.subList(0, 2));
    }

    /** Flink's test connector claims to read metadata, and the engine would leave its lookups to it for that. */
    static String withoutMetadata(String planJson) {
        CompiledPlanJson plan = CompiledPlanJson.parseExact(planJson);
        for (JsonNode node : plan.nodes()) {
            if (node.at("/temporalTable/lookupTableSource/abilities") instanceof ArrayNode abilities) {
                abilities.removeIf(ability -> ability.path("type").asText().equals("ReadingMetadata"));
            }
        }
        return plan.toJson();
    }

    static Lookups lookups(LookupRequest request) {
        return new Lookups(() -> new Stamps(request), null);
    }

    private record Stamps(LookupRequest request) implements LookupTable {
        private static final AtomicInteger NEXT = new AtomicInteger();

        @Override
        public List<Collection<RowData>> find(List<RowData> keys) {
            return keys.stream().map(this::rows).toList();
        }

        private Collection<RowData> rows(RowData key) {
            List<String> names = request.keyType().getFieldNames();
            return IntStream.range(0, KEYS)
                    .mapToObj(id -> Map.of("id", id, "n", id % 3, "stamp", NEXT.incrementAndGet()))
                    .filter(row -> names.stream().allMatch(name -> row.get(name) == key.getInt(names.indexOf(name))))
                    .<RowData>map(row -> GenericRowData.of(request.producedType().getFieldNames().stream()
                            .map(row::get)
                            .toArray()))
                    .toList();
        }

        @Override
        public void close() {}
    }
}
