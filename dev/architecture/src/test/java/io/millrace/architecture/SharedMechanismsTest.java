package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each job has one mechanism. Every test lists the classes that use the underlying library directly: first the shared mechanism, then
 * the exceptions with their reasons.
 */
class SharedMechanismsTest {
    private static final String CONSTRUCTOR = "<init>";
    private static final String[] LAYERS = {"core", "infra", "connect", "serve", "runtime", "app"};

    @Test
    void threadsComeFromThreads() {
        assertThat(callers("java.lang.Thread", CONSTRUCTOR)).containsOnly("Threads");
        assertThat(callers("java.util.Timer", CONSTRUCTOR)).isEmpty();
        assertThat(callers(call -> call.getTargetOwner().getName().equals("java.util.concurrent.Executors")
                        && call.getName().startsWith("new")
                        && !call.getTarget().getFullName().contains(ThreadFactory.class.getName())))
                .as("executors without a thread factory")
                .isEmpty();
    }

    @Test
    void jsonMappersComeFromJson() {
        assertThat(callers(call -> switch (call.getTargetOwner().getSimpleName()) {
                    case "ObjectMapper", "JsonMapper", "JsonFactory" ->
                        Set.of(CONSTRUCTOR, "builder").contains(call.getName());
                    default -> false;
                }))
                .containsOnly(
                        "Json",
                        // These use the Jackson inside Flink, so that a job jar for a cluster needs no copy of ours.
                        "VaultSecrets");
        assertThat(callers(call -> call.getTargetOwner().getSimpleName().equals("ObjectMapper")
                        && call.getName().matches("configure|enable|disable|set[A-Z].*|register.*|addMixIn")))
                .as("classes that reconfigure a mapper")
                .containsOnly("ExactJson"); // its own copy
    }

    @Test
    void httpClientsComeFromHttpClients() {
        assertThat(callers("java.net.http.HttpClient", "newBuilder", "newHttpClient"))
                .containsOnly("HttpClients");
        assertThat(callers("javax.net.ssl.SSLContext", "getInstance")).containsOnly("TlsContexts");
        assertThat(callers("java.net.URL", "openConnection"))
                .containsOnly(
                        "LibraryFetch", // a Maven repository can be a file: URL, which HttpClient does not read
                        "ServiceClient", // an HttpClient takes longer to create than `millrace status` to run
                        "ServiceCache", // reads the service lists of jars
                        "PlannerBuild", // reads the directories of jars
                        "NeededClasses"); // reads class files from jars
    }

    @Test
    void filesAreReplacedByAtomicFile() {
        assertThat(callers("java.nio.file.Files", "move"))
                .containsOnly(
                        "AtomicFile", "FolderTable"); // an Iceberg commit must fail, not replace, if the target exists
        assertThat(callers("java.io.File", "renameTo")).isEmpty();
    }

    @Test
    void treesAreDeletedByFileTrees() {
        assertThat(callers("org.apache.flink.util.FileUtils", "deleteDirectory", "deleteDirectoryQuietly"))
                .isEmpty();
        assertThat(callers("org.apache.kafka.common.utils.Utils", "delete")).isEmpty();
        List<String> deleting = callers("java.nio.file.Files", "delete", "deleteIfExists");
        assertThat(callers("java.nio.file.Files", "walk", "walkFileTree"))
                .filteredOn(deleting::contains)
                .containsOnly("FileTrees");
    }

    @Test
    void foldersAreLockedByFolderLock() {
        assertThat(callers("java.nio.channels.FileChannel", "tryLock", "lock"))
                .containsOnly(
                        "FolderLock",
                        "FollowedFolder", // takes a shared lock
                        "CommitRecords"); // locks its log, which it writes without an interruptible channel
    }

    @Test
    void digestsComeFromCommonsCodec() {
        assertThat(callers("java.security.MessageDigest", "getInstance")).isEmpty();
    }

    @Test
    void kafkaClientsComeFromKafkaClients() {
        assertThat(callers(call -> call.getTargetOwner().getPackageName().startsWith("org.apache.kafka.clients.")
                        && switch (call.getTargetOwner().getSimpleName()) {
                            case "KafkaProducer", "KafkaConsumer" ->
                                call.getName().equals(CONSTRUCTOR);
                            case "Admin", "AdminClient" -> call.getName().equals("create");
                            default -> false;
                        }))
                .containsOnly("KafkaClients");
        assertThat(callers("org.apache.kafka.clients.NetworkClient", CONSTRUCTOR))
                .isEmpty();
    }

    /** Otherwise a new writer would fail after a quiet week, when the broker has forgotten its id. */
    @Test
    void transactionsAreWrittenByTransactionalWriterOrASink() {
        assertThat(callers("org.apache.kafka.clients.producer.Producer", "beginTransaction"))
                .containsOnly(
                        "TransactionalWriter",
                        "GatedProducer", // only passes the call on
                        "RecordProducer"); // of sinks, which reconnect after any failure, and find the outcome in their
        // markers
    }

    /** These classes of Kafka change between its releases. */
    @Test
    void onlyTheBrokerUsesKafkasLogAndServer() {
        String internal = "(kafka|org\\.apache\\.kafka\\.(storage|metadata|raft|common\\.record\\.internal))\\..*";
        assertThat(classes(type -> type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(used -> used.getTargetClass().getName().matches(internal))))
                .containsOnly(
                        "BrokerLog", // reads the log
                        "PartitionAppender", // writes it
                        "LogCompactor", // compacts it
                        // These sync it.
                        "SegmentSync",
                        "SyncedResponses",
                        "TransactionSync",
                        // These configure, start and stop the broker.
                        "Acceptors",
                        "BrokerSettings",
                        "DeletedLogs",
                        "EmbeddedBroker",
                        "Faults",
                        "LogFlusher",
                        "OwnUserAcceptor",
                        "RoleAuthorizer",
                        "SegmentRoller",
                        "ShareIsolation",
                        "TransactionDrain",
                        "ProduceClient"); // puts record batches into a request
    }

    @Test
    void internalTopicsAndHeadersAreNamedOnce() throws IOException {
        String names = "epochs?|feeds?|versions?|tables|alerts|dead-letters|audit|served|connect";
        assertThat(Product.sourcesMatching("\"(millrace\\.(" + names + ")(\\.[a-z.]*)?|_schemas)\"", LAYERS))
                .containsOnly(
                        "InternalTopics",
                        "AlertMetrics", // the metric millrace.alerts.open
                        "EpochProperty"); // a property of Iceberg tables that has the same name as the header
    }

    /** Otherwise a new connector would have to be added to a list in another module. */
    @Test
    void theRuntimeAsksConnectorsInsteadOfComparingTheirNames() throws IOException {
        assertThat(callers("io.millrace.planner.result.PlannedTable", "connector"))
                .containsOnly(
                        "TableTraits",
                        "PlannedTable", // served tables are a concept of the planner
                        "ContractNotes"); // names the connector in a message
        assertThat(Product.sourcesMatching("\"connector\"", "runtime", "app"))
                .containsOnly(
                        "CatalogOutline", // shows the option on the page, for SQL that may have no plan
                        "ClusterJar", // looks up any connector's factory
                        "DeclaredReceivers", // looks up any connector, before the table is planned
                        "Deployment", // stores the option
                        "FeedPasswords", // looks up any connector
                        "ForeignServer", // looks up any connector of a server
                        "MovedTables", // identifies a served table by its topic
                        "TableStatement", // prints a CREATE TABLE for a topic
                        "ViewEngine"); // declares the served tables that a replica's view reads
    }

    private static List<String> callers(String owner, String... methods) {
        return callers(call -> call.getTargetOwner().getName().equals(owner)
                && List.of(methods).contains(call.getName()));
    }

    /** The top-level classes with such a call or method reference. */
    private static List<String> callers(Predicate<JavaAccess<?>> isWanted) {
        return classes(type -> type.getCodeUnits().stream()
                .flatMap(SharedMechanismsTest::calls)
                .anyMatch(isWanted));
    }

    private static List<String> classes(Predicate<JavaClass> isWanted) {
        return Product.CLASSES.stream()
                .filter(isWanted)
                .map(JavaClass::getName)
                .map(name -> name.substring(name.lastIndexOf('.') + 1).replaceFirst("\\$.*", ""))
                .distinct()
                .toList();
    }

    private static Stream<JavaAccess<?>> calls(JavaCodeUnit code) {
        return Stream.concat(code.getCallsFromSelf().stream(), code.getCodeUnitReferencesFromSelf().stream());
    }
}
