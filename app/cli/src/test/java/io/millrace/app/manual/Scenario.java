package io.millrace.app.manual;

import java.util.List;
import java.util.Map;

/**
 * Provides what the {@code Needs} blocks of a page need, runs them, and checks their effects.
 *
 * @param page its path in the repository
 */
record Scenario(String page, Body body) {
    /** For references in the examples. */
    static final Map<String, String> ENVIRONMENT =
            Map.of("DB_PASSWORD", "password-of-the-test", "MODEL_KEY", "key-of-the-test");

    /** In the order in which they run. The last two change the tutorial's tables and restart the server. */
    static final List<Scenario> ALL = List.of(
            new Scenario("docs/reference/http.md", ClientScenarios::changeStream),
            new Scenario("docs/reference/sql-port.md", ClientScenarios::subscribe),
            new Scenario("docs/reference/kafka-clients.md", ClientScenarios::shareGroup),
            new Scenario("docs/reference/models.md", ModelScenario::run),
            new Scenario("docs/reference/connectors/cdc.md", DatabaseScenarios::cdcReference),
            new Scenario("docs/reference/import.md", DatabaseScenarios::importReference),
            new Scenario("docs/reference/connectors/jdbc.md", DatabaseScenarios::jdbc),
            new Scenario("docs/reference/connectors/redis.md", ConnectorScenarios::redis),
            new Scenario("docs/reference/connectors/mqtt.md", ConnectorScenarios::mqtt),
            new Scenario("docs/reference/connectors/webhook.md", ConnectorScenarios::webhook),
            new Scenario("docs/reference/connectors/files.md", ConnectorScenarios::bucket),
            new Scenario("docs/reference/connectors/iceberg.md", ConnectorScenarios::iceberg),
            new Scenario("docs/guides/java-functions.md", LibraryScenarios::javaFunctions),
            new Scenario("docs/guides/python-functions.md", LibraryScenarios::pythonFunctions),
            new Scenario("docs/guides/changes.md", RewindScenario::run),
            new Scenario("docs/reference/connectors/kafka-connect.md", LibraryScenarios::kafkaConnect));

    interface Body {
        void run(ScenarioRun run) throws Exception;
    }
}
