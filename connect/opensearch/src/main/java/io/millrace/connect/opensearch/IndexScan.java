package io.millrace.connect.opensearch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.Json;
import io.millrace.connect.ReadBack;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;

/** Reads the documents of an index back, as of one moment. With dynamic indexes, a document counts only if its columns name the index that it is in. */
record IndexScan(SearchServer server, IndexName index, RowType type, Decoder decoder) implements ReadBack.Scan {
    private static final String SCROLL = "/_search/scroll";
    private static final String KEEP_ALIVE = "5m";
    private static final int PORTION = 500;

    @Override
    public void run(ReadBack.Rows output) throws IOException, InterruptedException {
        String path = SearchServer.pathOf(index.wildcard());
        SearchServer.Answer refreshed = server.send("POST", path + "/_refresh", null);
        if (refreshed.status() == 404) {
            return;
        } else if (refreshed.status() != 200) {
            throw server.refusal(refreshed);
        }
        JsonNode aliases = index.isFixed()
                ? MissingNode.getInstance()
                : server.send("GET", path + "/_alias", null).body();
        JsonNode page = server.ask(
                "POST",
                path + "/_search?allow_partial_search_results=false&scroll=" + KEEP_ALIVE,
                Map.of("size", PORTION, "sort", List.of("_doc")));
        while (!page.at("/hits/hits").isEmpty()) {
            output.accept(rows(page.at("/hits/hits"), aliases));
            page = server.ask("POST", SCROLL, Map.of("scroll", KEEP_ALIVE, "scroll_id", page.path("_scroll_id")));
        }
        if (page.has("_scroll_id")) {
            var unused = server.send(
                    "DELETE", SCROLL, Json.mapper().writeValueAsBytes(Map.of("scroll_id", page.path("_scroll_id"))));
        }
    }

    private Batch rows(JsonNode hits, JsonNode aliases) throws IOException {
        BatchBuilder rows = new BatchBuilder(type);
        for (JsonNode hit : hits) {
            byte[] json = Json.exactMapper().writeValueAsBytes(hit.path("_source"));
            try {
                if (!hit.has("_source")) {
                    throw new DecodeException("the index does not keep '_source'");
                }
                if (index.isFixed() || isInItsIndex(json, hit.path("_index").asText(), aliases)) {
                    decoder.decode(json, 0, json.length, rows, Decoder.RowEnd.PLAIN);
                }
            } catch (DecodeException e) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "the document " + hit.path("_id") + " cannot be read: " + e.getMessage(),
                        null,
                        e);
            }
        }
        return rows.build();
    }

    private boolean isInItsIndex(byte[] json, String found, JsonNode aliases) {
        BatchBuilder row = new BatchBuilder(type);
        try {
            decoder.decode(json, 0, json.length, row, Decoder.RowEnd.PLAIN);
        } catch (DecodeException e) {
            return false;
        }
        String named = row.isEmpty() ? "" : index.of(row.build(), 0);
        return named.equals(found) || aliases.path(found).path("aliases").has(named);
    }
}
