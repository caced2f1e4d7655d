package io.millrace.connect.cdc;

import io.debezium.jdbc.JdbcConfiguration;
import io.debezium.jdbc.JdbcConnection;
import io.millrace.connect.OutputSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.Driver;

/**
 * Opens the connections of the log and of copies with the {@link OutputSettings}. Debezium's initial statements do not run on the log's
 * connection, and the driver overrides a time zone among the options of a login. Debezium creates this class by its name.
 */
public final class PostgresSessions implements JdbcConnection.ConnectionFactory {
    static final String SETTING = "database." + JdbcConfiguration.CONNECTION_FACTORY_CLASS.name();

    private final JdbcConnection.ConnectionFactory driver = JdbcConnection.patternBasedFactory(
            "jdbc:postgresql://${hostname}:${port}/${dbname}", Driver.class.getName(), Driver.class.getClassLoader());

    @Override
    public Connection connect(JdbcConfiguration config) throws SQLException {
        Connection connection = driver.connect(config);
        try (Statement statement = connection.createStatement()) {
            statement.execute(OutputSettings.postgres(false));
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }
}
