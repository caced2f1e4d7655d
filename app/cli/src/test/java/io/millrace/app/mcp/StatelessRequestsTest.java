package io.millrace.app.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client of the revision without a handshake. */
class StatelessRequestsTest {
    private static final String META =
            "'_meta':{'io.modelcontextprotocol/protocolVersion':'2026-07-28','io.modelcontextprotocol/clientCapabilities':{}}";

    private Writer requests;
    private BufferedReader responses;

    private JsonNode ask(String method, String parameters) throws IOException {
        requests.write("\n{'jsonrpc':'2.0','id':7,'method':'%s','params':{%s}}\n"
                .formatted(method, parameters)
                .replace('\'', '"'));
        requests.flush();
        return Json.mapper().readTree(responses.readLine());
    }

    @Test
    void everyRequestIsAnswered(@TempDir Path folder) throws Exception {
        Pipe in = Pipe.open();
        Pipe out = Pipe.open();
        requests = Channels.newWriter(in.sink(), UTF_8);
        responses = new BufferedReader(Channels.newReader(out.source(), UTF_8));
        FutureTask<Void> server = new FutureTask<>(() -> {
            try (Pipe.SourceChannel source = in.source();
                    Pipe.SinkChannel sink = out.sink()) {
                new ToolServer(ApiClient.ofFolder(folder, null), null)
                        .serve("1", Channels.newInputStream(source), Channels.newOutputStream(sink));
            }
            return null;
        });
        new Thread(server).start();
        try {
            assertThat(ask("tools/list", "").at("/error/code").asInt()).isEqualTo(-32_602);
            assertThat(ask("tools/list", META.replace("2026", "2099"))
                            .at("/error/data/supported/0")
                            .asText())
                    .isEqualTo("2026-07-28");
            assertThat(ask("server/discover", META)
                            .at("/result/supportedVersions/0")
                            .asText())
                    .isEqualTo("2026-07-28");
            JsonNode list = ask("tools/list", META).path("result");
            assertThat(list.findValuesAsText("name")).contains("list_tables");
            assertThat(list.path("cacheScope").asText()).isEqualTo("private");
            JsonNode call = ask("tools/call", META + ",'name':'list_tables'").path("result");
            assertThat(call.path("resultType").asText()).isEqualTo("complete");
            assertThat(call.at("/content/0/text").asText()).contains("No server is running");
        } finally {
            requests.close();
            server.get();
            responses.close();
        }
    }
}
