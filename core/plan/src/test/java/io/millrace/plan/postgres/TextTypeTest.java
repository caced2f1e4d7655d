package io.millrace.plan.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Stored plans, descriptors and state have these numbers and keys. */
class TextTypeTest {
    @Test
    void storedLengthsKeepTheirMeaning() {
        assertThat(IntStream.rangeClosed(1, 9)
                        .mapToObj(tag -> TextType.parse("VARCHAR(" + (Integer.MAX_VALUE - tag) + ")")
                                .orElseThrow()
                                .code()))
                .containsExactly("jsonb", "json", "uuid", "interval", "xml", "citext", "inet", "cidr", "bpchar");
        assertThat(TextType.parse("VARCHAR(2147482621)")).contains(TextType.character(2));
        assertThat(TextType.parse("VARCHAR(1531078654) NOT NULL")).contains(TextType.enumeration("shop.status"));
        assertThat(TextType.parse("VARCHAR(1709939890)")).contains(TextType.opaque("tsvector"));
        assertThat(TextType.parse("VARCHAR(2147483647)")).isEmpty();
        assertThat(TextType.parse("VARCHAR(1500000000)")).isEmpty();
    }

    @Test
    void storedSortKeysStayTheSame() {
        assertThat(TypeKernels.sortKey("done", EnumLabels.code(List.of("new", "done"))))
                .isEqualTo("0000000a");
        assertThat(TypeKernels.sortKey("1 day", "interval")).isEqualTo("800000141dd76000");
        assertThat(TypeKernels.sortKey("10.0.0.9/8", "inet")).isEqualTo("400001010/10a000009");
    }
}
