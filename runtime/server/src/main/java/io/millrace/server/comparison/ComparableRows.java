package io.millrace.server.comparison;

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
import java.util.List;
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

    private final List<Form> forms;

    /**
     * What a column's type means for its values.
     *
     * @param digits null unless they are numbers
     * @param time null unless they are times
     * @param element null unless they are arrays
     */
    private record Form(
            String name,
            @Nullable TextType text,
            @Nullable MathContext digits,
            @Nullable ValueType time,
            boolean isBinary,
            @Nullable Form element) {
        static Form of(TableColumn column, boolean hasTolerance) {
            String type = column.type();
            MathContext digits = hasTolerance || !INEXACT.matcher(type).matches()
                    ? MathContext.UNLIMITED
                    : type.startsWith("FLOAT") ? FLOAT_DIGITS : DOUBLE_DIGITS;
            return new Form(
                    column.name(),
                    column.textType().orElse(null),
                    column.kind() == TableColumn.Kind.NUMBER ? digits : null,
                    column.kind() == TableColumn.Kind.TIME ? ValueType.of(type) : null,
                    type.startsWith("BYTES") || type.startsWith("VARBINARY"),
                    ARRAY.matcher(type).matches() ? of(elementOf(column), false) : null);
        }
    }

    ComparableRows(TableDescriptor table) {
        this.table = table;
        this.forms = table.columns().stream()
                .map(column -> Form.of(column, hasTolerance(column)))
                .toList();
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
            for (Form form : forms) {
                comparable.set(form.name(), value(row.path(form.name()), form, isOfPostgres));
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

    private static JsonNode value(JsonNode value, Form form, boolean isOfPostgres) {
        TextType own = form.text();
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
                            .map(each -> value(each, Objects.requireNonNullElse(form.element(), form), isOfPostgres))
                            .toList());
        } else if (value.isNumber() && form.digits() != null) {
            return new DecimalNode(value.decimalValue().round(form.digits()).stripTrailingZeros());
        } else if (form.time() != null) {
            return new TextNode(Objects.toString(form.time().parseTime(value.asText()), value.asText()));
        } else if (!isOfPostgres && form.isBinary()) {
            return new TextNode(
                    "\\x" + HexFormat.of().formatHex(Base64.getDecoder().decode(value.asText())));
        }
        return own == null || !value.isValueNode() ? value : new TextNode(own.canonicalIfValid(value.asText()));
    }
}
