package io.millrace.serve.table;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.base.Json;
import io.millrace.plan.postgres.EnumLabels;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.postgres.TypeKernels;
import io.millrace.plan.postgres.collation.CollatedType;
import io.millrace.plan.postgres.collation.Collation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What readers need to know about {@linkplain TextType PostgreSQL's types}, which a table stores as text.
 *
 * @param labels gives those of an enum, if they are known
 * @param collations gives that of a collated type, if it is known; for no type, the default
 */
public record ColumnTypes(
        Function<TextType, Optional<List<String>>> labels,
        Function<Optional<TextType>, Optional<Collation>> collations) {
    public static final ColumnTypes DEFAULT = new ColumnTypes(type -> Optional.empty());

    /** For a project without collations. */
    public ColumnTypes(Function<TextType, Optional<List<String>>> labels) {
        this(labels, type -> type.isEmpty() ? Optional.of(Collation.CODE_POINT) : Optional.empty());
    }

    /** Gives the values of a column as texts that have their order; empty if they have it themselves. */
    Optional<UnaryOperator<String>> sortKeys(TableColumn column) {
        return orderCode(column).map(code -> text -> {
            try {
                return TypeKernels.sortKey(text, code);
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw new QueryException(
                        "Column '" + column.name() + "' cannot be compared: " + e.getMessage() + ".",
                        "Use a value of its type.");
            }
        });
    }

    /** The name of a column's type for {@link TypeKernels#sortKey}; empty if it needs no key. */
    private Optional<String> orderCode(TableColumn column) {
        Optional<TextType> own = column.textType();
        if (column.kind().isString()) {
            Optional<TextType> collated = own.filter(type -> type.family() == TextType.Family.COLLATED);
            Collation collation = collations.apply(collated).orElseThrow(() -> unknownOrder("collation", column));
            if (!collation.isCodePointOrder()) {
                return Optional.of(CollatedType.code(own.map(TextType::code).orElse("text"), collation));
            } else if (collated.isPresent()) {
                return Optional.empty();
            }
        }
        return own.filter(TextType::hasSortKey)
                .map(type -> type.family() != TextType.Family.ENUM
                        ? type.code()
                        : EnumLabels.code(labels.apply(type).orElseThrow(() -> unknownOrder("enum", column))));
    }

    private static QueryException unknownOrder(String what, TableColumn column) {
        return new QueryException(
                "The order of the " + what + " in column '" + column.name() + "' is not known to this process.",
                "Ask the 'millrace up' that runs the project, or give order= another column.");
    }

    /** A column with PostgreSQL's name for its type. */
    public TableColumn named(TableColumn column) {
        return TextType.of(column.resolved().scalar().logical())
                .map(type -> new TableColumn(
                        column.name(), column.type().replace(type.storage().asSummaryString(), type.toString())))
                .orElse(column);
    }

    /** Gives a row or a key as HTTP has it: with nested values in place of the texts of {@code json} and {@code jsonb}. */
    public UnaryOperator<byte[]> forHttp(TableDescriptor table) {
        Set<String> nested = table.columns().stream()
                .filter(column -> column.resolved().scalar().kind().isJson())
                .map(TableColumn::name)
                .collect(Collectors.toSet());
        return nested.isEmpty() ? UnaryOperator.identity() : row -> withNested(row, nested);
    }

    private static byte[] withNested(byte[] row, Set<String> columns) {
        JsonBytes json = new JsonBytes();
        int copied = 0;
        try (JsonParser parser = Json.factory().createParser(row)) {
            parser.nextToken();
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.FIELD_NAME && !columns.contains(parser.currentName())) {
                    parser.nextToken();
                    parser.skipChildren();
                } else if (token == JsonToken.START_OBJECT) {
                    parser.skipChildren();
                } else if (token == JsonToken.VALUE_STRING) {
                    int start = (int) parser.currentTokenLocation().getByteOffset();
                    json.write(row, copied, start - copied);
                    json.raw(TextType.asJson(parser.getText()).getBytes(StandardCharsets.UTF_8));
                    copied = (int) parser.currentLocation().getByteOffset();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the table has checked it
        }
        json.write(row, copied, row.length - copied);
        return json.toByteArray();
    }
}
