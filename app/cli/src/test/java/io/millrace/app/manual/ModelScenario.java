package io.millrace.app.manual;

import static io.millrace.app.manual.ScenarioRun.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ai.onnx.proto.OnnxMl.AttributeProto.AttributeType;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import io.millrace.testkit.ManualExample;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/** The examples with ONNX files and with a chat endpoint. */
final class ModelScenario {
    private ModelScenario() {}

    static void run(ScenarioRun run) throws Exception {
        onnx(run);
        chat(run);
    }

    private static void onnx(ScenarioRun run) throws Exception {
        String first = writeModel("fraud.onnx", 0.1f);
        String second = writeModel("trained.onnx", 0.8f);
        writeModel("candidate.onnx", 0.9f);
        run.deploy("model_scores", run.next());
        ManualExample replaceFile = run.next();
        run.deploy("model_comparison", run.next());

        String alwaysDisagrees = first + "\\|(\\d+)\\|\\1";
        eventually(() -> assertThat(run.project().rows("comparison")).anyMatch(row -> row.matches(alwaysDisagrees)));
        run.shell(replaceFile);
        String neverDisagrees = second + "\\|\\d+\\|0";
        eventually(() ->
                assertThat(run.project().rows("comparison")).hasSize(2).anyMatch(row -> row.matches(neverDisagrees)));
        run.project().restore();
    }

    private static void chat(ScenarioRun run) throws Exception {
        RecordingServer endpoint =
                run.closeLater(new RecordingServer("{\"choices\": [{\"message\": {\"content\": \"pleased\"}}]}"));
        run.deploy("model_moods", run.next().replace("https://models.example.com", endpoint.url()));

        eventually(() -> assertThat(run.project().rows("moods")).anyMatch(row -> row.endsWith("|pleased")));
        RecordingServer.Request request = endpoint.requests().get(0);
        assertThat(request.authorization()).isEqualTo("Bearer " + Scenario.ENVIRONMENT.get("MODEL_KEY"));
        assertThat(request.body()).contains("pleased or angry");
    }

    /** Writes a model that gives every pair of numbers the same risk, and returns its version. */
    private static String writeModel(String file, float risk) throws Exception {
        ModelProto.Builder model = ModelProto.newBuilder().setIrVersion(8);
        model.addOpsetImportBuilder().setVersion(10);
        var graph = model.getGraphBuilder().setName("constant");
        var shape = graph.addInputBuilder()
                .setName("features")
                .getTypeBuilder()
                .getTensorTypeBuilder()
                .setElemType(TensorProto.DataType.FLOAT_VALUE)
                .getShapeBuilder();
        shape.addDimBuilder().setDimParam("rows");
        shape.addDimBuilder().setDimValue(2);
        var clip = graph.addNodeBuilder().setOpType("Clip").addInput("features").addOutput("clipped");
        for (String bound : List.of("min", "max")) {
            clip.addAttributeBuilder()
                    .setName(bound)
                    .setType(AttributeType.FLOAT)
                    .setF(risk);
        }
        var reduce = graph.addNodeBuilder()
                .setOpType("ReduceMax")
                .addInput("clipped")
                .addOutput("risk");
        reduce.addAttributeBuilder().setName("axes").setType(AttributeType.INTS).addInts(1);
        graph.addOutputBuilder()
                .setName("risk")
                .getTypeBuilder()
                .getTensorTypeBuilder()
                .setElemType(TensorProto.DataType.FLOAT_VALUE);

        byte[] bytes = model.build().toByteArray();
        Files.write(Path.of(file), bytes);
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes))
                .substring(0, 12);
    }
}
