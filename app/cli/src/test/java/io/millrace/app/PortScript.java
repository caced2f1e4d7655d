package io.millrace.app;

import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.postgresql.PGConnection;

/** Two sessions that run the lines of a script. {@code ;;} separates messages, {@code B:} sends one in the second session, and {@code <<} begins the data of a COPY. */
final class PortScript implements AutoCloseable {
    private final Connection first;
    private final Connection second;
    private final Consumer<String> afterMessage;

    PortScript(String jdbcUrl) throws SQLException {
        this(jdbcUrl, message -> {});
    }

    PortScript(String jdbcUrl, Consumer<String> afterMessage) throws SQLException {
        this.afterMessage = afterMessage;
        first = connect(jdbcUrl, "simple");
        second = connect(jdbcUrl, "simple");
    }

    static Connection connect(String jdbcUrl, String mode) throws SQLException {
        return DriverManager.getConnection(
                jdbcUrl + "?sslmode=disable&preferQueryMode=" + mode, PostgresServer.USER, "");
    }

    /** The sorted rows, counts and SQLSTATEs. The message of an error is between « and ». */
    String run(String line) throws IOException {
        StringJoiner answers = new StringJoiner(" ");
        for (String message : line.split(" *;; *")) {
            try {
                send(message.startsWith("B:") ? second : first, message.replaceFirst("^B:", ""), answers);
            } catch (SQLException e) {
                answers.add(e.getSQLState() + "«" + e.getMessage() + "»");
            }
            afterMessage.accept(message.replaceFirst("^B:", ""));
        }
        return answers.toString();
    }

    static String withoutMessages(String answers) {
        return answers.replaceAll("«[^»]*»", "");
    }

    private static void send(Connection db, String message, StringJoiner answers) throws SQLException, IOException {
        String[] copy = message.split(" <<", 2);
        if (copy.length == 2) {
            answers.add(""
                    + db.unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyIn(copy[0], new StringReader(copy[1].replace('⏎', '\n'))));
            return;
        }
        try (Statement statement = db.createStatement()) {
            for (boolean hasRows = statement.execute(message);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                answers.add(hasRows ? rows(statement.getResultSet()) : "" + statement.getUpdateCount());
            }
        }
    }

    static String rows(ResultSet result) throws SQLException {
        List<String> rows = new ArrayList<>();
        while (result.next()) {
            StringJoiner row = new StringJoiner("|");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.add(result.getString(i));
            }
            rows.add(row.toString());
        }
        return rows.stream().sorted().toList().toString();
    }

    @Override
    public void close() throws SQLException {
        first.close();
        second.close();
    }
}
