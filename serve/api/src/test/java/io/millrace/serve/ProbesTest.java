package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.DiskSpace;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code /health}, {@code /ready} and {@code /health/live}, and what other routes show of a server that is starting. */
@Tag("slow")
class ProbesTest {
    private static final ServeOptions OPTIONS = ServeOptions.of("unused").withAddress("127.0.0.1", 0);

    private final FakeLog log = new FakeLog();
    private final FakeProject project = new FakeProject();
    private ServeServer server;
    private ApiClient api;

    /** Has one pipeline once it is loaded, which never gets to run. */
    private static final class FakeProject implements PipelineControl {
        private volatile @Nullable String startup;
        private volatile boolean isLoaded;

        @Override
        public @Nullable PipelineStatus apply(String name, Action action) {
            return null;
        }

        @Override
        public @Nullable String startup() {
            return startup;
        }

        @Override
        public boolean hasLoadedPipelines() {
            return isLoaded;
        }

        List<PipelineStatus> statuses() {
            return isLoaded ? List.of(PipelineStatus.notStarted("totals")) : List.of();
        }
    }

    private void start(ServeOptions options, Supplier<List<PipelineStatus>> statuses) {
        server = ServeServer.start(options, log, statuses, project);
        api = new ApiClient(server.url());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aNearlyFullDiskIsUnhealthyButReady(@TempDir Path folder) throws Exception {
        project.isLoaded = true;
        System.setProperty(DiskSpace.RESERVE_PROPERTY, Long.toString(Long.MAX_VALUE));
        try {
            start(OPTIONS.withTableFolder(folder.resolve("tables")), List::of);

            assertThat(api.get("/health").status()).isEqualTo(503);
            assertThat(health("problem")).contains("is nearly full");
            assertThat(api.get("/ready").status()).isEqualTo(200);
            assertThat(body("/metrics")).contains("millrace_disk_free_bytes ");
        } finally {
            System.clearProperty(DiskSpace.RESERVE_PROPERTY);
        }
    }

    @Test
    void aFollowerThatDiesFailsEveryProbe() throws Exception {
        project.isLoaded = true;
        start(OPTIONS, List::of);
        assertThat(api.get("/health/live").status()).isEqualTo(200);
        server.tables().register(SampleTables.SUSPICIOUS);
        assertThat(server.tables().awaitCurrent(Await.LIMIT)).isTrue();
        var unused = server.tables().find("suspicious_orders").orElseThrow().listen(change -> {
            throw new OutOfMemoryError("simulated");
        });
        log.append(SampleTables.SUSPICIOUS.topic(), null, "{\"invoice\":\"1\"}");

        Await.until("it needs a restart", () -> api.get("/health/live").status() == 503);
        for (String probe : List.of("/health/live", "/ready", "/health")) {
            assertThat(api.get(probe).json().get("status").asText()).isEqualTo("needs restart");
        }
    }

    @Test
    void aServerThatIsStartingIsNotReadyAndDeniesNoTable() throws Exception {
        project.isLoaded = true;
        project.startup = "being planned: totals";
        start(OPTIONS, List::of);
        assertThat(api.get("/ready").status()).isEqualTo(503);
        assertThat(health("status")).isEqualTo("starting");
        assertThat(api.get("/health/live").status()).isEqualTo(200);
        assertThat(api.get("/api/tables/totals").error()).isEqualTo("table_loading");

        project.startup = null;
        assertThat(api.get("/ready").status()).isEqualTo(200);
        assertThat(api.get("/api/tables/totals").error()).isEqualTo("unknown_table");
    }

    /** Tables are served before their pipelines run, and by a standby even before they are loaded. */
    @Test
    void aServerIsNotHealthyBeforeItHasSampledItsPipelines() throws Exception {
        start(OPTIONS, project::statuses);
        assertThat(api.get("/ready").status()).isEqualTo(200);
        assertThat(health("status")).isEqualTo("starting");

        project.isLoaded = true;
        assertThat(health("problem")).isEqualTo("totals is starting");
    }

    @Test
    void aServerIsNotHealthyWhileItsSamplesFail() throws Exception {
        AtomicBoolean isFailing = new AtomicBoolean(true);
        project.isLoaded = true;
        start(OPTIONS, () -> {
            if (isFailing.get()) {
                throw new IllegalStateException("simulated");
            }
            return List.of();
        });
        assertThat(health("problem")).isEqualTo("the status of the pipelines is not known yet");

        isFailing.set(false);
        assertThat(health("status")).isEqualTo("ok");

        isFailing.set(true);
        Await.until("the last sample is too old", () -> health("status").equals("status outdated"));
        assertThat(api.get("/ready").status()).isEqualTo(200);

        isFailing.set(false);
        Await.until("it is healthy again", () -> health("status").equals("ok"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health", "/api/pipelines", "/api/pipelines/totals", "/metrics"})
    void pipelinesThatAreLoadedDuringASampleShowInTheNextResponse(String route) throws Exception {
        AtomicBoolean isArmed = new AtomicBoolean();
        start(OPTIONS, () -> {
            List<PipelineStatus> statuses = project.statuses();
            if (isArmed.get()) {
                project.isLoaded = true;
            }
            return statuses;
        });
        isArmed.set(true);
        Await.until("the pipelines are loaded", project::hasLoadedPipelines);

        assertThat(body(route)).contains("\"totals\"").doesNotContain("unknown_pipeline");
    }

    private String health(String field) throws Exception {
        return api.get("/health").json().get(field).asText();
    }

    private String body(String route) throws Exception {
        return api.raw(api.request(route).GET()).body();
    }
}
