package io.millrace.server.catalog;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.millrace.app.edit.StoredSequences;
import io.millrace.app.rules.Protection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of a change. It is recorded before it runs, and runs again after a crash, so it must be idempotent. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Step.WriteFiles.class, name = "write-files"),
    @JsonSubTypes.Type(value = Step.DeleteTable.class, name = "delete-table"),
    @JsonSubTypes.Type(value = Step.ReplaceRows.class, name = "restore-rows"),
    @JsonSubTypes.Type(value = Step.WriteRows.class, name = "write-rows"),
    @JsonSubTypes.Type(value = Step.Rename.class, name = "rename"),
    @JsonSubTypes.Type(value = Step.DeleteTopic.class, name = "delete-topic"),
    @JsonSubTypes.Type(value = Step.SetSequence.class, name = "set-sequence"),
    @JsonSubTypes.Type(value = Step.SetProtection.class, name = "set-protection"),
    @JsonSubTypes.Type(value = Step.DropPolicy.class, name = "drop-policy"),
    @JsonSubTypes.Type(value = Step.DropPrivileges.class, name = "drop-privileges")
})
public sealed interface Step {
    /** Whether rows that are written to a table before this step would be lost. */
    default boolean overwrites(String name) {
        return false;
    }

    /** A file's text before and after a change; null if it does not exist. The path is relative to the project's folder. */
    record FileEdit(
            String path, @Nullable String before, @Nullable String after) {}

    record WriteFiles(List<FileEdit> edits) implements Step {}

    /**
     * Deletes the rows of a table that the files no longer define.
     *
     * @param pipeline whose state is deleted too; null for an editable table
     */
    record DeleteTable(String table, @Nullable String pipeline) implements Step {
        @Override
        public boolean overwrites(String name) {
            return table.equals(name);
        }
    }

    /**
     * Gives an editable table other rows in a new topic, which its readers read from the start.
     *
     * @param copy the topic with those rows
     * @param version names the definition that they fit
     * @param topicId a topic with this id is kept instead; earlier releases recorded it for a rollback
     */
    record ReplaceRows(String table, String copy, String version, String topicId) implements Step {
        @Override
        public boolean overwrites(String name) {
            return table.equals(name);
        }
    }

    /**
     * Has an editable table take the definition of its file, and keeps or creates its topic.
     *
     * @param copy a topic with all the rows that the table is to have; null if it has them
     */
    record WriteRows(String table, @Nullable String copy) implements Step {
        @Override
        public boolean overwrites(String name) {
            return table.equals(name);
        }
    }

    /** Passes the identity of a relation to its new name. */
    record Rename(String from, String to) implements Step {}

    record DeleteTopic(String topic) implements Step {}

    /** @param position null deletes it */
    record SetSequence(String name, StoredSequences.@Nullable Position position) implements Step {}

    /** @param protection null ends the table's row-level security */
    record SetProtection(String table, Protection.@Nullable Table protection) implements Step {}

    record DropPolicy(String table, String policy) implements Step {}

    /** Forgets the privileges on a relation that has been dropped. */
    record DropPrivileges(String relation) implements Step {}
}
