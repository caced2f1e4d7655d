package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.data.BrokerLogins;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Debezium's settings for a table of MySQL. */
class MysqlConnectorTest {
    @Test
    void theClientsOfTheSchemaHistoryLogInAtTheBroker(@TempDir Path folder) throws Exception {
        String broker = BrokerLogins.add(
                Files.writeString(folder.resolve("login"), "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN"),
                "history.invalid:9093");
        RowType type = RowType.of(new IntType());
        Map<String, String> options = Map.of(
                "connector", "mysql-cdc",
                "hostname", "db.invalid",
                "username", "u",
                "password", "p",
                "database-name", "shop",
                "table-name", "t",
                "properties.bootstrap.servers", broker);

        assertThat(new MysqlConnector()
                        .config(new TableOptions(
                                new TableDefinition("t", "t", type, List.of("f0"), List.of(), options))))
                .containsEntry("schema.history.internal.producer.security.protocol", "SASL_SSL")
                .containsEntry("schema.history.internal.consumer.sasl.mechanism", "PLAIN");
    }

    @Test
    void aMissingDriverIsReportedWithTheFolderThatIsRead() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            assertThatThrownBy(MysqlFamily::withDriver)
                    .isInstanceOfSatisfying(
                            MillraceException.class,
                            e -> assertThat(e.hint())
                                    .contains("into " + Path.of(System.getProperty("user.dir"), "lib") + " "));
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
