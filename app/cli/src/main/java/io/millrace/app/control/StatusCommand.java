package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.server.project.FolderClaim;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace status}: the pipelines of a running {@code millrace up}. */
@Command(
        name = "status",
        description = "Show the pipelines of a running millrace up, and their problems.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all pipelines are running, have finished or were stopped",
            "1:a pipeline is not running, the server has a problem such as a full disk, scheduled backups fail, or no server is running"
        })
public final class StatusCommand implements Callable<Integer> {
    @Option(names = "--json", description = "Write one JSON object, with the pipelines as the API gives them.")
    private boolean isJson;

    @Option(
            names = "--operators",
            description = "List all operators with their CPU time and rows, not only the most expensive.")
    private boolean listsOperators;

    @Option(
            names = "--wait",
            description =
                    "First wait until each pipeline runs the SQL that is in the files now, has failed, or needs a decision.")
    private boolean waits;

    @Mixin
    private ServiceOptions service = ServiceOptions.withArgument();

    @Override
    public Integer call() throws Exception {
        PipelineAccess client = service.access();
        if (waits) {
            service.server().awaitFiles();
        }
        JsonNode pipelines = client.pipelines();
        JsonNode backups = client instanceof ServiceClient server ? server.backups() : null;
        JsonNode memory = client instanceof ServiceClient server ? server.memory() : null;
        JsonNode disk = client instanceof ServiceClient server ? server.disk() : null;
        JsonNode cpu = client instanceof ServiceClient server ? server.cpu() : null;
        JsonNode health = client instanceof ServiceClient server ? server.health() : MissingNode.getInstance();
        Optional<FolderClaim.Place> place =
                service.place().filter(found -> found.url().equals(String.valueOf(client.address())));
        if (isJson) {
            ObjectMapper json = Json.mapper();
            ObjectNode answer = json.createObjectNode();
            if (client.address() != null) {
                answer.put("url", client.address().toString());
            }
            place.ifPresent(found -> answer.put("broker", found.broker()).put("pid", found.pid()));
            answer.set("pipelines", pipelines);
            if (!health.isMissingNode()) {
                answer.set("health", health);
            }
            if (memory != null) {
                answer.set("memory", memory);
            }
            if (cpu != null) {
                answer.set("cpu", cpu);
            }
            if (disk != null) {
                answer.set("disk", disk);
            }
            if (backups != null) {
                answer.set("backups", backups);
            }
            System.out.println(json.writerWithDefaultPrettyPrinter().writeValueAsString(answer));
        } else {
            System.out.print(StatusText.ofServer(health));
            System.out.print(StatusText.of(pipelines, System.currentTimeMillis()));
            System.out.print(StatusText.ofTables(health));
            System.out.print(OperatorText.of(pipelines, listsOperators));
            System.out.print(cpu == null ? "" : "\n" + CpuText.of(cpu));
            System.out.print(memory == null ? "" : "\n" + MemoryText.of(memory));
            System.out.print(disk == null ? "" : DiskText.of(disk));
        }
        if (!isJson && client.address() != null) {
            System.out.println();
            System.out.println("Page and API: " + client.address()
                    + place.map(found -> "   Broker: " + found.broker()
                                    + (found.registry() == null ? "" : "   Schema registry: " + found.registry()))
                            .orElse(""));
        }
        if (!isJson && backups != null) {
            System.out.println("Backups: " + backups.path("location").asText() + "   Newest: "
                    + (backups.hasNonNull("newest") ? backups.path("newest").asText() : "none")
                    + (backups.hasNonNull("problem")
                            ? "\nThe scheduled backup fails. "
                                    + backups.path("problem").asText()
                            : ""));
        }
        for (JsonNode pipeline : pipelines) {
            if (!pipeline.path("healthy").asBoolean()) {
                return 1;
            }
        }
        return !health.path("server").isEmpty() || (backups != null && backups.hasNonNull("problem")) ? 1 : 0;
    }
}
