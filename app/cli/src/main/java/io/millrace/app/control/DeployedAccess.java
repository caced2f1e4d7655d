package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.access.AuditEntry;
import io.millrace.access.AuditSpool;
import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineView;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Pipelines on clusters, without a {@code millrace up} that knows them. */
final class DeployedAccess implements PipelineAccess {
    private static final ObjectMapper JSON = Json.mapper();

    private final Path folder;

    DeployedAccess(Path folder) {
        this.folder = folder;
    }

    @Override
    public @Nullable URI address() {
        return null;
    }

    @Override
    public JsonNode pipelines() {
        return JSON.valueToTree(
                DeployedPipelines.now(folder).stream().map(PipelineView::of).toList());
    }

    @Override
    public JsonNode control(String pipeline, String request) {
        String action = request.replace("?" + ACCEPT_LOSS, "");
        if (request.equals("reset")) {
            throw new LossException(
                    "Resetting " + pipeline
                            + " may discard rows that cannot be computed again: its sources cannot be checked without a server");
        }
        PipelineStatus after = DeployedPipelines.apply(
                folder,
                pipeline,
                PipelineControl.Action.valueOf(action.toUpperCase(Locale.ROOT).replace('-', '_')));
        if (after == null) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "No server is running here, and " + pipeline + " is not deployed to a cluster",
                    "'millrace status' lists the pipelines.",
                    null);
        }
        AuditSpool.of(folder).add(AuditEntry.ofCommand(action, pipeline, null));
        return JSON.createObjectNode()
                .put("name", after.name())
                .put("state", after.state().word())
                .set("problem", JSON.valueToTree(after.problem()));
    }
}
