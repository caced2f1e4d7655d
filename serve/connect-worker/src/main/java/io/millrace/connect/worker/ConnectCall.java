package io.millrace.connect.worker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.javalin.http.Context;
import io.millrace.base.Json;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.connect.runtime.distributed.RebalanceNeededException;
import org.apache.kafka.connect.runtime.distributed.RequestTargetException;
import org.apache.kafka.connect.runtime.rest.errors.BadRequestException;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.apache.kafka.connect.util.FutureCallback;

/** A request to Connect. */
record ConnectCall(Context http) {
    static final TypeReference<Map<String, String>> CONFIG = new TypeReference<>() {};

    /** As long as Connect's own server waits. */
    private static final long TIMEOUT_SECONDS = 90;

    private static final int MAX_BODY_BYTES = 10 << 20;
    private static final int CONFLICT = 409;

    String connector() {
        return http.pathParam("connector");
    }

    int task() {
        try {
            return Integer.parseInt(http.pathParam("task"));
        } catch (NumberFormatException e) {
            throw new ConnectRestException(404, "A task has a number: " + http.pathParam("task"), e);
        }
    }

    boolean flag(String name, boolean otherwise) {
        String text = http.queryParam(name);
        return text == null ? otherwise : Boolean.parseBoolean(text);
    }

    <T> T body(TypeReference<T> type) {
        try {
            byte[] body = http.req().getInputStream().readNBytes(MAX_BODY_BYTES + 1);
            if (body.length > MAX_BODY_BYTES) {
                throw new ConnectRestException(413, "The request is larger than " + MAX_BODY_BYTES + " bytes.");
            }
            T read = Json.lenientReader().forType(type).readValue(body);
            if (read == null) {
                throw new BadRequestException("The request is empty.");
            }
            return read;
        } catch (JsonProcessingException e) {
            throw new BadRequestException("The request is not the JSON that is expected: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new BadRequestException("The request ended in the middle: " + e.getMessage());
        }
    }

    /** Asks Connect, which answers from its own thread. */
    static <T> T ask(Consumer<FutureCallback<T>> question) throws Exception {
        FutureCallback<T> answer = new FutureCallback<>();
        question.accept(answer);
        try {
            return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new ConnectRestException(500, "Request timed out. " + e.getMessage(), e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RequestTargetException || e.getCause() instanceof RebalanceNeededException) {
                throw new ConnectRestException(
                        CONFLICT,
                        "Cannot complete request momentarily, since the worker is about to start",
                        e.getCause());
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
