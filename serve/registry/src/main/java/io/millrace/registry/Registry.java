package io.millrace.registry;

import io.millrace.registry.SchemaReader.Candidate;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.store.Mode;
import io.millrace.registry.store.RegistryState;
import io.millrace.registry.store.SchemaVersion;
import io.millrace.registry.store.SchemasTopic;
import io.millrace.registry.store.SchemasTopic.Change;
import io.millrace.registry.store.Settings;
import io.millrace.registry.store.Subject;
import io.millrace.registry.store.TopicRecord;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What can be asked of the registry, and done to it.
 *
 * <p>Another registry over the same topic may have written a moment ago. So nobody is told that something is not there before all of
 * the topic has been read.
 */
public final class Registry implements AutoCloseable {
    private final String bootstrapServers;
    private final SchemaReader reader = new SchemaReader();
    private @Nullable SchemasTopic opened;
    private boolean isClosed;

    public Registry(String bootstrapServers) {
        this.bootstrapServers = bootstrapServers;
    }

    /** Opened by the first who needs it, and tried again by the next one while the log is away. */
    private synchronized SchemasTopic topic() {
        if (isClosed) {
            throw new IllegalStateException("The registry is closed.");
        }
        if (opened == null) {
            opened = new SchemasTopic(bootstrapServers);
        }
        return opened;
    }

    /** Answers a question about what is there. */
    public <T> T read(Function<RegistryState, T> question) {
        SchemasTopic topic = topic();
        try {
            return topic.read(question);
        } catch (RegistryException e) {
            topic.catchUp();
            return topic.read(question);
        }
    }

    /**
     * Makes a schema the next version of a subject, unless it is one already.
     *
     * @return that version
     * @throws RegistryException if it does not get on with the versions before, or makes no sense
     */
    public SchemaVersion register(Subject subject, SchemaRequest request, boolean isNormalized) {
        Registration registration = new Registration(reader, subject, request, isNormalized);
        SchemaVersion existing = read(registration::existing);
        return existing != null ? existing : topic().write(registration::decide);
    }

    /** The version of a subject that is this schema. */
    public SchemaVersion lookUp(Subject subject, SchemaRequest request, boolean isNormalized, boolean withDeleted) {
        return read(state -> {
            if (state.versions(subject, withDeleted).isEmpty()) {
                throw RegistryException.noSubject(subject);
            }
            boolean isAlwaysNormalized =
                    Boolean.TRUE.equals(state.settingsFor(subject).normalize());
            Candidate candidate = reader.read(state, subject, request.content(), isNormalized || isAlwaysNormalized);
            SchemaVersion found = reader.find(state, subject, candidate, withDeleted);
            if (found == null) {
                throw RegistryException.noSchema();
            }
            return found;
        });
    }

    /** What keeps a schema from being the next one after these versions, a sentence each; nothing if it could be. */
    public List<String> obstacles(
            Subject subject,
            SchemaRequest request,
            boolean isNormalized,
            Function<RegistryState, List<SchemaVersion>> versions) {
        Registration registration = new Registration(reader, subject, request, isNormalized);
        return read(state -> registration.obstacles(state, versions.apply(state)));
    }

    /** A schema with what only its own language knows about it. */
    public ParsedSchema parse(SchemaVersion version) {
        return read(state -> reader.read(state, version));
    }

    /** Deletes a version, or the latest one; which one that was. */
    public int deleteVersion(Subject subject, VersionNumber version, boolean isForGood) {
        return topic().write(state -> new Deletion(subject, isForGood).version(state, version));
    }

    /** Deletes all versions of a subject; which ones there were. */
    public List<Integer> deleteSubject(Subject subject, boolean isForGood) {
        return topic().write(new Deletion(subject, isForGood)::subject);
    }

    /** Changes what is said, and leaves the rest as it was; null forgets it. What was said before. */
    public @Nullable Settings set(Subject subject, @Nullable Settings settings) {
        return topic().write(state -> {
            if (state.modeFor(subject).isReadOnly()) {
                throw RegistryException.notPermitted("Subject " + subject + " is in read-only mode");
            }
            Settings before = state.settings(subject);
            Settings next = settings == null || before == null ? settings : settings.or(before);
            return new Change<>(before, List.of(TopicRecord.of(subject, next)));
        });
    }

    /**
     * Changes the mode; null forgets it.
     *
     * @param isForced whether schemas may come from elsewhere beside those that are there
     * @return the mode before
     */
    public @Nullable Mode set(Subject subject, @Nullable Mode mode, boolean isForced) {
        return topic().write(state -> {
            boolean hasSchemas = state.subjects().stream()
                    .anyMatch(each -> (subject.name().isEmpty() || each.equals(subject))
                            && (subject.equals(Subject.GLOBAL) || each.context().equals(subject.context()))
                            && !state.versions(each, false).isEmpty());
            if (mode == Mode.IMPORT && hasSchemas && !isForced && state.modeFor(subject) != Mode.IMPORT) {
                throw RegistryException.notPermitted(
                        "Cannot import since found existing subjects; force=true allows it");
            }
            return new Change<>(state.mode(subject), List.of(TopicRecord.of(subject, mode)));
        });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (opened != null) {
            opened.close();
        }
    }
}
