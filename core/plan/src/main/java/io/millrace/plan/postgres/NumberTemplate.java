package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code to_char} of a number, with the patterns {@code 9 0 . , D G}, a leading {@code FM}, and symbols before and after the digits. */
final class NumberTemplate {
    private static final Pattern TEMPLATE =
            Pattern.compile("(?i)(FM)?([ $€£#(]*)([90][90,G]*)(?:([.D])([90]*))?([ %$€£)]*)");

    private NumberTemplate() {}

    static String format(BigDecimal value, String template) {
        Matcher parts = TEMPLATE.matcher(template);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "the template '" + template + "' is not supported; the supported patterns are FM 9 0 . , D G");
        }
        boolean isTrimmed = parts.group(1) != null;
        String whole = parts.group(3).replaceAll("[Gg]", ",");
        String fraction = Objects.requireNonNullElse(parts.group(5), "");
        BigDecimal rounded = value.setScale(fraction.length(), RoundingMode.HALF_UP);
        String[] digits = (rounded.abs().toPlainString() + ".").split("\\.", -1);
        String sign = rounded.signum() < 0 ? "-" : isTrimmed ? "" : " ";
        String number;
        if (digits[0].length() > whole.replace(",", "").length()) {
            number = sign + (whole + (parts.group(4) == null ? "" : "." + fraction)).replaceAll("[90]", "#");
        } else {
            String before = wholePart(digits[0].equals("0") && !fraction.isEmpty() ? "" : digits[0], whole);
            String after = isTrimmed ? withoutZeros(digits[1], fraction) : digits[1];
            number = (isTrimmed ? "" : " ".repeat(whole.length() - before.length()))
                    + sign
                    + (before.isEmpty() && after.isEmpty() ? "0" : before)
                    + (fraction.isEmpty() ? "" : "." + after);
        }
        return parts.group(2) + number + parts.group(6);
    }

    /** From the first digit, or the first 0 of the pattern. */
    private static String wholePart(String digits, String pattern) {
        StringBuilder text = new StringBuilder();
        int next = digits.length();
        int firstZero = pattern.contains("0") ? pattern.indexOf('0') : pattern.length();
        for (int at = pattern.length() - 1; at >= 0 && (next > 0 || at >= firstZero); at--) {
            text.append(pattern.charAt(at) == ',' ? ',' : next > 0 ? digits.charAt(--next) : '0');
        }
        return text.reverse().toString();
    }

    private static String withoutZeros(String digits, String pattern) {
        return digits.substring(
                0,
                Math.max(
                        pattern.lastIndexOf('0') + 1,
                        TextKernels.rtrim(digits, "0").length()));
    }
}
