package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.base.Json;

/** Writes JSON response bodies. */
public final class JsonResponses {

    static final String TYPE = "application/json";

    private JsonResponses() {}

    public static void answer(Context context, Object value) {
        answer(context, Json.bytes(value));
    }

    static void answer(Context context, byte[] json) {
        context.contentType(TYPE).result(json);
    }
}
