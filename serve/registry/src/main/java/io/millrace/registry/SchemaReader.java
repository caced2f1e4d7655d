package io.millrace.registry;

import io.millrace.registry.avro.AvroSchema;
import io.millrace.registry.json.JsonSchema;
import io.millrace.registry.protobuf.ProtobufSchema;
import io.millrace.registry.schema.InvalidSchemaException;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ReferencedSchema;
import io.millrace.registry.store.Reference;
import io.millrace.registry.store.RegistryState;
import io.millrace.registry.store.SchemaContent;
import io.millrace.registry.store.SchemaVersion;
import io.millrace.registry.store.Subject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads schemas together with those that they refer to, and finds them again. Called with the state locked. */
final class SchemaReader {
    private static final int KEPT = 200;
    private static final int LATEST = -1;

    /** Those that were read last: clients register the same ones again and again. */
    private final Map<SchemaVersion, ParsedSchema> recent = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<SchemaVersion, ParsedSchema> eldest) {
            return size() > KEPT;
        }
    };

    /**
     * A schema that a client has sent.
     *
     * @param content as it is kept
     */
    record Candidate(ParsedSchema schema, SchemaContent content) {}

    Candidate read(RegistryState state, Subject subject, SchemaContent sent, boolean normalized) {
        SchemaContent content = withVersions(state, subject, sent);
        try {
            ParsedSchema schema = parse(content, referenced(state, subject, content));
            return new Candidate(schema, content.withText(normalized ? schema.normalizedText() : schema.text()));
        } catch (InvalidSchemaException e) {
            throw RegistryException.invalidSchema(sent.type(), String.valueOf(e.getMessage()));
        }
    }

    /** Each language brings its own libraries, which are loaded when a schema in it is read first. */
    private static ParsedSchema parse(SchemaContent content, List<ReferencedSchema> references) {
        return switch (content.type()) {
            case AVRO -> AvroSchema.parse(content.text(), references);
            case PROTOBUF -> ProtobufSchema.parse(content.text(), references);
            case JSON -> JsonSchema.parse(content.text(), references);
        };
    }

    /** A reference to the latest version is one to the version that is the latest now. */
    private static SchemaContent withVersions(RegistryState state, Subject subject, SchemaContent sent) {
        List<Reference> references = sent.references().stream()
                .map(each -> new Reference(
                        each.name(),
                        each.subject(),
                        target(state, subject, each).version()))
                .toList();
        return new SchemaContent(sent.type(), sent.text(), references, sent.metadata(), sent.ruleSet());
    }

    private static SchemaVersion target(RegistryState state, Subject from, Reference reference) {
        Subject subject = from.beside(reference.subject());
        List<SchemaVersion> versions = state.versions(subject, false);
        SchemaVersion found = reference.version() != LATEST
                ? state.version(subject, reference.version())
                : versions.isEmpty() ? null : versions.get(versions.size() - 1);
        if (found == null) {
            throw RegistryException.invalidSchema(
                    "The schema refers to '" + reference.name() + "', which should be version " + reference.version()
                            + " of subject '" + subject + "', and there is none.");
        }
        return found;
    }

    ParsedSchema read(RegistryState state, SchemaVersion version) {
        ParsedSchema known = recent.get(version);
        if (known == null) {
            SchemaContent content = version.content();
            try {
                known = parse(content, referenced(state, version.subject(), content));
            } catch (InvalidSchemaException e) {
                throw RegistryException.invalidSchema("Version " + version.version() + " of subject '"
                        + version.subject() + "' cannot be read any more. " + e.getMessage());
            }
            recent.put(version, known);
        }
        return known;
    }

    /** All that a schema refers to, each after what it refers to itself. */
    private static List<ReferencedSchema> referenced(RegistryState state, Subject subject, SchemaContent content) {
        Map<String, ReferencedSchema> found = new LinkedHashMap<>();
        collect(state, subject, content, found);
        return new ArrayList<>(found.values());
    }

    private static void collect(
            RegistryState state, Subject subject, SchemaContent content, Map<String, ReferencedSchema> found) {
        for (Reference reference : content.references()) {
            if (!found.containsKey(reference.name())) {
                SchemaVersion target = target(state, subject, reference);
                collect(state, target.subject(), target.content(), found);
                found.put(
                        reference.name(),
                        new ReferencedSchema(reference.name(), target.content().text()));
            }
        }
    }

    /** The newest version of a subject that is the same schema; null if there is none. */
    @Nullable
    SchemaVersion find(RegistryState state, Subject subject, Candidate candidate, boolean withDeleted) {
        List<SchemaVersion> versions = state.versions(subject, withDeleted);
        for (int i = versions.size() - 1; i >= 0; i--) {
            if (isSame(state, versions.get(i), candidate)) {
                return versions.get(i);
            }
        }
        return null;
    }

    /** Whoever looks for a schema need not know what else is kept with it. */
    private boolean isSame(RegistryState state, SchemaVersion version, Candidate candidate) {
        SchemaContent kept = version.content();
        SchemaContent sent = candidate.content();
        if (kept.type() != sent.type()
                || (sent.metadata() != null && !sent.metadata().equals(kept.metadata()))
                || (sent.ruleSet() != null && !sent.ruleSet().equals(kept.ruleSet()))) {
            return false;
        }
        if (Set.copyOf(kept.references()).equals(Set.copyOf(sent.references()))) {
            return kept.text().equals(sent.text())
                    || read(state, version).identity().equals(candidate.schema().identity())
                    || read(state, version).text().equals(sent.text());
        }
        // Clients that have a schema from a library send it with all that it refers to written out.
        return sent.references().isEmpty()
                && read(state, version).resolvedText().equals(candidate.schema().resolvedText());
    }
}
