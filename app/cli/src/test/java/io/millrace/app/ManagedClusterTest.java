package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicAdmin;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that somebody else runs: it limits the settings of topics, has a default size for them, and forgets idle transactional ids. */
@Tag("slow")
class ManagedClusterTest {
    private static final String WITHOUT_RIGHTS = "may-not-create";

    private static EmbeddedBroker broker;

    /** The limits of Confluent Cloud on sizes, and that of MSK Serverless on {@code segment.ms}. */
    public static final class Limits implements CreateTopicPolicy {
        @Override
        public void validate(RequestMetadata request) {
            Map<String, String> settings = request.configs();
            if (!request.topic().startsWith("__")
                    && (settings.containsKey("segment.ms")
                            || Long.parseLong(settings.getOrDefault("segment.bytes", "1073741824")) < 50 << 20
                            || Long.parseLong(settings.getOrDefault("max.message.bytes", "0")) > 8 << 20)) {
                throw new PolicyViolationException("Request parameters do not satisfy the configured policy.");
            }
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    /** Lets one client create nothing, and {@code millrace check} not use what is named after its rights. */
    public static final class Administrators extends StandardAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            return actions.stream()
                    .map(action -> isDenied(request.clientId(), action)
                            ? AuthorizationResult.DENIED
                            : AuthorizationResult.ALLOWED)
                    .toList();
        }

        private static boolean isDenied(String client, Action action) {
            String name = action.resourcePattern().name();
            if (client.startsWith("millrace-check")) {
                return name.startsWith("no-rights")
                        || (name.equals("read-only") && action.operation() == AclOperation.WRITE)
                        || (action.operation() == AclOperation.CREATE && !name.startsWith("millrace."));
            }
            return action.operation() == AclOperation.CREATE && client.startsWith(WITHOUT_RIGHTS);
        }

        @Override
        public AuthorizationResult authorizeByResourceType(
                AuthorizableRequestContext request, AclOperation operation, ResourceType type) {
            return AuthorizationResult.ALLOWED;
        }
    }

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort()
                .withBrokerSettings(Map.of(
                        "create.topic.policy.class.name", Limits.class.getName(),
                        "authorizer.class.name", Administrators.class.getName(),
                        "log.retention.bytes", "100000000",
                        "transactional.id.expiration.ms", "2000",
                        "transaction.remove.expired.transaction.cleanup.interval.ms", "100")));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aTopicThatExistsNeedsNoRightToCreateIt() throws Exception {
        try (Topics administrator = Topics.of(broker);
                Admin admin = KafkaClients.of(broker.bootstrapServers(), WITHOUT_RIGHTS)
                        .admin()) {
            administrator.create(TopicSpec.of("given").compacted());
            TopicAdmin topics = new TopicAdmin(admin, Await.LIMIT);

            assertThat(topics.createIfMissing(CompactedTopic.newMarkerTopic("given")))
                    .isFalse();
            assertThatThrownBy(() -> topics.createIfMissing(CompactedTopic.newMarkerTopic("missing")))
                    .hasMessageContainingAll("topic 'missing'", "cleanup.policy=compact");
        }
    }

    @Test
    @Tag("extended")
    void tablesRunWithinTheLimitsAndAreWrittenAfterAQuietTime(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("a.sql"), """
                CREATE TABLE hubs (code STRING PRIMARY KEY);
                CREATE TABLE events (id INT) WITH ('connector' = 'datagen', 'number-of-rows' = '1');
                CREATE MATERIALIZED VIEW seen AS SELECT id FROM events;""");
        try (RunningFolder up = new RunningFolder(folder, 1, "--broker", broker.bootstrapServers());
                Topics topics = Topics.of(broker);
                Admin admin = KafkaClients.of(broker.bootstrapServers(), "test").admin()) {
            Await.until(
                    "the view has its row", () -> up.text("/api/tables/seen").contains("\"id\":"));
            assertThat(topics.describe("millrace.served.seen").config())
                    .containsEntry("retention.bytes", "-1")
                    .containsEntry("max.message.bytes", Integer.toString(8 << 20));

            Await.until(
                    "the table is open", () -> write(folder, "DELETE FROM hubs").equals("DELETE 0\n"));
            Await.until(
                    "its id is forgotten",
                    () -> admin.listTransactions().all().get().stream()
                            .noneMatch(listed -> listed.transactionalId().equals("millrace-edits-hubs")));
            assertThat(write(folder, "INSERT INTO hubs VALUES ('a')")).isEqualTo("INSERT 0 1\n");
        }
    }

    @Test
    void checkListsWhatAProjectNeedsAndLacks(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("a.sql"), """
                CREATE TABLE a (id INT) WITH ('connector' = 'kafka', 'topic' = 'readable;absent;no-rights', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'properties.group.id' = 'no-rights');
                CREATE TABLE b (id INT) WITH ('connector' = 'kafka', 'topic' = 'read-only', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'sink.transactional-id-prefix' = 'no-rights');
                INSERT INTO b SELECT id FROM a;
                CREATE MATERIALIZED VIEW ids AS SELECT id FROM a;""");
        try (Topics administrator = Topics.of(broker)) {
            administrator.create(TopicSpec.of("readable"));
            administrator.create(TopicSpec.of("read-only"));

            CommandRun run = CommandRun.of("check", folder.toString(), "--broker", broker.bootstrapServers());

            assertThat(run.out().replaceAll(" {2,}", "|").lines())
                    .as(run.err())
                    .contains(
                            "topic|readable|Read, DescribeConfigs|ok",
                            "topic|absent|Read, DescribeConfigs|MISSING: the topic",
                            "topic|no-rights|Read, DescribeConfigs|MISSING: Read, DescribeConfigs",
                            "topic|read-only|Write|MISSING: Write",
                            "topic|millrace.served.ids|Read, Write, Create, Delete, DescribeConfigs|can be created; Kafka does not list the rights",
                            "group|millrace-leader-*|Read|visible; Kafka does not list the rights",
                            "group|no-rights|Read|MISSING: Read",
                            "transactional id|no-rights-*|Write|MISSING: Write",
                            "transactional id|millrace-*|Write|visible; Kafka does not list the rights");
            assertThat(run.exitCode()).isEqualTo(2);
            assertThat(administrator.list()).doesNotContain("millrace.served.ids", "absent");
        }
    }

    private static String write(Path folder, String statement) {
        CommandRun run = CommandRun.of("sql", "--project", folder.toString(), statement);
        return run.exitCode() == 0 ? run.out() : run.err();
    }
}
