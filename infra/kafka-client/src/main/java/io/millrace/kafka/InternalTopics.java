package io.millrace.kafka;

/**
 * The names of the topics and record headers that Millrace keeps for itself. They are part of the stored format: a later release
 * must find its data under the same names.
 */
public final class InternalTopics {
    /** Compacted: for each transactional writer, the last epoch that it committed; for each served table with a key, its owner. */
    public static final String EPOCHS = "millrace.epochs";

    /** Compacted: for the topic of each feed, the position in the external system at which the feed resumes. */
    public static final String FEEDS = "millrace.feeds";

    /** Compacted: for the topic of each feed, the feed's name and which source it reads. */
    public static final String FEED_SOURCES = "millrace.feed-sources";

    /** Compacted, and written only by earlier releases: for the topic of each served table, the pipeline version whose rows it holds. */
    public static final String VERSIONS = "millrace.versions";

    /** Compacted: the columns, key and topic of each served table, for processes that run no pipeline. */
    public static final String TABLES = "millrace.tables";

    /** Compacted: how far each sequence has counted. */
    public static final String SEQUENCES = "millrace.sequences";

    /** Compacted: alerts, silences, acknowledgements and the outbox of notifications. */
    public static final String ALERTS = "millrace.alerts";

    /** Compacted: for each job on a cluster, its last status and where it may end its epochs. */
    public static final String JOBS = "millrace.jobs";

    /** Starts the topics in which state moves to a cluster or back. */
    public static final String TRANSFER_PREFIX = "millrace.transfer.";

    /** Compacted: the schema registry's store, under the name and in the format of Confluent's registry. */
    public static final String SCHEMAS = "_schemas";

    /** The records that pipelines could not decode or deliver. */
    public static final String DEAD_LETTERS = "millrace.dead-letters";

    /** Which dead letters have been resent. */
    public static final String RESENT_DEAD_LETTERS = "millrace.dead-letters.resent";

    /** The audit log. */
    public static final String AUDIT = "millrace.audit";

    /** Followed by the name of a served table; see {@link ServedFormat#topic}. */
    public static final String SERVED_PREFIX = "millrace.served.";

    /** Starts the topics in which a rename stages rows, and the {@linkplain ServedFormat#versionTopic version topics} of earlier releases. */
    public static final String VERSION_PREFIX = "millrace.version.";

    /** Followed by the id of a project: its catalog. Installations on external clusters have all rights to the shorter prefix already. */
    public static final String CATALOG_PREFIX = VERSION_PREFIX + "catalog-";

    /** Compacted: the definitions and conditions that leaders publish for read replicas. */
    public static final String IMAGES = VERSION_PREFIX + "images";

    /** Where read replicas ask their leader for a point. Its size is limited. */
    public static final String READ_REQUESTS = VERSION_PREFIX + "read-requests";

    /** Followed by the name of a table whose events are ingested into the log before they are read. */
    public static final String FEED_PREFIX = "millrace.feed.";

    /** Followed by {@code config}, {@code offset} or {@code status}: the stores of the Kafka Connect worker. */
    public static final String CONNECT_PREFIX = "millrace.connect.";

    /** The header that assigns a row of a served table to a transaction; see {@link ServedFormat.EpochHeader}. */
    public static final String EPOCH_HEADER = "millrace.epoch";

    /** The header on the rows that switch a served table to another version; see {@link ServedFormat#versionHeader}. */
    public static final String VERSION_HEADER = "millrace.version";

    /** The header on the rows that were copied when their table or one of its columns was renamed: where they were before. */
    public static final String ORIGIN_HEADER = "millrace.origin";

    private InternalTopics() {}

    /** Whether a topic is left out of listings and of topic patterns, because it only serves to switch between versions or to move state. */
    public static boolean isHidden(String topic) {
        return topic.startsWith(VERSION_PREFIX) || topic.equals(VERSIONS) || topic.startsWith(TRANSFER_PREFIX);
    }

    /** Whether a topic has the default name of a served table or a feed. The embedded broker compacts these only behind their readers. */
    public static boolean holdsRows(String topic) {
        return topic.startsWith(SERVED_PREFIX) || topic.startsWith(FEED_PREFIX);
    }
}
