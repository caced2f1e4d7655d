package io.millrace.base.privileges;

/**
 * What a project says about one privilege of one reader. Kafka's ACLs have the last word unless it names the reader.
 *
 * @param isRevoked whether an ACL for that user no longer counts as a grant
 */
public record Permission(Level level, boolean isRevoked) {
    public static final Permission DEFAULT = new Permission(Level.DEFAULT, false);
    public static final Permission BY_ACL = new Permission(Level.BY_ACL, false);
    public static final Permission NONE = new Permission(Level.NONE, false);
    public static final Permission REVOKED = new Permission(Level.NONE, true);

    /** From the weakest to the strongest. */
    public enum Level {
        NONE,
        /** The topic belongs to no relation, so any ACL can allow it. */
        BY_ACL,
        /** The default privileges give it, or privileges do not concern it. */
        DEFAULT,
        /** It is granted to {@code PUBLIC}. */
        PUBLIC,
        /** It is granted to the reader, or to one of its roles. */
        NAMED
    }

    public boolean isHeld() {
        return level.compareTo(Level.DEFAULT) >= 0;
    }

    /** Whether a statement has granted it. */
    public boolean isExplicit() {
        return level == Level.PUBLIC || level == Level.NAMED;
    }

    /** For what needs both. */
    public Permission and(Permission other) {
        return new Permission(level.compareTo(other.level) <= 0 ? level : other.level, isRevoked || other.isRevoked);
    }

    /** For what needs one of the two. */
    public Permission or(Permission other) {
        return level.compareTo(other.level) >= 0 ? this : other;
    }
}
