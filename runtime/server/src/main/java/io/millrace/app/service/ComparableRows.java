package io.millrace.app.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.plan.postgres.TextType;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.MathContext;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives equal values the same JSON, whether a served table has written them or PostgreSQL's {@code to_json}. */
final class ComparableRows {
    private static final Pattern ARRAY = Pattern.compile("ARRAY<(.*)>( NOT NULL)?");
    private static final Pattern KNOWN = Pattern.compile(
            "(ARRAY<)?(BOOLEAN|\\w*INT\\b|INTEGER|DECIMAL|FLOAT|DOUBLE|DATE|TIME|STRING|(VAR)?CHAR|BYTES|VARBINARY).*");

    /** The last digits of these depend on the order of additions, or on the scale that PostgreSQL chooses for a quotient. */
    private static final Pattern INEXACT = Pattern.compile("(FLOAT|DOUBLE|DECIMAL\\(38, 1\\d\\)).*");

    private static final MathContext FLOAT_DIGITS = new MathContext(5);
    private static final MathContext DOUBLE_DIGITS = new MathContext(10);

    private final TableDescriptor table;

    ComparableRows(TableDescriptor table) {
        this.table = table;
    }

    boolean knowsAllTypes() {
        return table.columns().stream()
                .allMatch(column -> KNOWN.matcher(column.type()).matches());
    }

    /** The columns that {@link ViewRows} is to compare with a tolerance. Other inexact values are rounded here. */
    Set<String> approximate() {
        return table.columns().stream()
                .filter(this::hasTolerance)
                .map(TableColumn::name)
                .collect(Collectors.toSet());
    }

    private boolean hasTolerance(TableColumn column) {
        return !table.visibleKey().isEmpty()
                && !table.visibleKey().contains(column.name())
                && INEXACT.matcher(column.type()).matches()
                && !column.type().startsWith("FLOAT");
    }

    /** Why rows may differ although nothing is wrong; null if they may not. */
    @Nullable
    String doubt() {
        for (TableColumn column : table.columns()) {
            if (!hasTolerance(column)
                    && INEXACT.matcher(elementOf(column).type()).matches()) {
                return "the last digits of column " + column.name() + " may differ";
            } else if (table.visibleKey().contains(column.name())
                    && column.textType().filter(TextType::hasSpellings).isPresent()) {
                return "equal values of column " + column.name() + " can have different spellings";
            }
        }
        return null;
    }

    byte[] of(byte[] json, boolean isOfPostgres) {
        try {
            JsonNode row = ExactJson.MAPPER.readTree(json);
            ObjectNode comparable = ExactJson.MAPPER.createObjectNode();
            for (TableColumn column : table.columns()) {
                comparable.set(
                        column.name(), value(row.path(column.name()), column, hasTolerance(column), isOfPostgres));
            }
            return ExactJson.bytes(comparable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static TableColumn elementOf(TableColumn column) {
        Matcher array = ARRAY.matcher(column.type());
        return array.matches() ? new TableColumn(column.name(), array.group(1)) : column;
    }

    private static JsonNode value(JsonNode value, TableColumn column, boolean hasTolerance, boolean isOfPostgres) {
        TextType own = column.textType().orElse(null);
        if (value.isNull() || value.isMissingNode()) {
            return ExactJson.MAPPER.nullNode();
        } else if (own != null && own.isJson()) {
            String json = TextType.of(TextType.Family.JSONB)
                    .canonicalIfValid(isOfPostgres || !value.isTextual() ? value.toString() : value.asText());
            return json.equals("null") ? ExactJson.MAPPER.nullNode() : new TextNode(json);
        } else if (value.isArray()) {
            return ExactJson.MAPPER
                    .createArrayNode()
                    .addAll(value.valueStream()
                            .map(each -> value(each, elementOf(column), false, isOfPostgres))
                            .toList());
        } else if (value.isNumber() && column.kind() == TableColumn.Kind.NUMBER) {
            MathContext digits = column.type().startsWith("FLOAT") ? FLOAT_DIGITS : DOUBLE_DIGITS;
            return new DecimalNode(value.decimalValue()
                    .round(hasTolerance || !INEXACT.matcher(column.type()).matches() ? MathContext.UNLIMITED : digits)
                    .stripTrailingZeros());
        } else if (column.kind() == TableColumn.Kind.TIME) {
            return new TextNode(
                    Objects.toString(ValueType.of(column.type()).parseTime(value.asText()), value.asText()));
        } else if (!isOfPostgres && column.type().matches("(BYTES|VARBINARY).*")) {
            return new TextNode(
                    "\\x" + HexFormat.of().formatHex(Base64.getDecoder().decode(value.asText())));
        }
        return own == null || !value.isValueNode() ? value : new TextNode(own.canonicalIfValid(value.asText()));
    }
}
