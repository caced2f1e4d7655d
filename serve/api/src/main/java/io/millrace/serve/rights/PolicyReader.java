package io.millrace.serve.rights;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.access.Claims;
import io.millrace.base.PolicyCast;
import io.millrace.base.RowPolicy;
import io.millrace.base.RowPolicy.Comparison;
import io.millrace.base.RowPolicy.Kind;
import io.millrace.base.RowPolicy.Operand;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowFilter;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A reader as row policies see it: a user's name, or the claims of a token. */
public record PolicyReader(@Nullable String user, @Nullable Claims claims) {
    /** One spelling for each integer, so that the subject {@code 007} is not customer 7. */
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?");

    /** Why a policy does not fit the columns of its table. */
    public static Optional<String> mismatch(TableDescriptor table, RowPolicy policy) {
        for (Comparison comparison :
                policy.alternatives().stream().flatMap(List::stream).toList()) {
            if (comparison.left().kind() != Kind.COLUMN) {
                continue;
            }
            String name = comparison.left().parts().get(0);
            TableColumn column = table.column(name);
            String subject = "Policy '" + policy.name() + "' of table '" + table.name() + "' ";
            if (column == null) {
                return Optional.of(subject + "names a column '" + name + "' that does not exist");
            } else if (comparison.operator() != RowPolicy.Operator.NULL
                    && comparison.right().kind() == Kind.CONSTANT
                    && new PolicyReader(null, null)
                            .text(comparison.right())
                            .filter(value -> fits(column, value))
                            .isEmpty()) {
                return Optional.of(subject + "compares column '" + name + "' with a constant of another type");
            } else if (column.kind() != TableColumn.Kind.TEXT
                    && !comparison.right().casts().stream().allMatch(PolicyCast::converts)) {
                return Optional.of(subject + "compares column '" + name
                        + "' with a cast that policies do not support; cast to a built-in type");
            }
        }
        return Optional.empty();
    }

    /** The rows that these policies give the reader; null if none of them is meant for it, or one does not fit the table. */
    @Nullable
    RowCondition rowsOf(TableDescriptor table, List<RowPolicy> policies) {
        List<RowPolicy> own = policies.stream().filter(this::isMeant).toList();
        if (own.stream().allMatch(RowPolicy::restrictive)
                || policies.stream().anyMatch(policy -> mismatch(table, policy).isPresent())) {
            return null;
        }
        RowCondition permitted = new RowCondition(own.stream()
                .filter(policy -> !policy.restrictive())
                .flatMap(policy -> bind(table, policy).stream())
                .toList());
        return own.stream()
                .filter(RowPolicy::restrictive)
                .map(policy -> new RowCondition(bind(table, policy)))
                .reduce(permitted, RowCondition::and);
    }

    private boolean isMeant(RowPolicy policy) {
        return policy.roles().stream()
                .anyMatch(role -> role.equals(RowPolicy.TOKENS)
                        ? claims != null
                        : role.equals(RowPolicy.PUBLIC) || role.equals(user));
    }

    private List<List<RowFilter>> bind(TableDescriptor table, RowPolicy policy) {
        List<List<RowFilter>> alternatives = new ArrayList<>();
        for (List<Comparison> comparisons : policy.alternatives()) {
            List<RowFilter> filters = new ArrayList<>();
            boolean canHold = true;
            for (Comparison comparison : comparisons) {
                canHold &= comparison.left().kind() == Kind.COLUMN
                        ? filter(table, comparison).map(filters::add).orElse(false)
                        : holds(comparison);
            }
            if (canHold) {
                alternatives.add(filters);
            }
        }
        return alternatives;
    }

    /** Empty if no row passes: a claim is missing, or is not of the column's type. */
    private Optional<RowFilter> filter(TableDescriptor table, Comparison comparison) {
        TableColumn column =
                Objects.requireNonNull(table.column(comparison.left().parts().get(0)));
        Optional<String> value =
                switch (comparison.operator()) {
                    case NULL -> text(comparison.right());
                    case IN ->
                        elements(comparison.right())
                                .filter(each -> fits(column, each))
                                .map(each -> '"' + each.replace("\"", "\"\"") + '"')
                                .reduce((left, right) -> left + "," + right);
                    default -> text(comparison.right()).filter(each -> fits(column, each));
                };
        return value.map(text -> new RowFilter(
                column, RowFilter.Comparison.valueOf(comparison.operator().name()), text));
    }

    private boolean holds(Comparison comparison) {
        Optional<String> left = text(comparison.left());
        Optional<String> right = text(comparison.right());
        return switch (comparison.operator()) {
            // A cast that fails gives no NULL: in PostgreSQL, it is an error.
            case NULL ->
                left.isPresent() == beforeCasts(comparison.left()).isPresent()
                        && right.equals(Optional.of(String.valueOf(left.isEmpty())));
            case IN -> left.isPresent() && elements(comparison.right()).anyMatch(left.get()::equals);
            case EQ -> left.isPresent() && left.equals(right);
            case NE -> left.isPresent() && right.isPresent() && !left.equals(right);
            case LT, LTE, GT, GTE -> false; // these are parsed only with a column
        };
    }

    private Optional<String> text(Operand operand) {
        Optional<String> value = beforeCasts(operand);
        for (PolicyCast cast : operand.casts()) {
            value = value.flatMap(cast::apply);
        }
        return value;
    }

    private Optional<String> beforeCasts(Operand operand) {
        return switch (operand.kind()) {
            case USER -> Optional.ofNullable(user);
            case CLAIM ->
                Optional.of(claim(operand))
                        .filter(value -> !value.isNull() && !value.isMissingNode())
                        .map(value -> value.isValueNode() ? value.asText() : value.toString());
            case CONSTANT, COLUMN -> Optional.of(operand.parts().get(0));
        };
    }

    /** What jsonb's {@code ?} looks at, and also the numbers of an array. */
    private Stream<String> elements(Operand operand) {
        JsonNode value = claim(operand);
        return value.isObject()
                ? value.propertyStream().map(Map.Entry::getKey)
                : (value.isArray() ? value.valueStream() : Stream.of(value))
                        .filter(each -> each.isTextual() || each.isNumber())
                        .map(JsonNode::asText);
    }

    private JsonNode claim(Operand operand) {
        JsonNode value = claims == null ? MissingNode.getInstance() : claims.values();
        for (String field : operand.parts()) {
            value = value.path(field);
        }
        return value;
    }

    private static boolean fits(TableColumn column, String value) {
        try {
            var unused = new RowFilter(
                    column,
                    RowFilter.Comparison.EQ,
                    column.textType().map(type -> type.canonical(value)).orElse(value));
        } catch (QueryException | IllegalArgumentException e) {
            return false;
        }
        return switch (column.kind()) {
            case NUMBER -> NUMBER.matcher(value).matches();
            case BOOLEAN -> value.equals("true") || value.equals("false");
            case TIME, TEXT -> true;
        };
    }
}
