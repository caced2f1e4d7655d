package io.millrace.server.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives equal values the same JSON, whether a served table has written them or PostgreSQL's {@code to_json}. */
final class ComparableRows {
    private static final MathContext FLOAT_DIGITS = new MathContext(5);
    private static final MathContext DOUBLE_DIGITS = new MathContext(10);

    private final TableDescriptor table;

    private final List<Type> types;
    private final Set<String> approximate;

    ComparableRows(TableDescriptor table) {
        this.table = table;
        this.types = table.columns().stream().map(TableColumn::resolved).toList();
        this.approximate = table.columns().stream()
                .filter(this::hasTolerance)
                .map(TableColumn::name)
                .collect(Collectors.toSet());
    }

    boolean knowsAllTypes() {
        return types.stream().allMatch(type -> type.scalar().kind().isScalar());
    }

    /** The last digits of these depend on the order of additions, or on the scale that PostgreSQL chooses for a quotient. */
    private static boolean isInexact(Type type) {
        return type.kind().isFloat()
                || (type.kind() == Kind.NUMERIC
                        && type.precision() == Type.MAX_DIGITS
                        && type.scale() >= 10
                        && type.scale() < 20);
    }

    /** The columns that {@link ViewRows} is to compare with a tolerance. Other inexact values are rounded here. */
    Set<String> approximate() {
        return approximate;
    }

    private boolean hasTolerance(TableColumn column) {
        return !table.visibleKey().isEmpty()
                && !table.visibleKey().contains(column.name())
                && isInexact(column.resolved())
                && column.kind() != Kind.FLOAT4;
    }

    /** Why rows may differ although nothing is wrong; null if they may not. */
    @Nullable
    String doubt() {
        for (TableColumn column : table.columns()) {
            if (!hasTolerance(column) && isInexact(column.resolved().scalar())) {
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
            for (int i = 0; i < types.size(); i++) {
                String name = table.columns().get(i).name();
                comparable.set(name, value(row.path(name), types.get(i), approximate.contains(name), isOfPostgres));
            }
            return ExactJson.bytes(comparable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode value(JsonNode value, Type type, boolean hasTolerance, boolean isOfPostgres) {
        if (value.isNull() || value.isMissingNode()) {
            return ExactJson.MAPPER.nullNode();
        } else if (type.kind().isJson()) {
            String json = TextType.of(TextType.Family.JSONB)
                    .canonicalIfValid(isOfPostgres || !value.isTextual() ? value.toString() : value.asText());
            return json.equals("null") ? ExactJson.MAPPER.nullNode() : new TextNode(json);
        } else if (value.isArray()) {
            Type element = type.scalar();
            return ExactJson.MAPPER
                    .createArrayNode()
                    .addAll(value.valueStream()
                            .map(each -> value(each, element, false, isOfPostgres))
                            .toList());
        } else if (value.isNumber() && type.kind().isNumber()) {
            MathContext digits = hasTolerance || !isInexact(type)
                    ? MathContext.UNLIMITED
                    : type.kind() == Kind.FLOAT4 ? FLOAT_DIGITS : DOUBLE_DIGITS;
            return new DecimalNode(value.decimalValue().round(digits).stripTrailingZeros());
        } else if (type.kind().isTemporal()) {
            return new TextNode(
                    Objects.toString(ValueType.of(type.logical()).parseTime(value.asText()), value.asText()));
        } else if (!isOfPostgres && type.kind() == Kind.BYTEA) {
            return new TextNode(
                    "\\x" + HexFormat.of().formatHex(Base64.getDecoder().decode(value.asText())));
        }
        TextType own = TextType.of(type.logical()).orElse(null);
        return own == null || !value.isValueNode() ? value : new TextNode(own.canonicalIfValid(value.asText()));
    }
}
