package io.millrace.plan.postgres;

import io.millrace.plan.postgres.collation.Collation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * A type of PostgreSQL that is stored as its output text. Flink's catalog, stored plans and table descriptors have it as a {@code VARCHAR} whose length is
 * the largest one less the tag. That is a stored format: a tag keeps its meaning.
 */
public record TextType(int tag) {
    /** PostgreSQL's limit. */
    public static final int MAX_CHAR_LENGTH = 10_485_760;

    private static final int FIRST_CHAR = 1 << 10;
    private static final int FIRST_COLLATED = 1 << 27;
    private static final int FIRST_OPAQUE = 1 << 28;
    private static final int FIRST_ENUM = 1 << 29;
    private static final int NAMED_TAGS = 1 << 28;
    private static final List<Family> FAMILIES = List.of(Family.values());
    private static final Pattern DECLARATION = Pattern.compile("VARCHAR\\((\\d{10})\\)(?: NOT NULL)?");

    /** Up to {@link #BPCHAR}, the position is the tag, counted from 1. */
    public enum Family {
        JSONB,
        JSON,
        UUID,
        INTERVAL,
        XML,
        CITEXT,
        INET,
        CIDR,
        /** {@code char(n)}, stored with its padding. */
        BPCHAR,
        ENUM,
        /** Any other type. It is carried, and has no operations. */
        OPAQUE,
        /** {@code text} with another collation than the project's default. */
        COLLATED
    }

    /** @param family one whose types have no name of their own */
    public static TextType of(Family family) {
        return new TextType(FAMILIES.indexOf(family) + 1);
    }

    public static TextType character(int length) {
        return new TextType(FIRST_CHAR + length);
    }

    /** The labels are not a part of it, so a table keeps its type when one is added. The name has its schema, unless that is {@code public}. */
    public static TextType enumeration(String name) {
        return new TextType(FIRST_ENUM + hash(name));
    }

    public static TextType opaque(String name) {
        return new TextType(FIRST_OPAQUE + hash(name));
    }

    /** The tag has a checksum of the collation, and its last bit says whether different texts can be equal. */
    public static TextType collated(Collation collation) {
        return new TextType(FIRST_COLLATED
                + (hash(collation.code()) % FIRST_COLLATED & ~1)
                + (collation.isDeterministic() ? 0 : 1));
    }

    private static int hash(String name) {
        CRC32 checksum = new CRC32();
        checksum.update(name.getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() % NAMED_TAGS);
    }

    /** Empty for plain text and for all other types, including arrays. */
    public static Optional<TextType> of(LogicalType type) {
        return type.is(LogicalTypeRoot.VARCHAR) ? ofLength(LogicalTypeChecks.getLength(type)) : Optional.empty();
    }

    /** The same for a type as Flink SQL writes it. */
    public static Optional<TextType> parse(String declaration) {
        Matcher varchar = DECLARATION.matcher(declaration);
        return varchar.matches() ? ofLength(Integer.parseInt(varchar.group(1))) : Optional.empty();
    }

    /** A type as Flink SQL writes it, with the names of these types in place of their lengths. */
    public static String named(String declaration, Function<TextType, String> name) {
        return DECLARATION
                .matcher(declaration)
                .replaceAll(varchar -> Matcher.quoteReplacement(
                        parse(varchar.group()).map(name).orElse(varchar.group())));
    }

    private static Optional<TextType> ofLength(int length) {
        int tag = VarCharType.MAX_LENGTH - length;
        boolean isKnown = (tag > 0 && tag <= of(Family.BPCHAR).tag)
                || (tag > FIRST_CHAR && tag <= FIRST_CHAR + MAX_CHAR_LENGTH)
                || (tag >= FIRST_COLLATED && tag < FIRST_ENUM + NAMED_TAGS);
        // A round length is one that a user has written.
        return isKnown && length % 10_000_000 != 0 ? Optional.of(new TextType(tag)) : Optional.empty();
    }

    public VarCharType storage() {
        return new VarCharType(VarCharType.MAX_LENGTH - tag);
    }

    public Family family() {
        if (tag >= FIRST_OPAQUE) {
            return tag >= FIRST_ENUM ? Family.ENUM : Family.OPAQUE;
        } else if (tag >= FIRST_COLLATED) {
            return Family.COLLATED;
        }
        return tag > FIRST_CHAR ? Family.BPCHAR : FAMILIES.get(tag - 1);
    }

    public boolean isJson() {
        return family() == Family.JSON || family() == Family.JSONB;
    }

    /** Whether earlier releases stored it as plain text, so that a stored value may be invalid. */
    public boolean wasText() {
        return isJson() || family() == Family.UUID || family() == Family.XML;
    }

    /** Whether its values have another order than their texts; see {@link TypeKernels#sortKey}. */
    public boolean hasSortKey() {
        return !wasText() && family() != Family.OPAQUE;
    }

    /** Whether equal values can be stored differently, as {@code 1 day} and {@code 24:00:00} are. */
    public boolean hasSpellings() {
        return family() == Family.CITEXT
                || family() == Family.INTERVAL
                || (family() == Family.BPCHAR && length() == 0)
                || (family() == Family.COLLATED && tag % 2 == 1);
    }

    /** That of a {@code char(n)}; otherwise 0. */
    public int length() {
        return tag > FIRST_CHAR && tag < FIRST_COLLATED ? tag - FIRST_CHAR : 0;
    }

    /** Its name for {@link ConversionKernels}. */
    public String code() {
        return family() == Family.COLLATED ? "text" : family().name().toLowerCase(Locale.ROOT);
    }

    /**
     * The stored form of an input text. The labels of an enum are not known here.
     *
     * @throws IllegalArgumentException if it is not a value of this type
     */
    public String canonical(String text) {
        return length() > 0
                ? TypeKernels.paddedChar(text, length(), false)
                : (String) ConversionKernels.parseValue(text, code(), "");
    }

    /** As {@link #canonical}, but any other text stays as it is. */
    public String canonicalIfValid(String text) {
        try {
            return canonical(text);
        } catch (IllegalArgumentException | ArithmeticException e) {
            return text;
        }
    }

    /** A stored {@code json} or {@code jsonb} as one line of JSON. Older rows can have any text, which becomes a string. */
    public static String asJson(String stored) {
        try {
            return JsonValue.parse(stored).written().replace('\n', ' ').replace('\r', ' ');
        } catch (IllegalArgumentException e) {
            return JsonValue.quote(stored);
        }
    }

    @Override
    public String toString() {
        return length() > 0 ? "character(" + length() + ")" : code();
    }
}
