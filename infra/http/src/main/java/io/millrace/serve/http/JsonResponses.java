package io.millrace.serve.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.javalin.http.Context;
import io.millrace.base.Json;

/** Writes JSON response bodies. */
public final class JsonResponses {

    static final String TYPE = "application/json";

    private JsonResponses() {}

    public static byte[] bytes(Object value) {
        try {
            return Json.mapper().writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write " + value.getClass() + " as JSON.", e);
        }
    }

    public static void answer(Context context, Object value) {
        answer(context, bytes(value));
    }

    static void answer(Context context, byte[] json) {
        context.contentType(TYPE).result(json);
    }
}
