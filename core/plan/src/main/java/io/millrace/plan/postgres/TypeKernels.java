package io.millrace.plan.postgres;

import io.millrace.plan.postgres.collation.CollatedType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The order and equality of the {@linkplain TextType types that are stored as text}. See {@link ConversionKernels} for the names of types, and {@link CollatedType} for those with a collation. */
public final class TypeKernels {
    /** No text of PostgreSQL contains it, and it sorts first. */
    private static final char SEPARATOR = 0;

    private TypeKernels() {}

    /** A text whose code points have the order and the equality of the value. */
    public static String sortKey(String value, String type) {
        if (CollatedType.isCode(type)) {
            CollatedType collated = CollatedType.of(type);
            return collated.sortKey(sortKey(value, collated.base()));
        }
        return switch (type) {
            case "text" -> value;
            case "citext" -> TextKernels.lower(value);
            case "bpchar" -> TextKernels.rtrim(value, " ");
            case "inet", "cidr" -> Network.parse(value).sortKey();
            case "interval" -> HexFormat.of().toHexDigits(Interval.parse(value).length() ^ Long.MIN_VALUE);
            default -> HexFormat.of().toHexDigits(EnumLabels.rank(value, type));
        };
    }

    public static List<@Nullable String> sortKeys(List<@Nullable String> values, String type) {
        List<@Nullable String> keys = new ArrayList<>();
        values.forEach(value -> keys.add(value == null ? null : sortKey(value, type)));
        return keys;
    }

    /** The one spelling that stands for all values that equal this one. */
    public static String normalValue(String value, String type) {
        return switch (type) {
            case "jsonb" -> JsonValue.parse(value).normalized();
            case "interval" -> IntervalKernels.elapsed(Interval.parse(value).length());
            case "citext", "bpchar" -> sortKey(value, type);
            default -> CollatedType.isCode(type) ? sortKey(value, type) : value;
        };
    }

    /** The same for the elements of an array, which can also be floating-point numbers. */
    public static List<?> normalValues(List<?> values, String type) {
        List<@Nullable Object> normal = new ArrayList<>();
        for (Object value : values) {
            if (value instanceof Number number) {
                normal.add(number.doubleValue() + 0.0);
            } else {
                normal.add(value instanceof String text ? normalValue(text, type) : null);
            }
        }
        return normal;
    }

    /** Keeps the first of equal values. */
    public static List<@Nullable String> withoutRepeats(List<@Nullable String> values, String type) {
        Set<@Nullable String> seen = new HashSet<>();
        List<@Nullable String> kept = new ArrayList<>(values);
        kept.removeIf(value -> !seen.add(value == null ? null : normalValue(value, type)));
        return kept;
    }

    /** {@code array_remove}, for a type with several spellings of a value. */
    @AcceptsNull
    public static @Nullable List<?> withoutValue(@Nullable List<?> values, @Nullable String removed, String type) {
        if (values == null || removed == null) {
            return ArrayKernels.arrayRemove(values, null);
        }
        String normal = normalValue(removed, type);
        return values.stream()
                .filter(value -> !(value instanceof String text
                        && normalValue(text, type).equals(normal)))
                .toList();
    }

    /** For {@code min} and {@code max}, which get the value back with {@link #withoutSortKey}. */
    public static String withSortKey(String value, String type) {
        return sortKey(value, type) + SEPARATOR + value;
    }

    public static String withoutSortKey(String both) {
        return both.substring(both.indexOf(SEPARATOR) + 1);
    }

    /** Takes values {@linkplain #withSortKey with their sort keys}, and keeps the first of equal ones. */
    public static List<@Nullable String> distinctValues(List<@Nullable String> values, String type) {
        List<@Nullable String> plain = new ArrayList<>();
        values.forEach(value -> plain.add(value == null ? null : withoutSortKey(value)));
        return withoutRepeats(plain, type);
    }

    public static String collatedUpper(String text, String type) {
        return CollatedType.of(type).upper(text);
    }

    public static String collatedLower(String text, String type) {
        return CollatedType.of(type).lower(text);
    }

    public static String collatedInitcap(String text, String type) {
        return CollatedType.of(type).initcap(text);
    }

    /** A text as {@code char(length)}. Only an explicit cast cuts off more than spaces. */
    public static String paddedChar(String text, int length, boolean isExplicit) {
        String cut = TextKernels.left(text, length);
        if (!isExplicit && TextKernels.rtrim(text, " ").length() > cut.length()) {
            throw new IllegalArgumentException("value too long for type character(" + length + ")");
        }
        return cut + " ".repeat(length - cut.codePointCount(0, cut.length()));
    }

    public static List<@Nullable String> paddedChars(List<@Nullable String> texts, int length) {
        List<@Nullable String> values = new ArrayList<>();
        texts.forEach(text -> values.add(text == null ? null : paddedChar(text, length, false)));
        return values;
    }

    /** See {@link EventValues}. */
    public static String eventValue(String text, int tag) {
        return new TextType(tag).canonical(text);
    }

    public static List<@Nullable String> eventValues(List<@Nullable String> texts, int tag) {
        List<@Nullable String> values = new ArrayList<>();
        texts.forEach(text -> values.add(text == null ? null : eventValue(text, tag)));
        return values;
    }

    /** True, unless it fails. */
    public static boolean domainCheck(boolean isViolated, String domain) {
        if (isViolated) {
            throw new IllegalArgumentException("value for domain " + domain + " violates its constraints");
        }
        return true;
    }

    public static String inetText(String inet) {
        return Network.parse(inet).withMask();
    }

    public static String inetHost(String inet) {
        return Network.parse(inet).host();
    }

    public static String inetNetwork(String inet) {
        return Network.parse(inet).network().withMask();
    }

    public static int inetMaskLength(String inet) {
        return Network.parse(inet).mask();
    }

    public static int inetFamily(String inet) {
        return Network.parse(inet).family();
    }

    public static String inetWithMask(String inet, int length) {
        Network given = Network.parse(inet);
        NumberKernels.require(length >= -1 && length <= given.width(), "invalid mask length: " + length);
        return new Network(given.address(), given.width(), length < 0 ? given.width() : length).toString();
    }

    public static boolean inetContains(String outer, String inner, boolean orEquals) {
        String prefix = Network.parse(outer).prefix();
        String other = Network.parse(inner).prefix();
        return other.startsWith(prefix) && (orEquals || other.length() > prefix.length());
    }

    public static boolean inetOverlaps(String left, String right) {
        return inetContains(left, right, true) || inetContains(right, left, true);
    }
}
