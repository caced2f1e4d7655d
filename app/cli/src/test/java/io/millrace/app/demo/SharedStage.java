package io.millrace.app.demo;

import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.Terminal;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import java.nio.file.Path;

/** A broker, a planner and a server on free ports, for all tests of a class. */
final class SharedStage implements AutoCloseable {
    private final Terminal terminal = new Terminal(false);
    private final KafkaLog kafka = KafkaLog.embedded(null, 0, terminal);
    final UseCaseRun.Stage stage;

    SharedStage() {
        System.setProperty(
                "millrace.cache",
                Path.of("target", "test-plans").toAbsolutePath().toString());
        String broker = kafka.bootstrapServers();
        stage = new UseCaseRun.Stage(
                broker,
                PipelineRuntime.create(broker, terminal),
                Serving.start(ServeOptions.of(broker).withAddress(HttpAddress.onThisMachine(0)), terminal),
                2,
                terminal);
    }

    @Override
    public void close() {
        stage.serving().close();
        stage.runtime().close();
        kafka.close();
    }
}
