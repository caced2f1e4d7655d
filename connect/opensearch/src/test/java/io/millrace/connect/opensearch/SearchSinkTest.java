package io.millrace.connect.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.testkit.SqlRun;
import io.millrace.testkit.OpenSearchServer;
import io.millrace.testkit.SearchEngine;
import org.junit.jupiter.api.Test;

/** Tables are written to a real OpenSearch. */
class SearchSinkTest extends SearchSinkChecks {

    SearchSinkTest() {
        super("OpenSearch", "opensearch");
    }

    @Override
    SearchEngine startServer() throws Exception {
        return OpenSearchServer.start();
    }

    /** That takes a script, which the server of the other test does not know. */
    @Test
    void entriesOfAMapThatAreGoneLeave() throws Exception {
        put("/words/_doc/1", "{\"words\": {\"old\": 1}, \"note\": \"by hand\"}");
        SqlRun run = SqlRun.toEnd(numbers(1, 1000)
                + "CREATE TABLE words (id INT, words MAP<STRING, INT>, PRIMARY KEY (id) NOT ENFORCED)" + with("words")
                + "INSERT INTO words SELECT n, MAP['new', n] FROM numbers GROUP BY n;");
        assertThat(run.letters()).isEmpty();
        assertThat(document("words", "1"))
                .isEqualTo(JSON.readTree("{\"id\": 1, \"words\": {\"new\": 1}, \"note\": \"by hand\"}"));
    }

    @Test
    void anIngestPipelineSeesTheFieldsOfARowWithAMap() throws Exception {
        put("/_ingest/pipeline/shout", "{\"processors\": [{\"uppercase\": {\"field\": \"name\"}}]}");
        put("/ingested", "{\"settings\": {\"index.default_pipeline\": \"shout\"}}");
        SqlRun run = SqlRun.toEnd(numbers(1, 1000)
                + "CREATE TABLE ingested (n INT PRIMARY KEY NOT ENFORCED, name STRING, tags MAP<STRING, INT>)"
                + with("ingested") + "INSERT INTO ingested SELECT n, 'tea', MAP['x', 1] FROM numbers GROUP BY n;");
        assertThat(run.letters()).isEmpty();
        assertThat(document("ingested", "1").path("name").asText()).isEqualTo("TEA");
    }
}
