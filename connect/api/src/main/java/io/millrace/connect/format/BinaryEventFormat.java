package io.millrace.connect.format;

import io.millrace.connect.TableOptions;
import io.millrace.data.NotNativeException;

/** A format whose events can contain any byte, so that nothing would separate them in a file. */
public interface BinaryEventFormat extends Format {
    @Override
    default FileFormat files(TableOptions options, DecoderRequest request) {
        throw noFiles();
    }

    @Override
    default byte[] fileHeader(TableOptions options, EncoderRequest request) {
        throw noFiles();
    }

    private NotNativeException noFiles() {
        return new NotNativeException(
                "files in format '" + identifier() + "'",
                "Use it with a topic. Files can be in 'avro', 'parquet', 'json' or 'csv'.");
    }
}
