package io.millrace.registry.store;

/**
 * A schema under its subject.
 *
 * @param isDeleted whether it is only there for events that were written with it
 */
public record SchemaVersion(Subject subject, int version, int id, SchemaContent content, boolean isDeleted) {
    public SchemaVersion deleted() {
        return new SchemaVersion(subject, version, id, content, true);
    }
}
