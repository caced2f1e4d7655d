package io.millrace.registry.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.registry.Registry;
import io.millrace.registry.RegistryException;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.store.RegistryState;
import io.millrace.registry.store.SchemaContent;
import io.millrace.registry.store.SchemaVersion;
import io.millrace.registry.store.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/** Schemas by id, which is what events have, and lists of them. */
final class SchemaRoutes {
    private final Registry registry;

    SchemaRoutes(Registry registry) {
        this.registry = registry;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/schemas", this::list),
                Route.get("/schemas/types", call -> List.of("JSON", "PROTOBUF", "AVRO")),
                Route.get("/schemas/guids/{guid}", this::byGuid),
                Route.get("/schemas/ids/{id}", this::byId),
                Route.get("/schemas/ids/{id}/schema", call -> text(call, first(call))),
                Route.get(
                        "/schemas/ids/{id}/subjects",
                        call -> withId(call).stream()
                                .map(version -> version.subject().toString())
                                .distinct()
                                .toList()),
                Route.get(
                        "/schemas/ids/{id}/versions",
                        call -> withId(call).stream()
                                .map(version ->
                                        Map.of("subject", version.subject().toString(), "version", version.version()))
                                .toList()));
    }

    private ObjectNode byGuid(Call call) {
        UUID guid = call.guid();
        SchemaVersion version = registry.read(state -> state.withGuid(guid)).orElseThrow(RegistryException::noSchema);
        return Answers.content(version.content(), text(call, version)).put("guid", guid.toString());
    }

    private ObjectNode byId(Call call) {
        SchemaVersion version = first(call);
        SchemaContent content = version.content();
        ObjectNode answer = Answers.withGuid(call, version, Answers.content(content, text(call, version)));
        if (call.flag("fetchMaxId")) {
            answer.put("maxId", (int)
                    registry.read(state -> state.highestId(version.subject().context())));
        }
        return answer;
    }

    /** Deleted ones too: there are events that were written with them. */
    private SchemaVersion first(Call call) {
        int id = call.id();
        Subject asked = call.subjectOfId();
        return registry.read(state -> {
            List<SchemaVersion> found = state.withId(asked.context(), id);
            return found.stream()
                    .filter(version -> version.subject().equals(asked))
                    .findFirst()
                    .or(() -> found.stream().findFirst())
                    .orElseThrow(() -> RegistryException.noSchema(id));
        });
    }

    private List<SchemaVersion> withId(Call call) {
        int id = call.id();
        Subject asked = call.subjectOfId();
        boolean withDeleted = call.flag("deleted");
        return registry.read(state -> {
            List<SchemaVersion> found = state.withId(asked.context(), id);
            if (found.isEmpty()) {
                throw RegistryException.noSchema(id);
            }
            return found.stream()
                    .filter(version -> withDeleted || !version.isDeleted())
                    .filter(version ->
                            asked.name().isEmpty() || version.subject().equals(asked))
                    .toList();
        });
    }

    private String text(Call call, SchemaVersion version) {
        return text(registry, call, version);
    }

    /** {@code ?format=serialized} is for clients that do not read Protobuf's text, {@code resolved} for Avro without references. */
    static String text(Registry registry, Call call, SchemaVersion version) {
        String format = call.text("format", "");
        if (!format.equals("serialized") && !format.equals("resolved")) {
            return version.content().text();
        }
        ParsedSchema schema = registry.parse(version);
        return format.equals("resolved") ? schema.resolvedText() : schema.serializedText();
    }

    private Object list(Call call) {
        Predicate<Subject> isWanted = named(call);
        boolean withDeleted = call.flag("deleted");
        boolean isLatestOnly = call.flag("latestOnly");
        int offset = call.number("offset", 0);
        int limit = call.number("limit", -1);
        List<SchemaVersion> found = registry.read(state -> list(state, isWanted, withDeleted, isLatestOnly));
        return found.stream()
                .skip(Math.max(0, offset))
                .limit(limit < 0 ? Long.MAX_VALUE : limit)
                .map(version -> Answers.withGuid(
                        call,
                        version,
                        Answers.version(version, version.content().text())))
                .toList();
    }

    private static List<SchemaVersion> list(
            RegistryState state, Predicate<Subject> isWanted, boolean withDeleted, boolean isLatestOnly) {
        List<SchemaVersion> found = new ArrayList<>();
        for (Subject subject : state.subjects()) {
            List<SchemaVersion> versions = isWanted.test(subject) ? state.versions(subject, withDeleted) : List.of();
            found.addAll(
                    isLatestOnly && !versions.isEmpty()
                            ? versions.subList(versions.size() - 1, versions.size())
                            : versions);
        }
        return found;
    }

    /** Subjects whose names begin with {@code ?subjectPrefix}; {@code :*:} before it means those of all contexts. */
    static Predicate<Subject> named(Call call) {
        boolean isInContext = !call.context().equals(Subject.DEFAULT_CONTEXT);
        String prefix = call.text("subjectPrefix", isInContext ? "" : ":*:");
        if (prefix.startsWith(":*:")) {
            return subject -> subject.name().startsWith(prefix.substring(3));
        }
        Subject wanted = new Subject(call.context(), "").beside(prefix);
        return subject ->
                subject.context().equals(wanted.context()) && subject.name().startsWith(wanted.name());
    }
}
