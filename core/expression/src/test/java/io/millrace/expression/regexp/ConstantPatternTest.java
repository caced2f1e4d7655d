package io.millrace.expression.regexp;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.expression.runtime.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.flink.table.runtime.functions.SqlFunctionUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConstantPatternTest {
    private static final List<String> TEXTS = List.of(
            "",
            "a",
            "abc",
            "https://www.nexmark.com/abo/item.htm?query=1&channel_id=1234",
            "channel_id=",
            "channel_ix=1",
            "10.0.0.1 - - [10/Oct/2000:13:55:36 -0700] \"GET /apache_pb.gif HTTP/1.0\" 200 2326",
            "a.b",
            "a|b",
            "]abc]",
            "äöü channel_id=ß",
            "é&channel_id=12&x",
            "aab{2}",
            "acbc",
            "abc\n",
            "abc\r\n",
            "abc\u2028",
            "x\ny=1");

    private static final List<String> PATTERNS = List.of(
            "(&|^)channel_id=([^&]*)",
            ".channel_id=(\\d+)",
            "^(\\S+) \\S+ \\S+ \\[([^\\]]+)\\] \"(\\w+) (.*?) HTTP",
            "https?://([^/]+)(/[^?]*)?",
            "channel_id=|abc",
            "(channel_id=)?a",
            "ab*c",
            "ab?c+",
            "ab{0,1}",
            "a\\.b",
            "a\\|b",
            "\\w+=",
            "\\x61b",
            "(?i)ABC",
            "(?:ab)c",
            "(?:([ab])c)*bc",
            "(a|b|ab)*+c",
            "[]abc]",
            "[^]abc]+",
            "[a[bc]]bc",
            "([)]abc)*",
            "\\Qa.b\\E",
            "ö",
            "b{2}",
            "bc$",
            "c$.",
            "(",
            "*",
            "");

    @Test
    void givesWhatFlinkGives() {
        for (String pattern : PATTERNS) {
            ConstantPattern ours = new ConstantPattern(pattern);
            for (String text : TEXTS) {
                for (int group = -1; group < 4; group++) {
                    Slice found = ours.extract(Slice.of(text), group, new Slice());
                    assertThat(found == null ? null : found.toString())
                            .as("%s in %s, group %d", pattern, text, group)
                            .isEqualTo(SqlFunctionUtils.regexpExtract(text, pattern, group));
                }
                assertThat(ours.isIn(Slice.of(text)))
                        .as("%s in %s", pattern, text)
                        .isEqualTo(pattern.isEmpty() || SqlFunctionUtils.regExp(text, pattern));
            }
        }
    }

    /** Ways to match that double with every character: Java remembers what failed. */
    @Test
    void endsSoon() {
        ConstantPattern pattern = new ConstantPattern("^(?:a|b|ab)*c");
        assertThat(pattern.isCovered()).isTrue();
        assertThat(pattern.isIn(Slice.of("ab".repeat(200) + "dc"))).isFalse();
    }

    @Test
    void readsBytesThatAreNoTextAsFlinkDoes() {
        byte[] bytes = "a?=b&".getBytes(StandardCharsets.ISO_8859_1);
        bytes[1] = (byte) 0xE2;
        String text = Slice.of(bytes).toString();
        for (String pattern : List.of("a(.)=", "=(\\w)", "([^b]+)")) {
            Slice found = new ConstantPattern(pattern).extract(Slice.of(bytes), 1, new Slice());
            assertThat(String.valueOf(found)).isEqualTo(SqlFunctionUtils.regexpExtract(text, pattern, 1));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"(?:([ab])c)*bc", "(a*)*", "a*+", "(a)\\1", "[a&&b]", "[a[b]]", "ö", "\\p{L}", "(?=a)", "(?m)^a"
            })
    void leavesToJavaWhatJavaAloneDefines(String pattern) {
        assertThat(new ConstantPattern(pattern).isCovered()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "none",
            value = {
                "(&|^)channel_id=([^&]*), channel_id=, 0, 1",
                "abc?d, ab, 0, 0",
                "\\d{2}(ab)c+d, ab, 2, 2",
                "[^a]ab, ab, 1, 1048576",
                "a\\.bc*, a.b, 0, 0",
                "ab|cd, none, 0, 0",
                "(?i)abcd, none, 0, 0",
            })
    void knowsWhatEveryMatchContains(String pattern, String literal, int leastBefore, int mostBefore) {
        Parser.Parsed parsed = Parser.parse(pattern);
        assertThat(parsed).isNotNull();
        RequiredLiteral required = RequiredLiteral.of(parsed.syntax());
        assertThat(required == null ? null : required.text()).isEqualTo(literal);
        if (required != null) {
            assertThat(required.leastBefore()).isEqualTo(leastBefore);
            assertThat(required.mostBefore()).isEqualTo(mostBefore);
        }
    }
}
