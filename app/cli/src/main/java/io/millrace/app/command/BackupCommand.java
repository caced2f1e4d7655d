package io.millrace.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.backup.BackupRepository;
import io.millrace.app.backup.Backups;
import io.millrace.app.control.ServiceOptions;
import io.millrace.app.deploy.JobBackups;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.pipeline.BackupControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace backup}: asks the project's server for a backup, or takes one itself if none runs. */
@Command(
        name = "backup",
        description = {
            "Take a consistent, incremental backup of a running or stopped project: its files, log, state, schemas"
                    + " and users.",
            "For a schedule, see --backup-every of millrace up."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BackupCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "LOCATION",
            arity = "0..1",
            description = "A folder, or s3://BUCKET/PREFIX. Default: the project's setting backup-to.")
    private @Nullable String location;

    @Mixin
    private ServiceOptions service = new ServiceOptions();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "For a stopped project: its --data folder, if that is not in its settings.")
    private @Nullable Path data;

    @Option(names = "--json", description = "Write the result as one JSON object.")
    private boolean isJson;

    @Override
    public Integer call() throws Exception {
        BackupRepository target = location == null ? null : new BackupRepository(location);
        BackupControl.Result result = service.isServed() ? ask(target) : takeStopped(target);
        System.out.println(isJson ? Json.prettyWriter().writeValueAsString(result) : Backups.describe(result));
        return 0;
    }

    private BackupControl.Result ask(@Nullable BackupRepository target) throws IOException, InterruptedException {
        if (data != null) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--data is for stopped projects, and this one is running", "Leave it out.", null);
        }
        Path request = target == null ? null : Backups.writeRequest(service.project(), target);
        try {
            JsonNode answer = service.backUp(request == null ? null : String.valueOf(request.getFileName()));
            return Json.lenientReader().treeToValue(answer, BackupControl.Result.class);
        } finally {
            if (request != null) {
                Files.deleteIfExists(request);
            }
        }
    }

    private BackupControl.Result takeStopped(@Nullable BackupRepository target) throws IOException {
        UpCommand up = ServiceSettings.up(service.project());
        Path log = data == null ? up.existingData() : data;
        return Backups.takeStopped(
                up.layout(log), JobBackups.ofStopped(service.project()), up.backupSettings(), target);
    }
}
