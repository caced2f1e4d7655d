package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.postgres.collation.CollatedType;
import io.millrace.plan.postgres.collation.Collation;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Derives the collation of an expression as PostgreSQL does, and gives the sort keys by which the engine orders and compares its values.
 *
 * <p>An explicit {@code COLLATE} takes precedence over the collation of a column, and that over the default. Columns with different collations give a
 * result without one, which can be selected, but not compared.
 */
public final class Collations {
    /** The type of such a result. No locale has this name. */
    private static final Type INDETERMINATE = Type.of(TextType.collated(Collation.icu("?", true, "")));

    private static final Type BY_CODE_POINT = Type.of(TextType.collated(Collation.CODE_POINT));

    /** They look for a part of a text. */
    private static final Set<String> SEARCHES = Set.of(
            "strpos",
            "position",
            "replace",
            "split_part",
            "string_to_array",
            "string_to_table",
            "starts_with",
            "^@",
            "~",
            "~*",
            "!~",
            "!~*",
            "LIKE");

    private final Casts casts;
    private final KnownCollations known;

    /** @param text plain, or with a collation */
    private record Derived(Type text, boolean isExplicit) {}

    Collations(Casts casts, KnownCollations known) {
        this.casts = casts;
        this.known = known;
    }

    private static Derived derive(List<Value> operands) {
        Derived found = new Derived(Type.TEXT, false);
        for (Value operand : operands) {
            Type scalar = operand.type().scalar();
            Type text = scalar.isCollated() ? scalar : Type.TEXT;
            if (operand.origin() == Value.Origin.COLLATE) {
                if (found.isExplicit && !found.text.equals(text)) {
                    throw new Invalid("The operands have different explicit collations", "Remove one COLLATE.");
                }
                found = new Derived(text, true);
            } else if (!found.isExplicit && text.isCollated() && !text.equals(found.text)) {
                found = new Derived(found.text.isCollated() ? INDETERMINATE : text, false);
            }
        }
        return found;
    }

    /** The result of a function or an operator, with the collation of the operands if it is text. */
    public static Value derived(Value result, List<Value> operands) {
        if (result.type().scalar().kind() != Kind.TEXT) {
            return result;
        }
        Derived derived = derive(operands);
        Value value = retyped(result, derived.text);
        return derived.isExplicit ? value.from(Value.Origin.COLLATE, List.of()) : value;
    }

    /** The same for a parameter or a column, whose collation is never explicit. */
    public static Value inherited(Value value, List<Value> operands) {
        if (value.type().scalar().kind() != Kind.TEXT) {
            return value;
        }
        Value typed = retyped(value, derive(operands).text);
        if (typed.origin() != Value.Origin.COLLATE) {
            return typed;
        }
        return typed.isConstant()
                ? Literals.of(typed.value(), typed.type())
                : Value.of(typed.expression(), typed.type());
    }

    /** The common type of some values, with their common collation if it is text. */
    static Type common(Type type, List<Value> values) {
        if (type.scalar().kind() != Kind.TEXT) {
            return type;
        }
        Type text = derive(values).text;
        return text.isCollated() || type.scalar().isCollated() ? shaped(text, type) : type;
    }

    private static Type shaped(Type text, Type like) {
        return like.kind() == Kind.ARRAY ? text.array() : text;
    }

    /** A text, or an array of texts, with the collation of a type. */
    static Value retyped(Value value, Type text) {
        Type own = value.type().scalar();
        Type type = shaped(text, value.type());
        if (own.equals(text) || (!own.isCollated() && !text.isCollated())) {
            return value;
        } else if (value.isConstant()) {
            return Literals.of(value.value(), type);
        }
        return value.kind() == Kind.ARRAY ? kernel("arrayValue", type, value) : value.castTo(type);
    }

    /** {@code value COLLATE name}. */
    Value explicit(Value given, String name) {
        Type text = known.text(name);
        Value value = given.isConstant() && !text.isCollated() ? given : casts.resolved(given);
        Kind kind = value.type().scalar().kind();
        if (kind == Kind.TEXT) {
            return retyped(value, text).from(Value.Origin.COLLATE, List.of());
        } else if (kind.isString() && text.isCollated()) {
            throw Invalid.unsupported("This collation for a value of type " + value.type(), "Cast it to text.");
        } else if (kind.isString() || kind == Kind.UNKNOWN) {
            return value.from(Value.Origin.COLLATE, List.of());
        }
        throw new Invalid("A value of type " + value.type() + " cannot have a collation", "Cast it to text.");
    }

    private Collation of(Type scalar) {
        if (scalar.equals(INDETERMINATE)) {
            throw new Invalid(
                    "It cannot be determined which collation to use, because the columns have different ones",
                    "Choose one with COLLATE.");
        }

        return !scalar.isCollated()
                ? known.defaultCollation()
                : known.find(scalar.stored())
                        .orElseThrow(() -> new Invalid(
                                "The collation of this column is not known",
                                "Define it with CREATE COLLATION, or choose another with COLLATE."));
    }

    /** Whether it is a string type that is not ordered by code point. */
    boolean isLinguistic(Type type) {
        return type.kind().isString() && (type.equals(INDETERMINATE) || !of(type).isCodePointOrder());
    }

    /** The type of sort keys. They are ordered by code point, whatever the default is. */
    Type keyType() {
        return known.defaultCollation().isCodePointOrder() ? Type.TEXT : BY_CODE_POINT;
    }

    /** The name of a type for the kernels that order its values. */
    public Value orderCode(Type type) {
        return isLinguistic(type) ? code(type, of(type)) : casts.code(type);
    }

    /** The name of a type for the kernels that tell whether its values are equal. */
    Value equalityCode(Type type) {
        return type.isCollated() && type.hasSpellings() ? code(type, of(type)) : casts.code(type);
    }

    private static Value code(Type type, Collation collation) {
        return Literals.text(CollatedType.code(type.code(), collation));
    }

    /** Whether the collation of some strings, or arrays of strings, keeps the engine from comparing them as they are. */
    boolean needsKeys(List<Value> operands, boolean isOrder) {
        Collation collation = of(derive(operands).text);
        // An index of citext has the keys of its order.
        boolean isByOrder = isOrder || operands.stream().anyMatch(each -> each.kind() == Kind.CITEXT);
        return isByOrder ? !collation.isCodePointOrder() : !collation.isDeterministic();
    }

    /**
     * Gives each operand of a comparison in a form that the engine compares as PostgreSQL would.
     *
     * @param operands as they are written, before any conversion
     * @param isOrder false if only their equality counts
     */
    public UnaryOperator<Value> keys(List<Value> operands, boolean isOrder) {
        return value -> {
            Type scalar = value.type().scalar();
            if (!scalar.kind().isString() || !needsKeys(operands, isOrder)) {
                return casts.sortKey(value);
            }
            Collation collation = of(derive(operands).text);
            return kernel(
                    value.kind() == Kind.ARRAY ? "sortKeys" : "sortKey",
                    shaped(keyType(), value.type()),
                    withoutCast(value),
                    code(scalar, collation));
        };
    }

    /** So that the key of a column is the same expression wherever its collation is named, as an index needs. */
    private static Value withoutCast(Value value) {
        Expression expression = value.expression();
        if (value.kind() != Kind.TEXT
                || value.isConstant()
                || !operator(expression).equals("CAST")) {
            return value;
        }
        Value inner = Value.of(operand(expression, 0));
        return inner.kind() == Kind.TEXT
                        && (inner.type().isCollated() || value.type().isCollated())
                ? withoutCast(inner)
                : value;
    }

    /**
     * Changes the case of a text.
     *
     * @param function {@code upper}, {@code lower} or {@code initcap}
     * @param operands those that decide on the collation
     */
    Value withCase(String function, Value text, List<Value> operands) {
        Collation collation = of(derive(operands).text);
        return collation.hasSimpleCase()
                ? kernel(function, Type.TEXT, text)
                : kernel("collated" + function, Type.TEXT, text, code(Type.TEXT, collation));
    }

    /** As PostgreSQL does before version 18, it refuses to look for a part of a text whose characters can equal others. */
    static void requireSearchable(String function, List<Value> operands) {
        boolean searches = SEARCHES.contains(function)
                || function.startsWith("regexp_")
                || (function.equals("substring")
                        && operands.size() > 1
                        && !operands.get(1).kind().isNumber());
        if (searches && derive(operands).text.hasSpellings()) {
            throw Invalid.unsupported(
                    function + " with a nondeterministic collation", "Write COLLATE \"default\" after the text.");
        }
    }
}
