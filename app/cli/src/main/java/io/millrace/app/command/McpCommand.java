package io.millrace.app.command;

import io.millrace.app.control.FolderOption;
import io.millrace.app.mcp.ApiClient;
import io.millrace.app.mcp.Login;
import io.millrace.app.mcp.ToolServer;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace mcp}: read-only tools for AI assistants. */
@Command(
        name = "mcp",
        description =
                "Serve read-only tools to an AI assistant, by the Model Context Protocol on standard input and output.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class McpCommand implements Callable<Integer> {
    @Mixin
    private FolderOption folder = new FolderOption.OrArgument();

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The server's address. Default: that of the server that runs the folder.")
    private @Nullable URI url;

    @Option(names = "--user", paramLabel = "NAME", description = "Log in as this user, and act with the user's rights.")
    private @Nullable String user;

    @Option(names = "--password-file", paramLabel = "FILE", description = "A file that holds the user's password.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "The certificate to trust for the login, such as the ca.pem of millrace secure.")
    private @Nullable Path caFile;

    @Option(
            names = {"-D", "--set"},
            paramLabel = "NAME=VALUE",
            description = "Value of the variable $${NAME}, for the tools check and explain.")
    private Map<String, String> variables = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path project = folder.orCurrent();
        if (!Files.isDirectory(project)) {
            throw new MillraceException(
                    ErrorCode.USAGE, "'" + project + "' is not a folder", "Name the folder of a project.", null);
        }
        ToolServer server = new ToolServer(
                url == null ? ApiClient.ofFolder(project, login()) : ApiClient.ofUrl(url, login()),
                url != null && folder.given().isEmpty() ? null : new OfflinePlanning(project, variables));
        PrintStream protocol = System.out;
        System.setOut(System.err); // whatever else prints must not corrupt the protocol
        try {
            server.serve(Version.own(), System.in, protocol);
        } finally {
            System.setOut(protocol);
        }
        return 0;
    }

    private @Nullable Login login() {
        if (user != null && passwordFile != null) {
            return new Login(user, passwordFile, caFile);
        } else if (user == null && passwordFile == null && caFile == null) {
            return null;
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                "A login needs both --user and --password-file",
                "'millrace secure --add NAME --role read' creates a user, and prints the password.",
                null);
    }
}
