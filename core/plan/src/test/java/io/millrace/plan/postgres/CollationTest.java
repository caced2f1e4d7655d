package io.millrace.plan.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.postgres.collation.CollatedType;
import io.millrace.plan.postgres.collation.Collation;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Stored plans, descriptors, state and indexes have these codes, tags and keys. */
class CollationTest {
    private static final Collation ANY_CASE = Collation.icu("und-u-ks-level2", false, "");

    private static String key(Collation collation, String text) {
        return TypeKernels.sortKey(text, CollatedType.code("text", collation));
    }

    private static List<String> sorted(Collation collation, String... texts) {
        return Stream.of(texts)
                .sorted(Comparator.comparing(text -> key(collation, text)))
                .toList();
    }

    @Test
    void storedFormsStayTheSame() {
        assertThat(CollatedType.code("text", ANY_CASE)).isEqualTo("collate:text:icu:und-u-ks-level2:false:");
        assertThat(TextType.collated(ANY_CASE).storage().getLength()).isEqualTo(1995084294);
        assertThat(HexFormat.of()
                        .formatHex(key(Collation.icu("en-US", true, ""), "Aé1").getBytes(UTF_8)))
                .isEqualTo("2c34150245c2890602c39d080141c3a931");
    }

    @Test
    void soDoTheDaysOfInfinity() {
        assertThat(ConversionKernels.parseValue("infinity", "date", "")).isEqualTo(35_804_904);
        assertThat(ConversionKernels.parseValue("-infinity", "date", "")).isEqualTo(-2_454_248);
    }

    @Test
    void eachPredefinedCollationHasItsOwnType() {
        assertThat(Collation.allPredefined().map(TextType::collated).toList())
                .hasSizeGreaterThan(1000)
                .doesNotHaveDuplicates()
                .allMatch(type -> TextType.of(type.storage()).orElseThrow().family() == TextType.Family.COLLATED)
                .noneMatch(TextType::hasSpellings);
    }

    @Test
    void namesMeanWhatTheyDoInPostgres() {
        assertThat(Collation.predefined("de_AT.utf8")).contains(Collation.libc("de_AT.UTF-8", "de_AT.UTF-8"));
        assertThat(Collation.predefined("und-x-icu")).isEqualTo(Collation.predefined("unicode"));
        assertThat(Collation.predefined("xx-x-icu")).isEmpty();
        assertThat(Collation.predefined("nocase")).isEmpty();
        assertThat(Collation.libc("C", "en_US.UTF-8")).isEqualTo(Collation.CODE_POINT);
        assertThat(Collation.libc("English_United States.1252", "C").locale()).isEqualTo("und");
    }

    @Test
    void optionsTakeEffect() {
        Collation primary = Collation.icu("@colStrength=primary", false, "");
        assertThat(key(primary, "É")).isEqualTo(key(primary, "e"));
        assertThat(key(Collation.icu("@colStrength=primary", true, ""), "É"))
                .isGreaterThan(key(Collation.icu("@colStrength=primary", true, ""), "e"));
        assertThat(sorted(Collation.icu("und", true, "&z < b"), "b", "c", "z", "a"))
                .containsExactly("a", "c", "z", "b");
        assertThat(sorted(Collation.libc("sv_SE.UTF-8", "sv_SE.UTF-8"), "ä", "Z", "a"))
                .containsExactly("a", "Z", "ä");
    }
}
