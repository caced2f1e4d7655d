package io.millrace.connect.onnx;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtLoggingLevel;
import ai.onnxruntime.OrtSession;
import io.millrace.base.WorkFolder;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;

/** One file's content in ONNX Runtime, bound to the declared columns. Thread-safe; a call computes on the thread that makes it. */
final class ModelVersion implements AutoCloseable {
    private static final int ID_BYTES = 6;
    private static final long MAX_FILE_BYTES = 2_000_000_000L;

    private final DeclaredModel declared;
    private final String id;
    private final OrtSession session;
    private final List<InputTensor> inputs;
    private final OutputColumns outputs;
    private final boolean takesOneRow;

    private ModelVersion(DeclaredModel declared, String id, OrtSession session) throws OrtException {
        this.declared = declared;
        this.id = id;
        this.session = session;
        this.inputs = InputTensor.bind(declared, session.getInputInfo());
        this.outputs = new OutputColumns(declared, session.getOutputInfo(), id);
        this.takesOneRow = inputs.stream().anyMatch(InputTensor::takesOneRow);
    }

    /** @throws MillraceException if the file is no model, or does not fit the declaration */
    static ModelVersion load(DeclaredModel declared) {
        byte[] bytes = read(declared);
        OrtEnvironment environment = environment(declared);
        try (OrtSession.SessionOptions options = new OrtSession.SessionOptions()) {
            environment.setTelemetry(false);
            // Its pools would spin on the cores of the workers.
            options.setIntraOpNumThreads(1);
            options.setInterOpNumThreads(1);
            options.setSessionLogLevel(OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL);
            OrtSession session = environment.createSession(bytes, options);
            try {
                return new ModelVersion(declared, id(bytes), session);
            } catch (OrtException | RuntimeException e) {
                session.close();
                throw e;
            }
        } catch (OrtException e) {
            throw declared.misfit(
                    "the file cannot be loaded: " + e.getMessage(),
                    "Export the model as one ONNX file, with its weights inside.");
        }
    }

    private static OrtEnvironment environment(DeclaredModel declared) {
        try {
            OrtEnvironment environment = OrtEnvironment.getEnvironment();
            WorkFolder.trackUnpackedLibraries();
            return environment;
        } catch (LinkageError e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Model " + declared.name() + ": ONNX Runtime does not start: " + e,
                    "It needs Linux with glibc and libstdc++, macOS on ARM, or Windows.",
                    e);
        }
    }

    private static byte[] read(DeclaredModel declared) {
        Path file = Path.of(declared.path());
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw declared.misfit("the file is larger than 2 GB", "Serve such a model by an endpoint.");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw declared.misfit("there is no such file", "'${DATA}/NAME.onnx' is beside the SQL file.");
        } catch (IOException e) {
            throw declared.misfit("the file cannot be read: " + e, "Check the path and the file's permissions.");
        }
    }

    private static String id(byte[] bytes) {
        return HexFormat.of().formatHex(DigestUtils.sha256(bytes), 0, ID_BYTES);
    }

    /** What the SHA-256 of the file begins with. */
    String id() {
        return id;
    }

    Batch predict(Batch features) {
        ColumnBuilder[] builders = new ColumnBuilder[declared.output().getFieldCount()];
        Arrays.setAll(builders, i -> ColumnBuilder.of(declared.output().getTypeAt(i)));
        if (takesOneRow) {
            for (int row = 0; row < features.size(); row++) {
                run(features.gather(new int[] {row}, 1), builders);
            }
        } else {
            run(features, builders);
        }
        Column[] columns = new Column[builders.length];
        Arrays.setAll(columns, i -> builders[i].build());
        return Batch.of(features.size(), columns);
    }

    private void run(Batch features, ColumnBuilder[] builders) {
        Map<String, OnnxTensor> tensors = new LinkedHashMap<>();
        try {
            for (InputTensor input : inputs) {
                tensors.put(input.name(), input.of(features));
            }
            try (OrtSession.Result result = session.run(tensors, outputs.names())) {
                outputs.append(result, features.size(), builders);
            }
        } catch (OrtException e) {
            throw declared.refusal(e.getMessage());
        } finally {
            tensors.values().forEach(OnnxTensor::close);
        }
    }

    @Override
    public void close() {
        try {
            session.close();
        } catch (OrtException e) {
            throw new IllegalStateException("Model " + declared.name() + " does not close", e);
        }
    }
}
