package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who may start and stop pipelines over HTTP. */
@Tag("slow")
class PipelineControlTest {

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<String> asked = new ArrayList<>();
    private volatile PipelineStatus.State state = PipelineStatus.State.RUNNING;
    private ServeServer server;

    @BeforeEach
    void start() {
        PipelineControl control = (name, action) -> {
            asked.add(action + " " + name);
            state = action == PipelineControl.Action.STOP ? PipelineStatus.State.STOPPED : PipelineStatus.State.RUNNING;
            return name.equals("retail") ? status() : null;
        };
        server = ServeServer.start(
                ServeOptions.of("unused").withAddress("127.0.0.1", 0), new FakeLog(), () -> List.of(status()), control);
    }

    private PipelineStatus status() {
        return SamplePipeline.at(1000).with(state, null);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void thisMachineControlsPipelines() throws Exception {
        HttpResponse<String> answer = post("/api/pipelines/retail/stop");

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body())
                .isEqualTo("{\"name\":\"retail\",\"state\":\"stopped\",\"problem\":null,\"revision\":0}");
        assertThat(post("/api/pipelines/retial/reset").statusCode()).isEqualTo(404);
        assertThat(asked).containsExactly("STOP retail", "RESET retial");
        assertThat(post("/api/pipelines/retail/stopp").body()).contains("Did you mean 'stop'?");
    }

    @Test
    void theStatusAfterAnOrderShowsItsEffect() throws Exception {
        for (int round = 0; round < 3; round++) {
            post("/api/pipelines/retail/stop");
            assertThat(get("/api/pipelines/retail")).contains("\"state\":\"stopped\"");
            post("/api/pipelines/retail/start");
            assertThat(get("/api/pipelines/retail")).contains("\"state\":\"running\"");
        }
    }

    @Test
    void proxiesAndOtherSitesDoNot() throws Exception {
        assertThat(post("/api/pipelines/retail/stop", "X-Forwarded-For", "192.0.2.7")
                        .statusCode())
                .isEqualTo(403);
        assertThat(post("/api/pipelines/retail/stop", "Origin", "http://example.com")
                        .statusCode())
                .isEqualTo(403);
        assertThat(post("/api/pipelines/retail/stop", "Sec-Fetch-Site", "cross-site")
                        .statusCode())
                .isEqualTo(403);
        assertThat(asked).isEmpty();
    }

    private String get(String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(server.url() + path)).build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private HttpResponse<String> post(String path, String... headers) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(server.url() + path)).POST(HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
