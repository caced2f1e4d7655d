package io.millrace.serve.browse;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads Protobuf for the page; that takes a connector, which this module does not know. */
@FunctionalInterface
public interface ProtobufReaders {
    ProtobufReaders NONE = (descriptor, imports) -> message -> Optional.empty();

    /**
     * @param descriptor of a file, in base 64
     * @param imports descriptors by the names of their files, each before those that import it
     * @return gives the fields of what follows the schema's id in an event; nothing if that does not fit
     */
    Function<byte[], Optional<Map<String, Object>>> of(String descriptor, Map<String, String> imports);
}
