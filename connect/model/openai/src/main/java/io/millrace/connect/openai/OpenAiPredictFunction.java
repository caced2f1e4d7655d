package io.millrace.connect.openai;

import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.RefusedCall;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.AsyncPredictFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A text in, a row for each answer out; on both engines. */
public final class OpenAiPredictFunction extends AsyncPredictFunction {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(OpenAiPredictFunction.class);

    private final String name;
    private final Configuration options;
    private final List<AnswerColumn> columns;
    private final Duration patience;
    private transient @Nullable Endpoint endpoint;
    private transient @Nullable ContextLimit contextLimit;

    /** @param timeout after which the engine gives up on a row; we do so earlier, to say why or to go on without it */
    OpenAiPredictFunction(String name, Configuration options, List<AnswerColumn> columns, Duration timeout) {
        this.name = name;
        this.options = options;
        this.columns = columns;
        this.patience = timeout.minus(timeout.dividedBy(10));
    }

    @Override
    public void open(FunctionContext context) {
        contextLimit = options.contains(OpenAiOptions.MAX_CONTEXT_SIZE) ? new ContextLimit(name, options) : null;
        endpoint = Endpoint.acquire(options);
    }

    @Override
    public CompletableFuture<Collection<RowData>> asyncPredict(RowData features) {
        if (features.isNullAt(0)) {
            return CompletableFuture.completedFuture(List.of(row(column -> null)));
        }
        String text = features.getString(0).toString();
        String sent = contextLimit == null ? text : contextLimit.fit(text);
        if (sent == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        return Objects.requireNonNull(endpoint).ask(sent, patience).thenApply(reply -> rows(reply, sent.isEmpty()));
    }

    private Collection<RowData> rows(Reply reply, boolean isEmptyText) {
        if (!reply.hasFailed()) {
            return reply.answers().stream()
                    .map(answer -> row(column -> column == AnswerColumn.ANSWER ? answer : null))
                    .toList();
        }
        ErrorTable.Entry error = reply.error(isEmptyText);
        OpenAiOptions.OnError first = options.get(OpenAiOptions.ON_ERROR);
        OpenAiOptions.OnError last =
                first == OpenAiOptions.OnError.RETRY ? options.get(OpenAiOptions.AFTER_RETRIES) : first;
        // A restart would only send the same text again, so it takes an option that says so.
        boolean skipsRow = error.fault() == Fault.ROW
                && (isEmptyText
                        || (first == OpenAiOptions.OnError.RETRY && !options.contains(OpenAiOptions.AFTER_RETRIES)));
        if (last == OpenAiOptions.OnError.FAILOVER && skipsRow && !columns.contains(AnswerColumn.ERROR)) {
            LOG.warn("Model {} refuses a text, so its row is left out: {}", name, reply.problem());
            return new RefusedCall("Model " + name + " refuses the text: " + reply.problem());
        } else if (last == OpenAiOptions.OnError.FAILOVER && !skipsRow) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Model " + name + " has no answer: " + reply.problem(),
                    Objects.requireNonNullElse(error.hint(), "Check 'endpoint', 'model' and 'api-key'.")
                            + " With the strategy 'ignore', such rows get NULL.",
                    null);
        }
        LOG.warn("Model {} has no answer, so a row gets NULL: {}", name, reply.problem());
        return List.of(row(column -> column.ofFailure(reply)));
    }

    private RowData row(Function<AnswerColumn, @Nullable Object> values) {
        return GenericRowData.of(columns.stream().map(values).toArray());
    }

    @Override
    public void close() {
        if (endpoint != null) {
            endpoint.release();
            endpoint = null;
        }
    }
}
