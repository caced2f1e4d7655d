package io.millrace.connect.registry;

import java.util.List;

/**
 * A schema as a registry has it.
 *
 * @param id the number that events begin with
 * @param type {@code AVRO}, {@code PROTOBUF} or {@code JSON}
 * @param text the schema
 * @param references schemas that this one names, each before those that name it
 */
public record RegisteredSchema(int id, String type, String text, List<Reference> references) {
    public RegisteredSchema {
        references = List.copyOf(references);
    }

    /**
     * A schema that another one names.
     *
     * @param name what it is called there
     */
    public record Reference(String name, String text) {}
}
