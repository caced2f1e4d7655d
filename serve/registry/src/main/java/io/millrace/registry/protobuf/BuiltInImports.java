package io.millrace.registry.protobuf;

import com.squareup.wire.schema.CoreLoaderKt;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files that a schema may import without a reference, as in Confluent's registry. Google's come from the jars of Wire,
 * protobuf-java and proto-google-common-protos; Confluent's are resources of this package.
 */
final class BuiltInImports {
    static final String CONFLUENT_META = "confluent/meta.proto";

    private static final Pattern GOOGLE = Pattern.compile("google/(protobuf|type)/\\w+\\.proto");
    private static final Pattern CONFLUENT = Pattern.compile("confluent/(type/)?\\w+\\.proto");

    private BuiltInImports() {}

    /** A new instance on each call, because linking modifies it; null if the file is not built in. */
    static @Nullable ProtoFile load(String path) {
        // Not through Wire's CoreLoader, which indexes every jar of the class path and fails if one has changed.
        if (CoreLoaderKt.isWireRuntimeProto(path) || GOOGLE.matcher(path).matches()) {
            return read(path, "/" + path);
        }
        return CONFLUENT.matcher(path).matches() ? read(path, path) : null;
    }

    private static @Nullable ProtoFile read(String path, String resource) {
        try (InputStream in = BuiltInImports.class.getResourceAsStream(resource)) {
            if (in == null) {
                return null;
            }
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return ProtoFile.Companion.get(ProtoParser.Companion.parse(Location.get(path), text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
