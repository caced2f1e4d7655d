package io.millrace.planner.postgres.value;

import io.millrace.data.NearestName;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.TypeName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;

/** Resolves the names of PostgreSQL's own types. */
final class BuiltInTypes {
    /** These are carried as text without a definition. The last four belong to common extensions. */
    private static final Set<String> OPAQUE = Set.of("""
    bit varbit box circle line lseg path point polygon macaddr macaddr8 timetz tsquery tsvector oid xid xid8 cid tid pg_lsn \
    pg_snapshot txid_snapshot int4range int8range numrange daterange tsrange tstzrange int4multirange int8multirange nummultirange \
    datemultirange tsmultirange tstzmultirange ltree vector cube halfvec""".split(" "));

    private static final Set<Type> OPAQUE_TYPES =
            OPAQUE.stream().map(name -> Type.of(TextType.opaque(name))).collect(Collectors.toUnmodifiableSet());

    private static final Set<String> WITH_OWN_JSON = Set.of("hstore", "geometry", "geography");

    private BuiltInTypes() {}

    static Optional<String> opaqueName(TextType type) {
        return Stream.concat(OPAQUE.stream(), WITH_OWN_JSON.stream())
                .filter(name -> TextType.opaque(name).equals(type))
                .findFirst();
    }

    /** Whether JSON has the values of an opaque type as strings. Composite types and some extensions have forms of their own. */
    static boolean isStringInJson(Type opaque) {
        return OPAQUE_TYPES.contains(opaque);
    }

    /** Whether it is an opaque type whose text depends on the time zone. */
    static boolean hasInstants(Type type) {
        return type.kind() == Kind.OPAQUE
                && opaqueName(type.stored())
                        .filter(name -> name.startsWith("tstz"))
                        .isPresent();
    }

    static Type resolve(TypeName name, UserTypes types) {
        List<Integer> modifiers = name.modifiers();
        List<LogicalType> parts =
                name.parts().stream().map(part -> types.resolve(part).flink()).toList();
        switch (name.name()) {
            case "array" -> {
                return Type.of(parts.get(0)).array();
            }
            case "struct" -> {
                return Type.of(RowType.of(
                        parts.toArray(LogicalType[]::new), name.fieldNames().toArray(String[]::new)));
            }
            case "map" -> {
                require(parts.size() == 2, name, "Write map(key_type, value_type).");
                return Type.of(new MapType(parts.get(0), parts.get(1)));
            }
            case "money" -> {
                require(modifiers.isEmpty(), name, "Write money without a modifier.");
                return Type.MONEY;
            }
            case "name", "jsonpath" -> {
                return Type.TEXT;
            }
            case "serial", "bigserial", "smallserial" ->
                throw name.at().unsupported("A serial column", "Use integer or bigint.");
            default -> {}
        }
        // An extension can be installed in any schema.
        String own = name.name().substring(name.name().lastIndexOf('.') + 1);
        if (OPAQUE.contains(own) || WITH_OWN_JSON.contains(own)) {
            return Type.of(TextType.opaque(own));
        } else if (own.equals("citext") && modifiers.isEmpty()) {
            return Type.of(Kind.CITEXT);
        }
        Kind kind = Stream.of(Kind.values())
                .filter(each -> each.isScalar()
                        && !each.isNamed()
                        && each.code().equals(name.name().equals("varchar") ? "text" : name.name()))
                .findFirst()
                .orElseThrow(() -> name.at().unsupported("The type '" + name.name() + "'", hintForType(name.name())));
        require(name.fieldNames().isEmpty(), name, "Write interval without fields. Only a cast can have them.");
        return modifiers.isEmpty() ? Type.of(kind) : modified(kind, name);
    }

    private static String hintForType(String name) {
        return switch (name) {
            case "string" -> "Write text.";
            default ->
                NearestName.hint(
                        name,
                        Stream.of(Kind.values())
                                .filter(kind -> kind.isScalar() && !kind.isNamed())
                                .map(kind -> kind.displayName)
                                .toList(),
                        "Define an enum with CREATE TYPE " + name + " AS ENUM (…). After CREATE TYPE " + name
                                + "; any other type is carried as text.");
        };
    }

    private static Type modified(Kind kind, TypeName name) {
        int first = name.modifiers().get(0);
        if (kind == Kind.NUMERIC) {
            int scale = name.modifiers().size() > 1 ? name.modifiers().get(1) : 0;
            require(
                    first >= 1 && first <= 1000 && scale <= first,
                    name,
                    "The precision is from 1 to 1000, and the scale from 0 to the precision.");
            return first <= Type.MAX_DIGITS
                    ? Type.withDigits(first - scale, scale)
                    : Type.numeric(Type.MAX_DIGITS, Math.min(scale, Type.FREE_SCALE));
        } else if (kind == Kind.BPCHAR) {
            require(
                    first >= 1 && first <= TextType.MAX_CHAR_LENGTH,
                    name,
                    "The length is from 1 to " + TextType.MAX_CHAR_LENGTH + ".");
            return Type.of(TextType.character(first));
        } else if (name.name().equals("varchar")) {
            require(first >= 1, name, "The length is at least 1.");
            return Type.of(new VarCharType(first));
        }
        require(
                kind.isTimestamp() || (kind == Kind.TIME && first >= 3) || (kind == Kind.INTERVAL && first == 6),
                name,
                "Write " + kind.displayName + " without a modifier.");
        return !kind.isTimestamp() ? Type.of(kind) : Type.timestamp(kind, Math.min(6, first));
    }

    private static void require(boolean condition, TypeName name, String hint) {
        if (!condition) {
            throw name.at().unsupported("This form of the type " + name.name(), hint);
        }
    }
}
