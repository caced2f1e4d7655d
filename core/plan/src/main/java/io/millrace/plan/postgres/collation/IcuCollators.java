package io.millrace.plan.postgres.collation;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.CaseMap;
import com.ibm.icu.text.Collator;
import com.ibm.icu.text.RawCollationKey;
import com.ibm.icu.text.RuleBasedCollator;
import com.ibm.icu.util.ULocale;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The only class that uses ICU, so that a job without collations runs without that library. Thread-safe.
 *
 * <p>State and indexes store these sort keys, and another version of ICU computes other ones. So an upgrade needs a new {@code PlannerRevision}, another
 * code in the plans that have a {@link CollatedType}, and other names for their indexes. {@code CollationTest} fails if the keys change.
 */
final class IcuCollators {
    private final ULocale locale;

    /** A collator locks its buffers while it computes a key, so each thread has a copy. */
    private final ThreadLocal<Collator> collators;

    private static final class Locales {
        static final SortedSet<String> ALL = Collections.unmodifiableSortedSet(
                Stream.concat(Stream.of(ULocale.ROOT), Stream.of(ULocale.getAvailableLocales()))
                        .map(ULocale::toLanguageTag)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    private IcuCollators(ULocale locale, Collator frozen) {
        this.locale = locale;
        this.collators = ThreadLocal.withInitial(frozen::cloneAsThawed);
    }

    /** @throws IllegalArgumentException if ICU refuses the locale or the rules */
    static IcuCollators of(Collation collation) {
        ULocale locale = new ULocale(collation.locale());
        try {
            Collator collator = Collator.getInstance(locale);
            if (!collation.rules().isEmpty()) {
                collator = new RuleBasedCollator(((RuleBasedCollator) collator).getRules() + collation.rules());
            }
            return new IcuCollators(locale, collator.freeze());
        } catch (Exception e) { // as the constructor for rules declares
            throw new IllegalArgumentException(
                    "ICU cannot open a collator for the locale '" + collation.locale() + "': " + e.getMessage(), e);
        }
    }

    /** The language tags of all locales. */
    static SortedSet<String> locales() {
        return Locales.ALL;
    }

    /** Has a character for each byte of ICU's key. All are above U+0001, which leaves two separators that sort first. */
    String sortKey(String text) {
        RawCollationKey key = collators.get().getRawCollationKey(text, null);
        char[] characters = new char[key.size - 1]; // without the final zero
        for (int i = 0; i < characters.length; i++) {
            characters[i] = (char) (Byte.toUnsignedInt(key.bytes[i]) + 1);
        }
        return new String(characters);
    }

    String upper(String text) {
        return UCharacter.toUpperCase(locale, text);
    }

    String lower(String text) {
        return UCharacter.toLowerCase(locale, text);
    }

    static String titleOfWord(String word) {
        return CaseMap.toTitle().wholeString().noBreakAdjustment().apply(Locale.ROOT, null, word);
    }

    String title(String text) {
        return UCharacter.toTitleCase(locale, text, null);
    }
}
