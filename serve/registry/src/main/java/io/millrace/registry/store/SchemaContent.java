package io.millrace.registry.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.registry.schema.SchemaType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What has one id, however often it is registered.
 *
 * @param metadata what clients keep with it; the registry only looks for it
 * @param ruleSet rules that clients carry out
 */
public record SchemaContent(
        SchemaType type,
        String text,
        List<Reference> references,
        @Nullable JsonNode metadata,
        @Nullable JsonNode ruleSet) {
    public SchemaContent {
        references = List.copyOf(references);
    }

    public SchemaContent withText(String newText) {
        return new SchemaContent(type, newText, references, metadata, ruleSet);
    }
}
