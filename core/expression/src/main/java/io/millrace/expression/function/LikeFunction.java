package io.millrace.expression.function;

import io.millrace.expression.code.CallSite;
import io.millrace.expression.code.Code;
import io.millrace.expression.runtime.LiteralSearch;
import io.millrace.expression.runtime.Slice;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.apache.flink.table.functions.SqlLikeUtils;
import org.apache.flink.table.runtime.functions.SqlLikeChainChecker;

/**
 * LIKE. Constant patterns without escapes and single-character wildcards compare bytes; other constant patterns are a
 * regular expression compiled once, and computed patterns go through Flink's library.
 */
final class LikeFunction {
    private static final Pattern PLAIN = Pattern.compile("(%?)([^%_]+)(%?)");

    private LikeFunction() {}

    static Code generate(CallSite site) {
        String pattern = site.constantString(1);
        String escape = site.size() == 3 ? site.constantString(2) : null;
        if (pattern == null || (site.size() == 3 && escape == null)) {
            String arguments = site.size() == 2 ? "$s0, $s1" : "$s0, $s1, $s2";
            return site.strict("SqlLikeUtils.like(" + arguments + ")");
        }
        Matcher plain = PLAIN.matcher(pattern);
        if (site.fastPaths() && site.size() == 2 && plain.matches()) {
            return plain(
                    site,
                    !plain.group(1).isEmpty(),
                    Slice.of(plain.group(2)),
                    !plain.group(3).isEmpty());
        }
        if (site.size() == 2 && !pattern.contains("_")) {
            boolean isPlain = !pattern.isEmpty() && !pattern.contains("%");
            String constant = isPlain
                    ? site.generator().constant(BinaryStringData.fromString(pattern), "BinaryStringData")
                    : site.generator().constant(new SqlLikeChainChecker(pattern), "SqlLikeChainChecker");
            return site.strict(isPlain ? constant + ".equals($f0)" : constant + ".check($f0)");
        }
        String emptyAsNone = escape == null || escape.isEmpty() ? null : escape;
        String regexp = SqlLikeUtils.sqlToRegexLike(pattern, emptyAsNone);
        if (site.fastPaths()) {
            return site.strict(StringFunctions.constantPattern(site, regexp) + ".isAll($0)");
        }
        String constant = site.generator().constant(Pattern.compile(regexp), "Pattern");
        return site.strict(constant + ".matcher($s0).matches()");
    }

    private static Code plain(CallSite site, boolean openStart, Slice text, boolean openEnd) {
        if (openStart && openEnd) {
            String search = site.generator().constant(new LiteralSearch(text.toByteArray()), "LiteralSearch");
            return site.total(search + ".isIn($0)");
        }
        String kernel = openStart ? "StringKernels.endsWith" : openEnd ? "StringKernels.startsWith" : "Slice.equal";
        return site.total(kernel + "($0, " + site.generator().constant(text, "Slice") + ")");
    }
}
