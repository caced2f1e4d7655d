package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import io.millrace.connect.TableOptions;
import java.lang.reflect.InvocationTargetException;
import org.apache.flink.formats.protobuf.PbFormatOptions;

/**
 * The options of {@code protobuf}, as Flink's {@link PbFormatOptions} describe them.
 *
 * @param message what events are
 * @param ignoreParseErrors events that cannot be decoded are left out, silently
 * @param readDefaultValues what is not in a message has its default value, and is not null
 * @param nullLiteral the text for null in arrays and maps, which have none in Protobuf
 */
record ProtobufOptions(Descriptor message, boolean ignoreParseErrors, boolean readDefaultValues, String nullLiteral) {
    static ProtobufOptions read(TableOptions options) {
        return new ProtobufOptions(
                message(options.get(PbFormatOptions.MESSAGE_CLASS_NAME), options),
                options.get(PbFormatOptions.IGNORE_PARSE_ERRORS),
                options.get(PbFormatOptions.READ_DEFAULT_VALUES),
                options.get(PbFormatOptions.WRITE_NULL_STRING_LITERAL));
    }

    /** The class is usually in a jar in {@code lib/}, which the thread's class loader sees. */
    private static Descriptor message(String className, TableOptions options) {
        try {
            Class<?> message =
                    Class.forName(className, true, Thread.currentThread().getContextClassLoader());
            return (Descriptor) message.getMethod("getDescriptor").invoke(null);
        } catch (ClassNotFoundException e) {
            throw options.wrong(
                    "there is no class '" + className + "'",
                    "Put a jar with the classes that protoc has made into lib/; a message within another is Outer$Inner.");
        } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException | ClassCastException e) {
            throw options.wrong("'" + className + "' is no class that protoc has made of a message", null);
        }
    }
}
