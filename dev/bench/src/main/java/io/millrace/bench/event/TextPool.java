package io.millrace.bench.event;

import io.millrace.connect.format.ByteSink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The texts that events share: channels with their addresses, names, and a long random text that extras are cut from. */
final class TextPool {
    static final int HOT_CHANNELS = 4;
    static final int COLD_CHANNELS = 10_000;

    /** Few enough to stay in the nearer caches. */
    private static final int LETTERS = 1 << 16;

    /** One in so many characters is special. */
    private static final int SPECIAL_EVERY = 13;

    /** What extras are cut from. */
    static final byte[] EXTRA = letters(LETTERS, 0);

    /** What names and descriptions of items are cut from. */
    static final byte[] WORDS = letters(LETTERS, SPECIAL_EVERY);

    /** Hot channels first. */
    static final TextPool CHANNELS = channels();

    /** Addresses, by channel. */
    static final TextPool URLS = urls();

    static final TextPool FIRST_NAMES =
            of("Peter", "Paul", "Luke", "John", "Saul", "Vicky", "Kate", "Julie", "Sarah", "Deiter", "Walter");
    static final TextPool LAST_NAMES =
            of("Shultz", "Abrams", "Spencer", "White", "Bartels", "Walton", "Smith", "Jones", "Noris");
    static final TextPool CITIES = of(
            "Phoenix",
            "Los Angeles",
            "San Francisco",
            "Boise",
            "Portland",
            "Bend",
            "Redmond",
            "Seattle",
            "Kent",
            "Cheyenne");
    static final TextPool STATES = of("AZ", "CA", "ID", "OR", "WA", "WY");

    private static final int MIN_LENGTH = 3;

    private final byte[][] texts;

    /** All texts end to end, and where each starts. */
    private final byte[] bytes;

    private final int[] offsets;

    private TextPool(List<byte[]> texts) {
        this.texts = texts.toArray(byte[][]::new);
        ByteSink all = new ByteSink();
        offsets = new int[texts.size() + 1];
        for (int i = 0; i < texts.size(); i++) {
            all.put(this.texts[i]);
            offsets[i + 1] = all.size();
        }
        bytes = all.toByteArray();
    }

    /** All texts end to end; not to be written to. */
    byte[] bytes() {
        return bytes;
    }

    int start(int index) {
        return offsets[index];
    }

    int end(int index) {
        return offsets[index + 1];
    }

    private static TextPool of(String... texts) {
        List<byte[]> bytes = new ArrayList<>();
        for (String text : texts) {
            bytes.add(text.getBytes(StandardCharsets.US_ASCII));
        }
        return new TextPool(bytes);
    }

    int size() {
        return texts.length;
    }

    /** A text; not to be written to. */
    byte[] get(int index) {
        return texts[index];
    }

    /** How long the text of {@link #appendRandom} is. */
    static int randomLength(long bits, int below) {
        return MIN_LENGTH + Draw.upper(bits, below - MIN_LENGTH);
    }

    /** Appends lower case letters and now and then a special character: at least three, fewer than {@code below}. */
    static void appendRandom(ByteSink sink, long bits, int below, char special) {
        int length = randomLength(bits, below);
        long letters = bits;
        for (int i = 0; i < length; i++) {
            // Sixteen bits a letter.
            letters = i % 4 == 0 ? Draw.next(bits + i) : letters >>> 16;
            int drawn = (int) (((letters & 0xFFFF) * (SPECIAL_EVERY * 26)) >>> 16);
            // Nexmark trims its texts, so a space never stands first or last.
            boolean isEdge = i == 0 || i == length - 1;
            boolean isSpecial = drawn < 26 && !(special == ' ' && isEdge);
            sink.put(isSpecial ? (byte) special : (byte) ('a' + drawn % 26));
        }
    }

    /** Lower case letters; one in {@code blankEvery} is a blank instead, none if that is 0. */
    private static byte[] letters(int length, int blankEvery) {
        byte[] letters = new byte[length];
        long bits = 1;
        for (int i = 0; i < length; i++) {
            bits = Draw.next(bits);
            boolean isBlank = blankEvery > 0 && Draw.lower(bits, blankEvery) == 0;
            letters[i] = isBlank ? (byte) ' ' : (byte) ('a' + Draw.upper(bits, 26));
        }
        return letters;
    }

    /** Where to cut a text of a length out of {@link #EXTRA} or {@link #WORDS}. */
    static int cut(long bits, int length) {
        return Draw.lower(bits, LETTERS - length);
    }

    private static TextPool channels() {
        List<byte[]> names = new ArrayList<>();
        for (String hot : List.of("Google", "Facebook", "Baidu", "Apple")) {
            names.add(hot.getBytes(StandardCharsets.US_ASCII));
        }
        for (int i = 0; i < COLD_CHANNELS; i++) {
            names.add(String.format(Locale.ROOT, "channel-%d", i).getBytes(StandardCharsets.US_ASCII));
        }
        return new TextPool(names);
    }

    private static TextPool urls() {
        List<byte[]> urls = new ArrayList<>();
        ByteSink url = new ByteSink();
        for (int i = 0; i < HOT_CHANNELS + COLD_CHANNELS; i++) {
            url.clear();
            url.putAscii("https://www.nexmark.com/");
            for (int directory = 0; directory < 3; directory++) {
                appendRandom(url, Draw.bits(i, directory), 5, '_');
                url.put((byte) '/');
            }
            url.putAscii("item.htm?query=1");
            int channel = i - HOT_CHANNELS;
            if (channel >= 0 && Draw.upper(Draw.bits(i, 3), 10) > 0) {
                url.putAscii("&channel_id=");
                url.putDecimal(Math.abs(Integer.reverse(channel)));
            }
            urls.add(url.toByteArray());
        }
        return new TextPool(urls);
    }
}
