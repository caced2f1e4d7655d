package io.millrace.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.http.ApiException;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.rights.UserRights;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpQueriesTest {
    @AfterAll
    static void close() {
        Shop.closeEndpoint();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT name FROM shop_customers WHERE id = $id                            | {"id": "1", "unused": []}                     | ["Ann"]
            SELECT id FROM shop_customers WHERE credit > $least LIMIT $n              | {"least": 10.49, "n": 5}                      | [1]
            SELECT count(*) FROM shop_customers WHERE $n IS NULL OR name = $n         | {"n": {"type": "text", "value": null}}        | [2]
            SELECT count(*) FROM shop_customers WHERE $n IS NULL OR id = $n           | {"n": {"type": "text", "value": "2"}}         | [1]
            SELECT count(*) FROM shop_customers WHERE name = $n                       | {"n": "x' OR 'a' = 'a"}                       | [0]
            SELECT count(*) FROM shop_orders WHERE placed >= $from                    | {"from": "2024-05-01T09:09:00"}               | [5000]
            SELECT $to - INTERVAL '1 day'                                             | {"to": {"type": "timestamp", "value": "2024-05-02"}} | ["2024-05-01T00:00:00"]
            SELECT $a, '$a', $a$ $a $a$, $b /* $c */                                  | {"a": "$b); DROP TABLE t; --", "b": true}     | ["$b); DROP TABLE t; --","$a"," $a ",true]
            """)
    void parametersAreValues(String sql, String parameters, String row) {
        assertThat(Shop.endpoint().queries().answer(query(sql, parameters), 10).rows())
                .map(JsonNode::toString)
                .containsExactly(row);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT $contry   | {"country": 1}                            | Line 1, column 8: there is no value for the parameter $contry
            SELECT $1        | {}                                        | Line 1, column 8: there is no parameter $1
            SELECT $a        | {"a": [1]}                                | the value of the parameter $a is not valid
            SELECT $a        | {"a": {"type": "int) --", "value": 1}}    | the value of the parameter $a is not valid
            SELECT $a        | {"a": {"type": "numeric", "value": "1;"}} | parameter $a: invalid input syntax for type numeric
            SELECT * FROM $t | {"t": "shop_customers"}                   | Table '$1' does not exist
            """)
    void aMistakeNamesItsParameter(String sql, String parameters, String message) {
        assertThatThrownBy(() -> Shop.endpoint().queries().answer(query(sql, parameters), 10))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining(message);
    }

    /** The result is far too large to be collected first. */
    @Test
    void rowsAreStreamedUntilTheReceiverFails() {
        List<String> received = new ArrayList<>();
        SqlQueries.Receiver receiver = new SqlQueries.Receiver() {
            @Override
            public void start(List<SqlQueries.Column> columns, List<String> warnings) {
                received.add(columns.get(0).name());
            }

            @Override
            public void row(String json) {
                received.add(json);
                if (received.size() == 5_000) {
                    throw new IllegalStateException("the client has left");
                }
            }
        };
        SqlQueries.Query query = query("SELECT a.id FROM shop_orders a, shop_orders b", "{}");
        assertThatThrownBy(() -> Shop.endpoint().queries().stream(query, receiver))
                .hasRootCauseMessage("the client has left");
        assertThat(received).hasSize(5_000).startsWith("id");
    }

    private static SqlQueries.Query query(String sql, String parameters) {
        Map<String, JsonNode> values = new HashMap<>();
        ExactJson.tree(parameters.getBytes(UTF_8)).forEachEntry(values::put);
        return new SqlQueries.Query(sql, values, false, UserRights.ALL);
    }
}
