package io.millrace.connect.format;

import io.millrace.connect.TableOptions;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * One kind of event ({@code 'format' = '...'}), with the option names and meanings of the Flink format of that name. Reads
 * its options from {@code options}, in which its prefix ({@code json.}, {@code value.json.}) has been taken off already;
 * all of them whether it decodes or encodes, since both are one WITH clause. Refuses at once what it does not do.
 */
public interface Format {
    /** The value of the option {@code format}. */
    String identifier();

    /** The kinds of rows that decoding gives. */
    default Set<RowKind> decodedRowKinds(TableOptions options) {
        return Set.of(RowKind.INSERT);
    }

    /** The kinds of rows that can be encoded. */
    default Set<RowKind> encodedRowKinds(TableOptions options) {
        return Set.of(RowKind.INSERT);
    }

    /** Where decoders come from, one a thread. */
    Supplier<Decoder> decoders(TableOptions options, DecoderRequest request);

    /** Where encoders come from, one a thread. */
    Supplier<Encoder> encoders(TableOptions options, EncoderRequest request);

    /** Where the encoders of files come from: of what stands in a line. */
    default Supplier<Encoder> fileEncoders(TableOptions options, EncoderRequest request) {
        return encoders(options, request);
    }

    /** Makes files of the lines that were encoded; null: they are it. */
    default @Nullable FileFinisher fileFinisher(TableOptions options, EncoderRequest request) {
        return null;
    }

    /** How files are read. Reads options that only files have as well. */
    default FileFormat files(TableOptions options, DecoderRequest request) {
        return FileFormat.lines(true, decoders(options, request));
    }

    /**
     * The columns of files that nobody has described, and the options to read them with; found by looking at their beginning.
     *
     * @param given options that somebody has given all the same, and that are not looked for
     * @param files the beginnings of some of them, at least of one
     */
    default FoundTable find(TableOptions given, List<FileSample> files) {
        throw given.wrong(
                "the columns of format '" + identifier() + "' cannot be inferred from a file",
                "Describe them with CREATE TABLE.");
    }

    /** What every file that is written begins with; mostly nothing. */
    default byte[] fileHeader(TableOptions options, EncoderRequest request) {
        return new byte[0];
    }
}
