package io.millrace.connect.format;

import io.millrace.connect.TableOptions;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** The option {@code charset} that formats have for files which are not in UTF-8 and do not say so themselves. */
public final class CharacterSets {
    private static final ConfigOption<String> CHARSET =
            ConfigOptions.key("charset").stringType().defaultValue("UTF-8");

    private CharacterSets() {}

    /** The character set of files that are read. */
    public static Charset of(TableOptions options) {
        String name = options.get(CHARSET);
        try {
            return Charset.forName(name);
        } catch (IllegalCharsetNameException | UnsupportedCharsetException e) {
            throw options.wrong(
                    "charset '" + name + "' is not known", "Common ones are UTF-8, windows-1252, Shift_JIS and GBK.");
        }
    }

    /** Fails if files are to be written in another one than UTF-8. */
    public static void written(TableOptions options) {
        if (!of(options).equals(StandardCharsets.UTF_8)) {
            throw options.wrong(
                    "files are written in UTF-8 only, not in " + options.get(CHARSET), "Leave the option charset out.");
        }
    }
}
