package io.millrace.app.projects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.ServedFormat;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start reads the rows of an editable table only if they or its definition may have changed behind its back. */
@Tag("slow")
class CheckedTablesTest {
    private static final String CHECKED = "The stored rows of table stock are compared";

    @TempDir
    private Path folder;

    @Test
    void rowsAreCheckedOnlyAfterAChange() throws Exception {
        define("n > 0");
        try (Server server = start()) {
            awaitAnswer(server, "INSERT INTO stock (n) VALUES (1), (2), (3)", "");
            server.stop();
        }
        try (Server server = start()) {
            awaitAnswer(server, "SELECT sum(n) FROM stock", "6");
            assertThat(server.log()).doesNotContain(CHECKED);
        }
        try (Server server = start()) {
            awaitAnswer(server, "INSERT INTO stock (n) VALUES (4)", "");
            assertThat(server.log()).as("after a kill without writes").doesNotContain(CHECKED);
        }
        try (Server server = start()) {
            awaitAnswer(server, "SELECT sum(n) FROM stock", "10");
            assertThat(server.log()).contains(CHECKED);
            server.stop();
        }

        define("n > 1");
        try (Server server = start()) {
            awaitMisfit(server);
            define("n > 0");
            awaitAnswer(server, "INSERT INTO stock (n) VALUES (5)", "");
            server.producer()
                    .send(new ProducerRecord<>(
                            ServedFormat.topic("stock"),
                            "{\"id\":99}".getBytes(UTF_8),
                            "{\"id\":99,\"n\":0}".getBytes(UTF_8)))
                    .get();
            server.stop();
        }
        try (Server server = start()) {
            awaitMisfit(server);
        }
    }

    @Test
    void anUnusedSequenceStillBeginsAfterTheStoredValues() throws Exception {
        define("n > 0");
        try (Server server = start()) {
            awaitAnswer(server, "INSERT INTO stock VALUES (7, 1)", "");
            server.stop();
        }
        try (Server server = start()) {
            awaitAnswer(server, "INSERT INTO stock (n) VALUES (2) RETURNING id", "8");
        }
    }

    private void define(String condition) throws IOException {
        Files.writeString(
                folder.resolve("stock.sql"),
                "SET 'table.sql-dialect' = 'postgres'; CREATE TABLE stock (id serial PRIMARY KEY, n int CHECK ("
                        + condition + "));");
    }

    private Server start() throws Exception {
        return new Server(folder, 0, List.of("-Dmillrace.log=INFO"));
    }

    private static void awaitAnswer(Server server, String statement, String answer) throws Exception {
        Await.until(statement, Server.LIMIT, () -> server.ask(statement).equals(answer));
    }

    private static void awaitMisfit(Server server) throws Exception {
        Await.until("the rows are refused", Server.LIMIT, () -> server.log().contains("do not fit this definition"));
    }
}
