package io.millrace.connect.opensearch;

import io.millrace.testkit.ElasticsearchServer;
import io.millrace.testkit.SearchEngine;
import org.junit.jupiter.api.Tag;

/** Tables are written to a real Elasticsearch. */
@Tag("extended")
class ElasticsearchSinkTest extends SearchSinkChecks {

    ElasticsearchSinkTest() {
        super("Elasticsearch", "elasticsearch-8");
    }

    @Override
    SearchEngine startServer() throws Exception {
        return ElasticsearchServer.start();
    }
}
