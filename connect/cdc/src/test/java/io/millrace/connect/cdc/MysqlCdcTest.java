package io.millrace.connect.cdc;

import io.millrace.testkit.MariaDbServer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** MySQL. */
class MysqlCdcTest extends BinaryLogCases {
    @Override
    MariaDbServer startDatabase() throws Exception {
        return MariaDbServer.startMySql();
    }

    @Test
    void anUpdateThatIsLoggedAsAPartOfADocumentLeadsToACopy() throws Exception {
        database.execute("CREATE TABLE docs (id INT PRIMARY KEY, n INT, doc JSON);"
                + " INSERT INTO docs VALUES (1, 0, JSON_OBJECT('a', 1, 'b', REPEAT('x', 200)))");
        try (DeclaredTable docs = declare("docs", "id INT, n INT", Map.of())) {
            docs.await("1, 0");
            database.execute(
                    "SET binlog_row_value_options = PARTIAL_JSON; UPDATE docs SET n = 1, doc = JSON_SET(doc, '$.a', 2)");
            docs.await("1, 1");
        }
    }
}
