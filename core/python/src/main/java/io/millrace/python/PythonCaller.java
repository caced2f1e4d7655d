package io.millrace.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Calls one function for batches of rows. For one thread at a time.
 *
 * <p>When a batch loses its worker, the remaining rows are sent one by one, and a row that loses two workers by itself fails like one that raises.
 */
public final class PythonCaller implements AutoCloseable {
    /** After so many such rows without an answer in between, the cause is unlikely to be in the rows. */
    private static final int MAX_LOST_ROWS = 3;

    private final String name;
    private final PythonModule module;
    private final List<LogicalType> parameters;
    private final LogicalType result;
    private final Duration timeout;
    private final ObjectNode request;
    private final WorkerPool pool;

    private int lostRows;
    private boolean isClosed;

    /**
     * @param values one for each row; NULL where it has failed
     * @param failures the reasons, by row
     */
    public record Results(Column values, SortedMap<Integer, String> failures) {}

    /** @param name in SQL, for messages */
    public PythonCaller(String name, PythonFunction function, PythonLimits limits) {
        this.name = name;
        this.module = function.module();
        this.parameters = ArrowTypes.parametersOf(function);
        this.result = ArrowTypes.resultOf(function);
        this.timeout = limits.timeout();
        this.request = Json.mapper()
                .valueToTree(Map.of(
                        "action", "call",
                        "function", function.name(),
                        "strict", function.isStrict(),
                        "parameters",
                                parameters.stream().map(ArrowTypes::describe).toList(),
                        "result", ArrowTypes.describe(result)));
        this.pool = WorkerPool.open(module, limits);
    }

    /**
     * Imports a module, and checks that one of its functions can be called.
     *
     * @param parameterCount null to ask for the signature
     * @return names of PostgreSQL's types: the array {@code parameters}, and {@code result}, {@code setOf} or the object {@code columns}
     * @throws PythonException if it cannot
     */
    public static JsonNode describe(
            PythonModule module, String function, @Nullable Integer parameterCount, PythonLimits limits) {
        ObjectNode request = Json.mapper()
                .createObjectNode()
                .put("action", "describe")
                .put("function", function)
                .put("parameterCount", parameterCount);
        try (WorkerPool pool = WorkerPool.open(module, limits)) {
            return pool.send(request, List.of(), limits.importTimeout()).header();
        } catch (PythonWorker.LostException e) {
            throw new PythonException("The Python worker " + e.getMessage(), "The log has its output.", e);
        }
    }

    /**
     * @param arguments begins with a column for each parameter
     * @param rows those for which to call the function, ascending; the others get NULL
     */
    public Results call(Batch arguments, int[] rows) {
        ColumnBuilder values = ColumnBuilder.of(result);
        SortedMap<Integer, String> failures = new TreeMap<>();
        boolean isOneByOne = rows.length == 1;
        int done = 0;
        while (done < rows.length) {
            int[] next = Arrays.copyOfRange(rows, done, isOneByOne ? done + 1 : rows.length);
            Batch batch = next.length == arguments.size() ? arguments : arguments.gather(next, next.length);
            Results part;
            try {
                part = isOneByOne ? sendRow(batch) : send(batch);
            } catch (PythonWorker.LostException | ArrowReader.InvalidValueException e) {
                isOneByOne = true;
                continue;
            }
            if (part.values().size() == arguments.size()) {
                return part;
            }
            for (int i = 0; i < part.values().size(); i++) {
                values.appendNulls(next[i] - values.size());
                values.append(part.values(), i);
            }
            part.failures().forEach((row, reason) -> failures.put(next[row], reason));
            done += part.values().size();
        }
        values.appendNulls(arguments.size() - values.size());
        return new Results(values.build(), failures);
    }

    /** Returns the results of the first rows, at least one. */
    private Results send(Batch batch) throws PythonWorker.LostException, ArrowReader.InvalidValueException {
        PythonWorker.Reply reply = pool.send(request, ArrowWriter.message(batch, parameters), timeout);
        lostRows = 0;
        SortedMap<Integer, String> failures = new TreeMap<>();
        for (JsonNode failure : reply.header().path("failures")) {
            failures.put(
                    failure.path("row").asInt(),
                    "Function " + name + " failed" + PythonException.describe(module, failure)
                            + (failure.has("hint") ? ". " + failure.path("hint").asText() : ""));
        }
        return new Results(ArrowReader.column(reply.body(), result), failures);
    }

    private Results sendRow(Batch row) {
        try {
            try {
                return send(row);
            } catch (PythonWorker.LostException e) {
                return send(row); // an earlier row may have used up the worker's memory
            }
        } catch (ArrowReader.InvalidValueException e) {
            return failure(String.valueOf(e.getMessage()));
        } catch (PythonWorker.LostException e) {
            if (++lostRows >= MAX_LOST_ROWS) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "Function " + name + " failed for " + lostRows + " consecutive rows: its worker "
                                + e.getMessage(),
                        "Fix the function or what it waits for, or raise the limit.",
                        e);
            }
            return failure("its worker " + e.getMessage());
        }
    }

    private Results failure(String reason) {
        ColumnBuilder value = ColumnBuilder.of(result);
        value.appendNull();
        return new Results(value.build(), new TreeMap<>(Map.of(0, "Function " + name + " failed: " + reason)));
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            pool.close();
        }
    }
}
