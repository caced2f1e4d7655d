package io.millrace.connect.cdc;

import io.debezium.config.Configuration;
import io.debezium.connector.binlog.jdbc.ConnectionConfiguration;
import io.debezium.connector.mariadb.jdbc.MariaDbConnectionConfiguration;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;

/** MySQL and MariaDB have the same protocol, but their logs differ, and Debezium has a connector for each. */
final class MysqlFamily implements DebeziumConnector {
    private static final String MARIADB = "io.debezium.connector.mariadb.MariaDbConnector";
    private static final String MYSQL = "io.debezium.connector.mysql.MySqlConnector";
    private static final String MYSQL_CONNECTIONS = "io.debezium.connector.mysql.jdbc.MySqlConnectionConfiguration";
    private static final String DRIVER = "com.mysql.cj.jdbc.Driver";
    private static final int TIMEOUT_MILLIS = 10_000;

    /** How a packet begins that refuses the connection; it has no version. */
    private static final int REFUSAL = 0xff;

    private static final int LONGEST_GREETING = 1_000;

    @Override
    public Found find(Map<String, String> config) throws Exception {
        String version = version(config.get("database.hostname"), Integer.parseInt(config.get("database.port")));
        if (version.contains("MariaDB")) {
            return new Found(
                    MARIADB,
                    null,
                    () -> catalog(config, new MariaDbConnectionConfiguration(Configuration.from(config))));
        }
        ClassLoader classes = withDriver();
        return new Found(
                MYSQL,
                classes,
                () -> catalog(
                        config,
                        Class.forName(MYSQL_CONNECTIONS, true, classes)
                                .asSubclass(ConnectionConfiguration.class)
                                .getConstructor(Configuration.class)
                                .newInstance(Configuration.from(config))));
    }

    /** Connects as Debezium does, with its login and TLS settings. */
    private static Catalog catalog(Map<String, String> config, ConnectionConfiguration connections)
            throws SQLException {
        return new MysqlCatalog(config, connections.factory().connect(connections.config()));
    }

    /** A server says its version before anybody has to say who he is. */
    static String version(String host, int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            DataInputStream input = new DataInputStream(socket.getInputStream());
            int length = input.read() | input.read() << 8 | input.read() << 16;
            if (length < 0 || length > LONGEST_GREETING) {
                throw new IOException("there is no MySQL or MariaDB at " + host + ":" + port);
            }
            input.readByte(); // the number of the packet
            byte[] greeting = input.readNBytes(length);
            String text = new String(greeting, 1, length - 1, StandardCharsets.UTF_8);
            if ((greeting[0] & 0xff) == REFUSAL) {
                throw new IOException("the database does not accept the connection: " + text.substring(2));
            }
            return text.substring(0, Math.max(0, text.indexOf(0)));
        }
    }

    /** Debezium's classes for MySQL, seen from where its driver is: in {@code lib/}, among the jars of users. */
    static ClassLoader withDriver() {
        ClassLoader users = Thread.currentThread().getContextClassLoader();
        try {
            Class.forName(DRIVER, false, users);
        } catch (ClassNotFoundException e) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "the MySQL driver is not installed",
                    "Put mysql-connector-j-9.7.0.jar (Maven: com.mysql:mysql-connector-j) into "
                            + Path.of("lib").toAbsolutePath()
                            + " and restart Millrace, which reads lib/ of its working directory and of its installation."
                            + " The driver is under the GPL, so it is not included.",
                    e);
        }
        return new ClassesAgain(MYSQL, users);
    }
}
