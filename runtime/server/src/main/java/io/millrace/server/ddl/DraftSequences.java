package io.millrace.server.ddl;

import io.millrace.app.edit.StoredSequences;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.sql.edit.Sequences;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sequences as a transaction has defined them. It shares the position of a sequence with other sessions, unless it has created or restarted it.
 *
 * @param own by name
 */
record DraftSequences(ProjectSchema project, StoredSequences shared, Map<String, Counter> own) implements Sequences {
    /** A rollback to a savepoint does not take its values back, as in PostgreSQL. */
    static final class Counter {
        private final boolean isDropped;
        private StoredSequences.@Nullable Position position;

        /** @param position null if it has none yet */
        Counter(StoredSequences.@Nullable Position position, boolean isDropped) {
            this.position = position;
            this.isDropped = isDropped;
        }

        boolean isDropped() {
            return isDropped;
        }

        StoredSequences.@Nullable Position position() {
            return position;
        }
    }

    private SequenceOptions options(String name) {
        ProjectSchema.Sequence sequence = project.sequences().get(name);
        if (sequence == null) {
            throw StoredSequences.unknown(name, project.sequences().keySet());
        }
        return sequence.options();
    }

    @Override
    public long next(String name) {
        SequenceOptions options = options(name);
        Counter counter = own.get(name);
        if (counter == null) {
            return shared.next(name, options);
        }
        StoredSequences.Position next = Objects.requireNonNullElse(
                        counter.position, new StoredSequences.Position(options.start(), false))
                .requireNext(name, options);
        counter.position = next;
        return next.value();
    }

    @Override
    public void set(String name, long value, boolean isUsed) {
        StoredSequences.Position position =
                new StoredSequences.Position(value, isUsed).requireWithin(name, options(name));
        Counter counter = own.get(name);
        if (counter == null) {
            shared.move(name, position);
        } else {
            counter.position = position;
        }
    }

    @Override
    public Optional<String> ownedBy(String table, String column) {
        return Optional.ofNullable(project.sequencesOwnedBy(table).get(column));
    }

    @Override
    public boolean exists(String name) {
        return project.sequences().containsKey(name);
    }

    /** The first value of each, by name. */
    Map<String, Long> startsOfThoseOwnedBy(String table) {
        return project.sequences().keySet().stream()
                .filter(name -> options(name).owningTable().equals(Optional.of(table)))
                .collect(Collectors.toMap(name -> name, name -> options(name).start()));
    }
}
