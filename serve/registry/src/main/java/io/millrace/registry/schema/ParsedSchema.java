package io.millrace.registry.schema;

import java.util.List;

/** A schema that was read and makes sense. */
public interface ParsedSchema {

    /** The schema as it is kept: white space and the like do not make another schema of it. */
    String text();

    /** The same for all ways of writing one schema: by the order of what has no order, for example. */
    String normalizedText();

    /** What two schemas have in common that are the same one to clients. */
    default String identity() {
        return text();
    }

    /** The schema as it is where nothing can be referred to; {@link #text()} if the language does not have that. */
    default String resolvedText() {
        return text();
    }

    /** The schema as clients that do not read its language get it; {@link #text()} if there is no such form. */
    default String serializedText() {
        return text();
    }

    /** What keeps this schema from reading data that was written with another one of its type; nothing if it can. */
    List<Incompatibility> obstaclesToReading(ParsedSchema writer);
}
