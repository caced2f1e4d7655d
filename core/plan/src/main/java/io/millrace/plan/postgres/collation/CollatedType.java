package io.millrace.plan.postgres.collation;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A string type with a collation, which kernels get by its {@link #code}. Thread-safe. */
public final class CollatedType {
    /** A plan that does not mention it runs without ICU. */
    public static final String PREFIX = "collate:";

    private static final char BEFORE_TIE_BREAK = 1;

    /** Clients cannot make up collations in a query, but they can create and drop them. */
    private static final int MAX_CACHED = 1_000;

    private static final Map<String, CollatedType> CACHE = new ConcurrentHashMap<>();

    private static final Pattern WORD = Pattern.compile("[\\p{IsAlphabetic}\\p{IsDigit}]+");

    private final String base;
    private final Collation collation;
    private final @Nullable IcuCollators icu;

    private CollatedType(String code) {
        int end = code.indexOf(':', PREFIX.length());
        this.base = code.substring(PREFIX.length(), end);
        this.collation = Collation.parse(code.substring(end + 1));
        this.icu = collation.isCodePointOrder() ? null : IcuCollators.of(collation);
    }

    /** @param base {@code text}, {@code citext} or {@code bpchar} */
    public static String code(String base, Collation collation) {
        return PREFIX + base + ":" + collation.code();
    }

    public static boolean isCode(String type) {
        return type.startsWith(PREFIX);
    }

    public static CollatedType of(String code) {
        CollatedType known = CACHE.get(code);
        if (known != null) {
            return known;
        } else if (CACHE.size() >= MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(code, CollatedType::new);
    }

    public String base() {
        return base;
    }

    /** A text whose code points have the order and the equality of the collation. */
    public String sortKey(String text) {
        if (icu == null) {
            return text;
        }
        return collation.isDeterministic() ? icu.sortKey(text) + BEFORE_TIE_BREAK + text : icu.sortKey(text);
    }

    public String upper(String text) {
        return icu != null
                ? icu.upper(text)
                : isAscii() ? withAsciiCase(text, true, true) : text.toUpperCase(Locale.ROOT);
    }

    public String lower(String text) {
        return icu != null
                ? icu.lower(text)
                : isAscii() ? withAsciiCase(text, false, false) : text.toLowerCase(Locale.ROOT);
    }

    public String initcap(String text) {
        if (icu != null) {
            return icu.title(text);
        }
        return isAscii()
                ? withAsciiCase(text, true, false)
                : WORD.matcher(text).replaceAll(word -> IcuCollators.titleOfWord(word.group()));
    }

    private boolean isAscii() {
        return collation.provider() == Collation.Provider.ASCII;
    }

    private static String withAsciiCase(String text, boolean startsUpper, boolean continuesUpper) {
        char[] characters = text.toCharArray();
        boolean isInWord = false;
        for (int i = 0; i < characters.length; i++) {
            char next = characters[i];
            boolean isUpper = isInWord ? continuesUpper : startsUpper;
            isInWord = next <= Byte.MAX_VALUE && Character.isLetterOrDigit(next);
            if (isInWord) {
                characters[i] = isUpper ? Character.toUpperCase(next) : Character.toLowerCase(next);
            }
        }
        return new String(characters);
    }
}
