package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Json;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.kafka.StoredColumns;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The stored form of a stream. */
class StreamStateTest {
    private static final String TABLES = """
            {"version":1,"names":{"slot.name":"millrace_shop","publication.name":"millrace_shop"},"tables":{"millrace.feed.orders":{
              "id":"Zk3 5f0c2b9e",
              "selection":{"pattern":"(public)\\\\.(orders)","databases":"","name":"public.orders","key":["id"],"columns":["id","note"],
                           "numbers":["id"],"copies":true,"follows":true},
              "phase":"COPYING",
              "schema":{"tables":{"public.orders":"16384/16402"},"partitions":[],"columns":{"id":"5f0c2b9e"}},
              "copy":{"start":"0:0","after":{"public.orders":["'4711'"]},"wasEmpty":true},
              "former":{"names":{"slot.name":"millrace_orders"},"offset":{"lsn":7}},
              "hasOutdatedKeys":false,"gap":null}}}""";

    @Test
    void version1IsRead() {
        FeedStream.Stored stored = new FeedStream.Stored("{\"lsn\":24023128,\"lsn_commit\":24023128}", TABLES);
        assertThat(StreamState.offsetOf(stored)).isEqualTo(Map.of("lsn", 24_023_128L, "lsn_commit", 24_023_128L));
        assertThat(StreamState.tablesOf(stored).tables())
                .containsExactly(Map.entry(
                        "millrace.feed.orders",
                        new StreamTable.Stored(
                                "Zk3 5f0c2b9e",
                                new Selection(
                                        "(public)\\.(orders)",
                                        "",
                                        "public.orders",
                                        List.of("id"),
                                        Set.of("id", "note"),
                                        Set.of("id"),
                                        Set.of(),
                                        true,
                                        true),
                                StreamTable.Phase.COPYING,
                                new CopiedSchema(
                                        Map.of("public.orders", "16384/16402"),
                                        Set.of(),
                                        Map.of("id", "5f0c2b9e"),
                                        null,
                                        0),
                                new StreamTable.Copy("0:0", Map.of("public.orders", List.of("'4711'")), true, 0),
                                new StreamTable.Former(Map.of("slot.name", "millrace_orders"), Map.of("lsn", 7L)),
                                false,
                                null,
                                null,
                                null)));
    }

    @Test
    void theStorageOfColumnsIsRead() {
        String tables = TABLES.replace("\"partitions\":[]", """
                "partitions":[],"storage":{"id":{"file":"16384","definition":"731","labels":["0cc175b9"]}}""");

        assertThat(StreamState.tablesOf(new FeedStream.Stored(null, tables))
                        .tables()
                        .values())
                .extracting(table -> table.schema().storage())
                .containsExactly(Map.of("id", new ColumnStorage("16384", "731", Set.of("0cc175b9"))));
    }

    @Test
    void theKeptColumnsAreRead() {
        String tables = TABLES.replace("\"gap\":null", "\"gap\":null,\"kept\":[\"id\"]");
        assertThat(StreamState.tablesOf(new FeedStream.Stored(null, tables))
                        .tables()
                        .values())
                .extracting(table -> table.columns(List.of("id", "note")))
                .containsExactly(new StoredColumns(List.of("note"), true, true));
    }

    @Test
    void onlyTheColumnsOfAWideningAreLacking() {
        String tables = TABLES.replace("\"version\":1", "\"version\":2")
                .replace("COPYING", "CURRENT")
                .replace("{\"id\":\"5f0c2b9e\"}", "{\"id\":\"5f0c2b9e\",\"note\":\"0cc175b9\"}")
                .replace("\"gap\":null", "\"gap\":null,\"widening\":{\"columns\":[\"note\"],\"phase\":\"COPYING\"}");
        StreamTable.Stored table = StreamState.tablesOf(new FeedStream.Stored(null, tables))
                .tables()
                .get("millrace.feed.orders");

        assertThat(table.columns(List.of("id", "note"))).isEqualTo(new StoredColumns(List.of("note"), true, true));
        assertThat(table.columns(List.of("id"))).isEqualTo(StoredColumns.COMPLETE);
    }

    @Test
    void columnsThatMayHaveBeenMisreadAreCopiedAgainOnce() throws Exception {
        List<SourceTable> now = List.of(new SourceTable(
                "public.orders",
                "orders",
                "16384/16402",
                Map.of(),
                List.of(
                        new SourceTable.Column(
                                "id", "integer", SourceTable.Kind.INTEGER, "1", null, true, false, null, null),
                        new SourceTable.Column(
                                "weight", "real", SourceTable.Kind.FRACTION, "2", null, true, true, null, null)),
                SourceTable.RowIdentity.DECLARED_KEY));
        CopiedSchema copied = CopiedSchema.of(now);
        String earlier = TABLES.replace("{\"id\":\"5f0c2b9e\"}", Json.mapper().writeValueAsString(copied.columns()))
                .replace("\"gap\":null", "\"gap\":null,\"places\":{\"weight\":3}")
                .replace("\"follows\":true", "\"follows\":true,\"infinite\":\"WORDS\"");
        CopiedSchema stored = StreamState.tablesOf(new FeedStream.Stored(null, earlier))
                .tables()
                .get("millrace.feed.orders")
                .schema();

        assertThat(stored.update(now, null).schema().lacking(List.of("id", "weight")))
                .containsExactly("weight");
        assertThat(copied.update(now, null).schema().lacking(List.of("id", "weight")))
                .isEmpty();
    }

    @Test
    void aNewerVersionIsRefused() {
        assertThatThrownBy(() -> StreamState.tablesOf(new FeedStream.Stored(null, "{\"version\":3,\"tables\":{}}")))
                .hasMessageContaining("a newer release");
    }
}
