package io.millrace.registry;

import io.millrace.registry.schema.SchemaType;
import io.millrace.registry.store.Subject;
import java.util.List;

/**
 * What a client did wrong, or what is not there. Clients go by the codes, and some by the words: both are those of Confluent's
 * registry, as far as it has them.
 */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What Kafka takes as one record, unless somebody has changed that. */
    static final int MAX_BYTES = 1_000_000;

    private final int status;
    private final int code;

    private RegistryException(int status, int code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** The status of the answer. */
    public int status() {
        return status;
    }

    /** Says more than the status, which are its first digits. */
    public int code() {
        return code;
    }

    public static RegistryException of(int status, String message) {
        return new RegistryException(status, status, message);
    }

    public static RegistryException noSubject(Subject subject) {
        return new RegistryException(404, 40401, "Subject '" + subject + "' not found.");
    }

    public static RegistryException noVersion(Object version) {
        return new RegistryException(404, 40402, "Version " + version + " not found.");
    }

    public static RegistryException noSchema() {
        return new RegistryException(404, 40403, "Schema not found");
    }

    public static RegistryException noSchema(int id) {
        return new RegistryException(404, 40403, "Schema " + id + " not found");
    }

    public static RegistryException subjectIsDeleted(Subject subject) {
        return new RegistryException(
                404, 40404, "Subject '" + subject + "' was soft deleted. Set permanent=true to delete permanently");
    }

    public static RegistryException subjectIsNotDeleted(Subject subject) {
        return new RegistryException(
                404, 40405, "Subject '" + subject + "' was not deleted first before being permanently deleted");
    }

    public static RegistryException versionIsDeleted(Subject subject, int version) {
        return new RegistryException(
                404,
                40406,
                "Subject '" + subject + "' Version " + version
                        + " was soft deleted. Set permanent=true to delete permanently");
    }

    public static RegistryException versionIsNotDeleted(Subject subject, int version) {
        return new RegistryException(
                404,
                40407,
                "Subject '" + subject + "' Version " + version
                        + " was not deleted first before being permanently deleted");
    }

    public static RegistryException noCompatibility(Subject subject) {
        return new RegistryException(
                404, 40408, "Subject '" + subject + "' does not have subject-level compatibility configured");
    }

    public static RegistryException noMode(Subject subject) {
        return new RegistryException(
                404, 40409, "Subject '" + subject + "' does not have subject-level mode configured");
    }

    public static RegistryException incompatible(Subject subject, List<String> obstacles) {
        return new RegistryException(
                409,
                409,
                "Schema being registered is incompatible with an earlier schema for subject \"" + subject + "\". "
                        + String.join(" ", obstacles));
    }

    public static RegistryException invalidSchema(SchemaType type, String message) {
        return new RegistryException(422, 42201, "Invalid schema of type " + type + ". " + message);
    }

    public static RegistryException invalidSchema(String message) {
        return new RegistryException(422, 42201, message);
    }

    public static RegistryException invalidVersion(String version) {
        return new RegistryException(
                422,
                42202,
                "The specified version '" + version
                        + "' is not a valid version id. Allowed values are between [1, 2^31-1] and the string \"latest\"");
    }

    public static RegistryException invalidLevel(String level) {
        return new RegistryException(
                422,
                42203,
                "Invalid compatibility level '" + level + "'. Valid values are none, backward, forward, full,"
                        + " backward_transitive, forward_transitive, and full_transitive");
    }

    public static RegistryException invalidMode(String mode) {
        return new RegistryException(
                422,
                42204,
                "Invalid mode '" + mode + "'. Valid values are READWRITE, READONLY, READONLY_OVERRIDE, and IMPORT.");
    }

    public static RegistryException notPermitted(String message) {
        return new RegistryException(422, 42205, message);
    }

    public static RegistryException isReferredTo(Subject subject, int version, Subject by, int byVersion) {
        return new RegistryException(
                422,
                42206,
                "One or more references exist to the schema of subject '" + subject + "' version " + version
                        + ", such as that of subject '" + by + "' version " + byVersion + ". Delete that one first.");
    }

    static RegistryException tooLarge(int bytes) {
        return new RegistryException(
                422,
                42209,
                "The schema takes " + bytes + " bytes in the log, and at most " + MAX_BYTES
                        + " are possible. References to other schemas make it smaller.");
    }

    public static RegistryException invalidSubject(String subject) {
        return new RegistryException(
                422, 42208, "The subject name '" + subject + "' has no letters, or has control characters.");
    }
}
