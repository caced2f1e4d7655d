package io.millrace.plan.postgres.collation;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How text is ordered and compared. Plans have its {@link #code}, and types a checksum of that, so it is a stored format.
 *
 * @param locale as ICU reads it; empty if the order is that of code points
 * @param isDeterministic whether only identical texts are equal
 * @param rules ICU's tailoring rules; usually empty
 */
public record Collation(Provider provider, String locale, boolean isDeterministic, String rules) {
    /** What a project has unless it defines the collation {@link #DEFAULT_NAME}. */
    public static final Collation CODE_POINT = new Collation(Provider.CODE_POINT, "", true, "");

    public static final Collation C = new Collation(Provider.ASCII, "", true, "");
    public static final Collation UNICODE = new Collation(Provider.UNICODE, "", true, "");

    public static final String DEFAULT_NAME = "default";

    private static final String ICU_SUFFIX = "-x-icu";
    private static final String ROOT = "und";
    private static final Set<String> ASCII_LOCALES = Set.of("C", "POSIX");
    private static final Pattern LIBC_LOCALE = Pattern.compile("([a-z]{2,3})(?:[_-]([A-Z]{2}))?(?:[.@].*)?");

    public enum Provider {
        /** By code point, and only ASCII letters have a case. */
        ASCII,
        /** By code point, with Unicode's simple case mappings. */
        CODE_POINT,
        /** By code point, with Unicode's full case mappings. */
        UNICODE,
        /** A locale of the C library, which ICU's rules for its language stand in for. The case mappings are the simple ones. */
        LIBC,
        ICU
    }

    public Collation {
        if (locale.contains(":")) {
            throw new IllegalArgumentException("'" + locale + "' is not a valid locale");
        }
    }

    public static Collation icu(String locale, boolean isDeterministic, String rules) {
        return new Collation(Provider.ICU, locale.isEmpty() ? ROOT : locale, isDeterministic, rules);
    }

    /** A locale whose language cannot be told from its name, as on Windows, gets Unicode's default order. */
    public static Collation libc(String lcCollate, String lcCtype) {
        if (ASCII_LOCALES.contains(lcCollate) || lcCollate.startsWith("C.")) {
            return ASCII_LOCALES.contains(lcCtype) ? C : CODE_POINT;
        }
        Matcher name = LIBC_LOCALE.matcher(lcCollate);
        String tag = !name.matches() ? ROOT : name.group(1) + (name.group(2) == null ? "" : "-" + name.group(2));
        return new Collation(Provider.LIBC, tag, true, "");
    }

    /** One that PostgreSQL has without {@code CREATE COLLATION}, such as {@code de-AT-x-icu} or {@code de_AT.utf8}. */
    public static Optional<Collation> predefined(String name) {
        if (ASCII_LOCALES.contains(name) || name.equals("ucs_basic")) {
            return Optional.of(C);
        } else if (name.equals("pg_c_utf8") || name.matches("C\\.(utf8|UTF-8)")) {
            return Optional.of(CODE_POINT);
        } else if (name.equals("pg_unicode_fast")) {
            return Optional.of(UNICODE);
        } else if (name.equals("unicode")) {
            return Optional.of(icu(ROOT, true, ""));
        }
        Optional<Collation> named = name.endsWith(ICU_SUFFIX)
                ? Optional.of(name.substring(0, name.length() - ICU_SUFFIX.length()))
                        .filter(locale -> locale.matches("[\\w-]+"))
                        .map(locale -> icu(locale, true, ""))
                : Optional.of(name)
                        .filter(locale -> LIBC_LOCALE.matcher(locale).matches())
                        .map(locale -> libc(locale, locale));
        return named.filter(found -> IcuCollators.locales().contains(found.locale));
    }

    /** All that {@link #predefined} gives. It loads ICU only after the first three. */
    public static Stream<Collation> allPredefined() {
        return Stream.concat(
                Stream.of(C, CODE_POINT, UNICODE),
                Stream.of(Provider.ICU, Provider.LIBC)
                        .flatMap(provider -> IcuCollators.locales().stream()
                                .map(locale -> new Collation(provider, locale, true, ""))));
    }

    public static Collation parse(String code) {
        String[] parts = code.split(":", 4);
        return new Collation(
                Provider.valueOf(parts[0].toUpperCase(Locale.ROOT)),
                parts[1],
                Boolean.parseBoolean(parts[2]),
                parts[3]);
    }

    public String code() {
        return provider.name().toLowerCase(Locale.ROOT) + ":" + locale + ":" + isDeterministic + ":" + rules;
    }

    public boolean isCodePointOrder() {
        return provider == Provider.ASCII || provider == Provider.CODE_POINT || provider == Provider.UNICODE;
    }

    /** Whether {@code upper} and {@code lower} map each character by itself, in the same way for all languages. */
    public boolean hasSimpleCase() {
        return provider == Provider.CODE_POINT || provider == Provider.LIBC;
    }

    /** @throws IllegalArgumentException if ICU refuses its locale or rules */
    public Collation checked() {
        if (!isCodePointOrder()) {
            var unused = IcuCollators.of(this).sortKey("");
        }
        return this;
    }
}
