package io.millrace.plan.postgres;

import java.math.BigInteger;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A value of {@code inet} or {@code cidr}.
 *
 * @param width the bits of the address: 32 or 128
 * @param mask how many of them name the network
 */
public record Network(BigInteger address, int width, int mask) {
    private static final Pattern WITH_MASK = Pattern.compile("([\\p{XDigit}.:]{2,45})(?:/(\\d{1,3}))?");
    private static final Pattern OCTETS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern WORD = Pattern.compile("\\p{XDigit}{1,4}");
    private static final int WORDS = 8;

    public static Network parse(String text) {
        Matcher parts = WITH_MASK.matcher(text);
        require(parts.matches(), text);
        String host = parts.group(1);
        int width = host.contains(":") ? 128 : 32;
        int mask = parts.group(2) == null ? width : Integer.parseInt(parts.group(2));
        require(mask <= width, text);
        return new Network(new BigInteger(width == 32 ? octets(host, text) : words(host, text), 16), width, mask);
    }

    static String parseCidr(String text) {
        Network given = parse(text);
        if (!given.equals(given.network())) {
            throw new IllegalArgumentException(
                    "invalid cidr value: '" + text + "' has bits set to the right of the mask");
        }
        return given.withMask();
    }

    private static String octets(String host, String text) {
        require(OCTETS.matcher(host).matches(), text);
        StringBuilder hex = new StringBuilder();
        for (String octet : host.split("\\.")) {
            int value = Integer.parseInt(octet);
            require(value < 256, text);
            hex.append(HexFormat.of().toHexDigits((byte) value));
        }
        return hex.toString();
    }

    private static String words(String host, String text) {
        int gap = host.indexOf("::");
        String before = hexOf(gap < 0 ? host : host.substring(0, gap), text);
        String after = gap < 0 ? "" : hexOf(host.substring(gap + 2), text);
        int missing = 4 * WORDS - before.length() - after.length();
        require((gap < 0 ? missing == 0 : missing > 0) && host.lastIndexOf('.', host.lastIndexOf(':')) < 0, text);
        return before + "0".repeat(missing) + after;
    }

    private static String hexOf(String words, String text) {
        StringBuilder hex = new StringBuilder();
        for (String word : words.isEmpty() ? new String[0] : words.split(":", -1)) {
            hex.append(WORD.matcher(word).matches() ? "0".repeat(4 - word.length()) + word : octets(word, text));
        }
        return hex.toString();
    }

    private static void require(boolean isValid, String text) {
        if (!isValid) {
            throw ConversionKernels.invalid("inet", text);
        }
    }

    int family() {
        return width == 32 ? 4 : 6;
    }

    Network network() {
        return new Network(address.shiftRight(width - mask).shiftLeft(width - mask), width, mask);
    }

    /** The family and the bits of the network. */
    String prefix() {
        return family() + address.setBit(width).toString(2).substring(1, mask + 1);
    }

    /** A network precedes its subnets, because the slash precedes the digits. */
    String sortKey() {
        return prefix() + "/" + address.setBit(width).toString(16);
    }

    String host() {
        String dotted = IntStream.of(24, 16, 8, 0)
                .mapToObj(shift -> String.valueOf((address.intValue() >> shift) & 255))
                .collect(Collectors.joining("."));
        if (width == 32) {
            return dotted;
        }
        List<String> words = IntStream.rangeClosed(1, WORDS)
                .mapToObj(i ->
                        Integer.toHexString(address.shiftRight(width - 16 * i).intValue() & 0xffff))
                .toList();
        for (int zeros = WORDS; zeros > 1; zeros--) {
            int start = Collections.indexOfSubList(words, Collections.nCopies(zeros, "0"));
            if (start == 0 && (zeros == 6 || (zeros == 5 && words.get(5).equals("ffff")))) {
                return (zeros == 6 ? "::" : "::ffff:") + dotted;
            } else if (start >= 0) {
                return String.join(":", words.subList(0, start)) + "::"
                        + String.join(":", words.subList(start + zeros, WORDS));
            }
        }
        return String.join(":", words);
    }

    public String withMask() {
        return host() + "/" + mask;
    }

    @Override
    public String toString() {
        return mask == width ? host() : withMask();
    }
}
