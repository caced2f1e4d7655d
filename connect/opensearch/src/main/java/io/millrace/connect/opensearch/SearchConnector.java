package io.millrace.connect.opensearch;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.ReadBack;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.Map;
import java.util.Set;
import org.apache.flink.formats.json.JsonFormatOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Writes rows as documents of a search index. The id of a document is the primary key of its row. */
abstract class SearchConnector implements Connector {
    private static final Set<RowKind> CHANGES =
            Set.of(RowKind.INSERT, RowKind.UPDATE_BEFORE, RowKind.UPDATE_AFTER, RowKind.DELETE);
    private static final Set<RowKind> UPSERTS = Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE);

    /**
     * Without being told, an index takes {@code 2024-05-01T09:30:00} for a date, and the same with a space for a text; and after a first
     * {@code 12} instead of {@code 12.00} it only looks at whole numbers.
     */
    private static final Map<String, String> JSON = Map.of(
            "json." + JsonFormatOptions.TIMESTAMP_FORMAT.key(),
            "ISO-8601",
            "json." + JsonFormatOptions.ENCODE_DECIMAL_AS_PLAIN_NUMBER.key(),
            "true");

    private final String identifier;
    private final String product;

    /** @param product whose server it is, for messages */
    SearchConnector(String identifier, String product) {
        this.identifier = identifier;
        this.product = product;
    }

    @Override
    public final String identifier() {
        return identifier;
    }

    @Override
    public final Contract contract() {
        return Contract.KEYED_SINK
                .limiting(
                        Clause.ONE_ROW_PER_KEY,
                        table -> !isIdempotent(table),
                        "With `now()` in `index`, a key can have a document in each index.")
                .limiting(
                        Clause.LOST_ROWS,
                        "Only `millrace verify` finds deleted documents, and the deletion of a dynamic index or of one among several of an alias.")
                .limiting(
                        Clause.READ_BACK,
                        table -> readBack(table) == null,
                        "An `index` that has `now()` or begins with a column is not read back.");
    }

    @Override
    public final boolean isIdempotent(TableDefinition table) {
        return !table.primaryKey().isEmpty()
                && !IndexName.read(new TableOptions(table)).isByClock();
    }

    @Override
    public final Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table().withDefaults(JSON));
        SearchOptions read = SearchOptions.read(options, product);
        IndexName index = IndexName.read(options);
        DocumentId id = DocumentId.read(options);
        DocumentForm form = DocumentForm.read(options, request.consumedType());
        options.checkAllRead();
        return new SearchSink(read, index, id, form, request);
    }

    /** A name that begins with a column could be that of any index in the cluster. */
    @Override
    public final @Nullable TableDefinition readBack(TableDefinition table) {
        return isIdempotent(table)
                        && !IndexName.read(new TableOptions(table)).wildcard().startsWith("*")
                ? table
                : null;
    }

    @Override
    public final Source createReadBack(SourceRequest request) {
        TableOptions options = new TableOptions(request.table().withDefaults(JSON));
        Decoder decoder = Formats.findOr(options, FactoryUtil.FORMAT, "json")
                .decoders(DecoderRequest.all(request.producedType()))
                .get();
        return new ReadBack(new IndexScan(
                new SearchServer(SearchOptions.read(options, product)),
                IndexName.read(options),
                request.producedType(),
                decoder));
    }

    /**
     * Where a row that changes can move to another index, its document has to leave the old one, so the sink has to know what the row
     * was. By the clock nobody could tell where that is.
     */
    @Override
    public final Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        IndexName index = IndexName.read(new TableOptions(table));
        if (table.primaryKey().isEmpty() || index.isByClock()) {
            return Set.of(RowKind.INSERT);
        }
        return table.primaryKey().containsAll(index.columns()) ? UPSERTS : CHANGES;
    }
}
