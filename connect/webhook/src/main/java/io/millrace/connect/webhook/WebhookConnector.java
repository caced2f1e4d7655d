package io.millrace.connect.webhook;

import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.connect.RefusedRows;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.connect.kafka.FedConnector;
import io.millrace.data.Batch;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * {@code 'connector' = 'webhook'}: sends every row that is inserted or updated as the body of an HTTP request; a table has to
 * accept that rows which go away are not sent. An epoch is delivered when the server has taken or refused each of its rows. As a source, it receives signed requests: see {@link WebhookFeed}.
 */
public final class WebhookConnector extends FedConnector {
    public static final String IDENTIFIER = "webhook";

    @Override
    public String identifier() {
        return IDENTIFIER;
    }

    @Override
    public Contract contract() {
        return Contract.KEYED_SINK
                .limiting(
                        Clause.ONE_ROW_PER_KEY,
                        "The receiver keeps a row whose update it has refused, and with `sink.skip-deletes` one that was deleted.")
                .lacking(Clause.LOST_ROWS, "The destination cannot be read.")
                .lacking(Clause.READ_BACK, "The destination cannot be read.");
    }

    @Override
    public boolean writesToKafka() {
        return false;
    }

    @Override
    public @Nullable String placeholder(String option) {
        return option.endsWith(RequestVerifier.SECRET.key()) ? "whsec_cGxhY2Vob2xkZXI=" : null;
    }

    @Override
    public boolean receivesUnread(Predicate<String> hasOption) {
        return hasOption.test(WebhookFeed.Settings.ROUTE.key());
    }

    @Override
    protected Set<String> headers() {
        return Set.of(WebhookFeed.ID);
    }

    @Override
    protected Map<String, LogicalType> typedHeaders() {
        return Map.of(WebhookFeed.HEADERS, new MapType(VarCharType.STRING_TYPE, VarCharType.STRING_TYPE));
    }

    @Override
    protected FeedTable read(TableOptions options) {
        WebhookFeed.Settings settings = WebhookFeed.Settings.read(options);
        return new FeedTable(
                () -> new WebhookFeed(settings),
                false,
                formatOptions(options, options.find(FactoryUtil.FORMAT).orElse("json")));
    }

    /** Only the route counts, so that the events stay when the secret or the scheme changes. */
    @Override
    protected FeedIdentity identity(TableOptions options) {
        return new FeedIdentity("", FeedIdentity.given(options, WebhookFeed.Settings.ROUTE.key()::equals), null);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        WebhookOptions read = WebhookOptions.read(options);
        Supplier<Encoder> encoders = Formats.findOr(options, FactoryUtil.FORMAT, "json")
                .encoders(EncoderRequest.all(request.consumedType()));
        options.withoutEffect(FactoryUtil.SINK_PARALLELISM, "rows are sent one after the other");
        boolean skipsDeletes = options.get(WebhookOptions.SKIP_DELETES);
        options.checkAllRead();
        if (!skipsDeletes && request.rowKinds().contains(RowKind.DELETE)) {
            throw options.wrong(
                    "the query deletes rows, and a webhook sends no deletions",
                    "Use an alert, which also says when a row is gone, or accept that with '"
                            + WebhookOptions.SKIP_DELETES.key() + "' = 'true'.");
        } else if (!skipsDeletes
                && !request.insertOnly()
                && request.table().primaryKey().isEmpty()) {
            throw options.wrong(
                    "the query updates rows, and without a key the receiver cannot tell which",
                    "Declare a PRIMARY KEY, or accept that with '" + WebhookOptions.SKIP_DELETES.key() + "' = 'true'.");
        }
        return new WebhookSink(read, request.consumedType(), request.table().primaryKey(), encoders);
    }

    private static final class WebhookSink implements Sink {
        private final WebhookOptions options;
        private final RowType type;
        private final List<String> key;
        private final RefusedRows refused = new RefusedRows();
        private final Supplier<Encoder> encoders;
        private volatile @Nullable WebhookDelivery delivery;

        WebhookSink(WebhookOptions options, RowType type, List<String> key, Supplier<Encoder> encoders) {
            this.key = key;
            this.type = type;
            this.options = options;
            this.encoders = encoders;
        }

        @Override
        public void open() {
            delivery = new WebhookDelivery(options, refused);
        }

        @Override
        public SinkWriter createWriter() {
            return new BodiesWriter(options.table(), type, key, encoders.get());
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
            List<WebhookDelivery.Request> bodies = new ArrayList<>();
            for (StagedOutput output : staged) {
                bodies.addAll(((Bodies) output).list());
                ((Bodies) output).refused().forEach(refused::add);
            }
            return opened().offer(bodies);
        }

        @Override
        public List<DeadLetter> takeRefused() {
            return refused.take();
        }

        @Override
        public @Nullable String waitingFor() {
            WebhookDelivery opened = delivery;
            return opened == null ? null : opened.waitingFor();
        }

        private WebhookDelivery opened() {
            WebhookDelivery opened = delivery;
            if (opened == null) {
                throw new IllegalStateException("the sink is not open");
            }
            return opened;
        }

        @Override
        public void close() {
            WebhookDelivery opened = delivery;
            if (opened != null) {
                opened.close();
                delivery = null;
            }
        }
    }

    private record Bodies(List<WebhookDelivery.Request> list, List<DeadLetter> refused) implements StagedOutput {
        @Override
        public long rows() {
            return list.size();
        }
    }

    private static final class BodiesWriter implements SinkWriter {
        private final String table;
        private final RowType type;
        private final List<String> key;
        private final Encoder encoder;
        private final ByteSink sink = new ByteSink();
        private List<WebhookDelivery.Request> bodies = new ArrayList<>();
        private List<DeadLetter> refused = new ArrayList<>();

        BodiesWriter(String table, RowType type, List<String> key, Encoder encoder) {
            this.key = key;
            this.table = table;
            this.type = type;
            this.encoder = encoder;
        }

        @Override
        public void write(Batch batch) {
            for (int row = 0; row < batch.size(); row++) {
                if (Batch.isAddition(batch.rowKind(row))) {
                    sink.clear();
                    try {
                        encoder.encode(batch, row, sink);
                        bodies.add(new WebhookDelivery.Request(
                                key.isEmpty() ? null : keyOf(batch, row), sink.toByteArray()));
                    } catch (MillraceException e) {
                        refused.add(RefusedRows.letter(batch, row, type, table, e));
                    }
                }
            }
        }

        private Row keyOf(Batch batch, int row) {
            return Row.project(
                    ExternalValues.row(batch, row, type),
                    key.stream().mapToInt(type::getFieldIndex).toArray());
        }

        @Override
        public @Nullable StagedOutput stage() {
            if (bodies.isEmpty() && refused.isEmpty()) {
                return null;
            }
            Bodies staged = new Bodies(bodies, refused);
            refused = new ArrayList<>();
            bodies = new ArrayList<>();
            return staged;
        }
    }
}
