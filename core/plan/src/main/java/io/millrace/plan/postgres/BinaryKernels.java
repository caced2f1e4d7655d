package io.millrace.plan.postgres;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.HmacUtils;

/** Functions of {@code bytea}. Text is UTF-8. */
public final class BinaryKernels {
    private static final int BASE64_LINE = 76;
    private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
    private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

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

    /** @param algorithm as pgcrypto names it */
    public static byte[] hmac(byte[] bytes, byte[] key, String algorithm) {
        String name = algorithm.toUpperCase(Locale.ROOT);
        if (!name.matches("MD5|SHA(1|224|256|384|512)")) {
            throw new IllegalArgumentException(
                    "the supported algorithms are md5, sha1, sha224, sha256, sha384 and sha512, not " + algorithm);
        }
        // Java refuses an empty key. Every key is padded with zeros.
        return new HmacUtils("Hmac" + name, key.length == 0 ? new byte[1] : key).hmac(bytes);
    }

    /** PostgreSQL's variant of Jenkins' lookup3, as on a little-endian machine. */
    public static int hashBytes(byte[] bytes) {
        int[] state = new int[3];
        Arrays.fill(state, 0x9e3779b9 + bytes.length + 3923095);
        ByteBuffer words =
                ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + 12)).order(ByteOrder.LITTLE_ENDIAN);
        for (int block = 0; block < bytes.length / 12; block++) {
            for (int i = 0; i < 3; i++) {
                state[i] += words.getInt();
            }
            for (int i = 0; i < MIX_ROTATIONS.length; i++) {
                int last = (i + 2) % 3;
                state[i % 3] = (state[i % 3] - state[last]) ^ Integer.rotateLeft(state[last], MIX_ROTATIONS[i]);
                state[last] += state[(i + 1) % 3];
            }
        }
        state[0] += words.getInt();
        state[1] += words.getInt();
        state[2] += words.getInt() << Byte.SIZE;
        for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
            int other = state[(i + 1) % 3];
            state[(i + 2) % 3] = (state[(i + 2) % 3] ^ other) - Integer.rotateLeft(other, FINAL_ROTATIONS[i]);
        }
        return state[2];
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
