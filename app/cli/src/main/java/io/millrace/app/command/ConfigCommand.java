package io.millrace.app.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.millrace.app.control.FolderOption;
import io.millrace.app.settings.Settings;
import io.millrace.app.sql.Grid;
import io.millrace.base.Json;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace config}: with what {@code millrace up} would start. */
@Command(
        name = "config",
        description = {
            "Show every setting of millrace up, and where its value comes from: the folder's millrace.yaml, the environment, or the default.",
            "An option of millrace up, such as --port, is 'port: 9090' in the file and MILLRACE_PORT=9090 in the environment."
                    + " Options override the environment, which overrides the file."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ConfigCommand implements Callable<Integer> {
    private static final List<String> HEAD = List.of("SETTING", "VALUE", "FROM");

    @Mixin
    private FolderOption folder = new FolderOption.OrArgument();

    @Option(names = "--json", description = "Write one JSON array.")
    private boolean isJson;

    @Override
    public Integer call() throws JsonProcessingException {
        List<Settings.Shown> all = ServiceSettings.of(folder.orCurrent()).shown();
        if (isJson) {
            System.out.println(Json.prettyWriter().writeValueAsString(all));
            return 0;
        }
        List<List<String>> rows = all.stream()
                .map(setting -> List.of(setting.name(), setting.value(), setting.from()))
                .toList();
        System.out.print(Grid.of(HEAD, rows, new boolean[HEAD.size()]));
        return 0;
    }
}
