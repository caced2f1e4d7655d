package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.base.Json;
import io.millrace.serve.table.JsonBytes;
import io.millrace.serve.table.StoredRow;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Served tables as an online feature store: many keys in several tables with one request. */
final class FeatureRoutes {
    private final TableRoutes tables;

    FeatureRoutes(TableRoutes tables) {
        this.tables = tables;
    }

    List<Route> routes() {
        return List.of(Route.post("/api/features", this::lookUp));
    }

    private void lookUp(Context context) throws IOException {
        FeatureRequest request = FeatureRequest.parse(body(context));
        List<FeatureLookup> lookups = request.tables().stream()
                .map(wanted -> new FeatureLookup(tables.open(context, wanted.name()), wanted))
                .toList();
        List<String> warnings = lookups.stream()
                .flatMap(lookup -> tables.checkedWarnings(context, lookup.table()).stream())
                .toList();
        List<List<@Nullable StoredRow>> rows = FeatureLookup.findAtOnce(lookups, request.keys());
        long nowMillis = System.currentTimeMillis();
        JsonBytes json = new JsonBytes().ascii("{\"results\":[");
        for (int key = 0; key < request.keys().size(); key++) {
            json.ascii(key == 0 ? "{" : ",{");
            for (int table = 0; table < lookups.size(); table++) {
                json.ascii(table == 0 ? "" : ",")
                        .quoted(lookups.get(table).name())
                        .ascii(":");
                lookups.get(table).write(rows.get(table).get(key), nowMillis, json);
            }
            json.ascii("}");
        }
        json.ascii("]");

        if (!warnings.isEmpty()) {
            json.ascii(",\"warnings\":").raw(Json.bytes(warnings));
        }
        JsonResponses.answer(context, json.ascii("}").toByteArray());
    }

    private static byte[] body(Context context) throws IOException {
        byte[] body = context.req().getInputStream().readNBytes(FeatureRequest.MAX_BYTES + 1);
        if (body.length > FeatureRequest.MAX_BYTES) {
            context.header("Connection", "close");
            throw new ApiException(
                    413,
                    "body_too_large",
                    "The body is larger than " + FeatureRequest.MAX_BYTES + " bytes.",
                    "Split it into several requests.");
        }
        return BodyText.utf8(body, context);
    }
}
