package io.millrace.plan.postgres;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;

/** Functions of {@code bytea}. Text is UTF-8. */
public final class BinaryKernels {
    private static final int BASE64_LINE = 76;

    private BinaryKernels() {}

    public static int byteCount(byte[] bytes) {
        return bytes.length;
    }

    public static byte[] joinedBytes(byte[] left, byte[] right) {
        return ByteBuffer.allocate(left.length + right.length)
                .put(left)
                .put(right)
                .array();
    }

    public static byte[] convertTo(String text, String encoding) {
        requireUtf8(encoding);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static String convertFrom(byte[] bytes, String encoding) {
        requireUtf8(encoding);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("invalid byte sequence for encoding UTF8", e);
        }
    }

    private static void requireUtf8(String encoding) {
        if (!encoding.equalsIgnoreCase("utf8") && !encoding.equalsIgnoreCase("utf-8")) {
            throw new IllegalArgumentException("the only supported encoding is UTF8, not " + encoding);
        }
    }

    public static byte[] digest(byte[] bytes, String algorithm) {
        return DigestUtils.getDigest(algorithm).digest(bytes);
    }

    public static String md5(byte[] bytes) {
        return HexFormat.of().formatHex(digest(bytes, "MD5"));
    }

    public static String encode(byte[] bytes, String format) {
        if (!isBase64(format)) {
            return HexFormat.of().formatHex(bytes);
        }
        String text = Base64.getMimeEncoder(BASE64_LINE, new byte[] {'\n'}).encodeToString(bytes);
        boolean endsLine = bytes.length > 0 && bytes.length % (BASE64_LINE / 4 * 3) == 0;
        return endsLine ? text + "\n" : text;
    }

    public static byte[] decode(String text, String format) {
        String digits = text.replaceAll("[ \t\r\n]", "");
        if (!isBase64(format)) {
            return HexFormat.of().parseHex(digits);
        } else if (digits.length() % 4 != 0) {
            throw new IllegalArgumentException("invalid base64 end sequence");
        }
        return Base64.getDecoder().decode(digits);
    }

    private static boolean isBase64(String format) {
        if (!format.equalsIgnoreCase("hex") && !format.equalsIgnoreCase("base64")) {
            throw new IllegalArgumentException("the supported formats are hex and base64, not " + format);
        }
        return format.equalsIgnoreCase("base64");
    }

    /** The text of a {@code bytea}, in hexadecimal or with octal escapes. */
    static byte[] parse(String text) {
        if (text.startsWith("\\x")) {
            return decode(text.substring(2), "hex");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int start = 0;
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', start)) {
            bytes.writeBytes(text.substring(start, at).getBytes(StandardCharsets.UTF_8));
            boolean isBackslash = text.startsWith("\\", at + 1);
            start = Math.min(text.length(), at + (isBackslash ? 2 : 4));
            String octal = isBackslash ? "134" : text.substring(at + 1, start);
            if (!octal.matches("[0-3][0-7][0-7]")) {
                throw ConversionKernels.invalid("bytea", text);
            }
            bytes.write(Integer.parseInt(octal, 8));
        }
        bytes.writeBytes(text.substring(start).getBytes(StandardCharsets.UTF_8));
        return bytes.toByteArray();
    }
}
