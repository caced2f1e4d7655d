package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.base.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the JSON of a row into cells, and back. Decoding writes the cells out again and compares: a row that would come back with other
 * bytes, such as one from another producer, is marked so that its JSON is stored too. Thread-safe.
 */
public final class RowCodec {
    private static final byte[] NULL = "null".getBytes(US_ASCII);

    private final RowLayout layout;
    private final ValueType[] types;
    private final int[] visible;
    private final int[] key;
    private final Index keyIndex;
    private final boolean hasOneKeySpelling;
    private final Map<String, Integer> columns = new HashMap<>();

    /** For each column {@code "name":}. */
    private final byte[][] labels;

    /** Removes the hidden fields and line breaks from a row that is stored verbatim. */
    @FunctionalInterface
    public interface Cleaner {
        byte[] clean(byte[] json) throws IOException;
    }

    public RowCodec(RowLayout layout) {
        this.layout = layout;
        this.types = layout.types().toArray(new ValueType[0]);
        this.visible = IntStream.range(0, layout.visibleColumns()).toArray();
        this.key = layout.key().stream().mapToInt(Integer::intValue).toArray();
        this.keyIndex = new Index(
                "primary key",
                layout.key().stream()
                        .map(column -> new SortKey(layout.column(column), false))
                        .toList());
        this.hasOneKeySpelling = layout.key().stream()
                .map(column -> layout.types().get(column).kind())
                .allMatch(
                        Set.of(ValueType.Kind.BOOLEAN, ValueType.Kind.INTEGER, ValueType.Kind.DATE, ValueType.Kind.TEXT)
                                ::contains);
        this.labels = new byte[types.length][];
        for (int i = 0; i < types.length; i++) {
            columns.put(layout.names().get(i), i);
            labels[i] = new JsonOutput(16)
                    .quoted(layout.names().get(i).getBytes(UTF_8))
                    .put(':')
                    .toByteArray();
        }
    }

    public RowLayout layout() {
        return layout;
    }

    /** The primary key as an ordered index; without terms if there is none. */
    public Index keyIndex() {
        return keyIndex;
    }

    /** Whether all producers write equal keys with the same text. */
    boolean hasOneKeySpelling() {
        return hasOneKeySpelling;
    }

    /** {@link RowLayout#key} as an array, which must not be changed. */
    int[] keyColumns() {
        return key;
    }

    /**
     * Decodes a row. Its key is the one that its cells give.
     *
     * @throws IOException if the bytes are not exactly one JSON object
     */
    public DecodedRow decode(byte[] json, Cleaner cleaner) throws IOException {
        DecodedRow plain = decodePlain(json);
        return plain != null ? plain : decodeAny(json, cleaner);
    }

    /** Null unless the row has each column once, in order, and only {@link PlainValues}. Hidden columns may be anywhere. */
    @Nullable
    DecodedRow decodePlain(byte[] json) {
        @Nullable Object[] cells = new Object[types.length];
        PlainValues in = new PlainValues(json);
        int nextVisible = 0;
        int nextHidden = visible.length;
        for (int field = 0; field < cells.length; field++) {
            int column;
            if (!in.take(field == 0 ? '{' : ',')) {
                return null;
            } else if (nextVisible < visible.length && in.take(labels[nextVisible])) {
                column = nextVisible++;
            } else if (nextHidden < cells.length && in.take(labels[nextHidden])) {
                column = nextHidden++;
            } else {
                return null;
            }
            if (!in.take(NULL)) {
                cells[column] = in.value(types[column]);
                if (cells[column] == null) {
                    return null;
                }
            }
        }
        return in.take('}') && in.isAtEnd() ? row(cells, visibleJson(cells, json), false) : null;
    }

    private byte[] visibleJson(@Nullable Object[] cells, byte[] json) {
        return visible.length == types.length ? json : json(column -> cells[column], json.length);
    }

    private DecodedRow row(@Nullable Object[] cells, byte[] json, boolean isVerbatim) {
        return new DecodedRow(cells, json, isVerbatim, key.length == 0 ? null : key(column -> cells[column]), false);
    }

    DecodedRow decodeAny(byte[] json, Cleaner cleaner) throws IOException {
        @Nullable Object[] cells = new Object[types.length];
        int[] order = new int[types.length];
        int fields = 0;
        int nextVisible = 0;
        boolean isRegular = true;
        try (JsonParser parser = Json.factory().createParser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                Integer column = columns.get(name);
                parser.nextToken();
                if (column == null) {
                    parser.skipChildren();
                    isRegular = false;
                    continue;
                }
                cells[column] = cell(parser, json, types[column]);
                isRegular &= fields < order.length && (column >= visible.length || column == nextVisible++);
                if (isRegular) {
                    order[fields++] = column;
                }
            }
            if (parser.nextToken() != null) {
                throw new IOException("text after the JSON object");
            }
        }
        isRegular = isRegular
                && fields == order.length
                && nextVisible == visible.length
                && write(order, column -> cells[column], json.length).matches(json);
        return row(cells, isRegular ? visibleJson(cells, json) : cleaner.clean(json), !isRegular);
    }

    private static @Nullable Object cell(JsonParser parser, byte[] json, ValueType type) throws IOException {
        JsonToken token = parser.currentToken();
        Object cell;
        if (token == JsonToken.VALUE_NULL) {
            return null;
        } else if (type.kind() == ValueType.Kind.JSON || !token.isScalarValue()) {
            int start = (int) parser.currentTokenLocation().getByteOffset();
            parser.finishToken();
            parser.skipChildren();
            int end = (int) parser.currentLocation().getByteOffset();
            if (start < 0) {
                throw new IOException("not UTF-8");
            }
            cell = type.parse(new String(json, start, end - start, UTF_8)
                    .replace('\n', ' ')
                    .replace('\r', ' '));
        } else if (token == JsonToken.VALUE_NUMBER_INT
                && type.kind() == ValueType.Kind.INTEGER
                && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            cell = type.fit(parser.getLongValue());
        } else {
            cell = type.parse(parser.getText());
        }
        return cell == null ? ValueType.INVALID : cell;
    }

    /** Whether a record's key is exactly what a pipeline writes for this row, so that it need not be parsed. */
    public boolean isKeyOf(DecodedRow row, byte[] recordKey) {
        return !row.isVerbatim()
                && write(key, column -> row.cells()[column], recordKey.length).matches(recordKey)
                && !hasQuotedJsonKey(row);
    }

    /** The text of a string in a JSON column has no quotes, unlike its cell. */
    private boolean hasQuotedJsonKey(DecodedRow row) {
        for (int column : key) {
            if (types[column].kind() == ValueType.Kind.JSON
                    && row.cells()[column] instanceof byte[] json
                    && json[0] == '"') {
                return true;
            }
        }
        return false;
    }

    /** Where the cells of one row come from. */
    @FunctionalInterface
    interface Cells {
        @Nullable
        Object of(int column);
    }

    byte[] json(Cells cells, int expectedBytes) {
        return write(visible, cells, expectedBytes).toByteArray();
    }

    /** The key columns as a JSON object, which is the key of the row's record. */
    byte[] keyJson(Cells cells) {
        return write(key, cells, 32).toByteArray();
    }

    /** The length of a row's JSON without its values. */
    int frameLength() {
        return 1
                + IntStream.of(visible).map(column -> 1 + labels[column].length).sum();
    }

    private JsonOutput write(int[] order, Cells cells, int expectedBytes) {
        JsonOutput out = new JsonOutput(expectedBytes);
        for (int i = 0; i < order.length; i++) {
            out.put(i == 0 ? '{' : ',').put(labels[order[i]]);
            Object cell = cells.of(order[i]);
            if (cell instanceof Long || cell instanceof byte[]) {
                types[order[i]].writeJson(cell, out);
            } else {
                out.put(NULL);
            }
        }
        return out.put('}');
    }

    RowKey key(Cells cells) {
        JsonOutput joined = new JsonOutput(32);
        for (int column : key) {
            Object cell = cells.of(column);
            RowKey.add(joined, cell instanceof Long || cell instanceof byte[] ? types[column].utf8(cell) : null);
        }
        return new RowKey(joined.toByteArray());
    }
}
