package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.testkit.NodePackage;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The official TypeScript client of the Model Context Protocol, connected to a {@code millrace mcp}. */
final class McpClient implements AutoCloseable {
    /** Reads a method and its parameters from each line, and prints each result on a line. */
    private static final String SCRIPT = """
            const { Client } = require('@modelcontextprotocol/sdk/client/index.js');
            const { StdioClientTransport } = require('@modelcontextprotocol/sdk/client/stdio.js');
            const client = new Client({ name: 'test', version: '1' });
            client.onerror = error => console.log(JSON.stringify({ failure: `Not of the protocol: ${error}` }));
            const patient = { timeout: 180000 };
            const methods = {
              connect: ([command, ...args]) => client.connect(new StdioClientTransport({ command, args }), patient),
              tools: () => client.listTools({}, patient),
              call: call => client.callTool(call, undefined, patient),
              callAll: calls => Promise.all(calls.map(methods.call)),
            };
            (async () => {
              for await (const line of require('readline').createInterface({ input: process.stdin })) {
                const [method, parameters] = JSON.parse(line);
                console.log(JSON.stringify(await methods[method](parameters).catch(error => ({ failure: `${error}` })) ?? {}));
              }
              await client.close();
            })();
            """;

    private static final String RELAY =
            "process.stdin.pipe(require('net').connect(%d, '127.0.0.1')).pipe(process.stdout)";

    private final Process node;
    private final Writer requests;
    private final BufferedReader responses;
    private CompletableFuture<Void> command = CompletableFuture.completedFuture(null);

    /** Skips the test where there is no Node.js. */
    static NodePackage install() throws Exception {
        return NodePackage.install("mcp", "@modelcontextprotocol/sdk@1.32.2");
    }

    private McpClient(List<String> server) throws Exception {
        node = install().start(SCRIPT);
        requests = node.outputWriter(StandardCharsets.UTF_8);
        responses = node.inputReader(StandardCharsets.UTF_8);
        send("connect", server);
    }

    /** The client starts a JVM with this command line. */
    static McpClient ofProcess(Path home, String... arguments) throws Exception {
        return new McpClient(CommandProcess.command(home, Main.class, List.of(), arguments));
    }

    /** The command runs in this JVM, whose planner is loaded already. The client starts a relay to it. */
    static McpClient ofThread(String... arguments) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> command =
                    CompletableFuture.runAsync(() -> serve(listener, arguments), task -> new Thread(task).start());
            McpClient client = new McpClient(List.of("node", "-e", RELAY.formatted(listener.getLocalPort())));
            client.command = command;
            return client;
        }
    }

    private static void serve(ServerSocket listener, String... arguments) {
        InputStream in = System.in;
        PrintStream out = System.out;
        try (Socket relay = listener.accept()) {
            System.setIn(relay.getInputStream());
            System.setOut(
                    new PrintStream(new BufferedOutputStream(relay.getOutputStream()), false, StandardCharsets.UTF_8));
            Main.run(FlinkDialect.pin(Path.of(""), arguments));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            System.setIn(in);
            System.setOut(out);
        }
    }

    JsonNode tools() throws IOException {
        return send("tools", Map.of()).path("tools");
    }

    /** The text of a call that succeeds. Arguments are names and values in turn. */
    String text(String tool, Object... arguments) throws IOException {
        return call(tool, arguments, false);
    }

    JsonNode json(String tool, Object... arguments) throws IOException {
        return Json.exactMapper().readTree(text(tool, arguments));
    }

    /** The texts of calls that are all sent before the first result is read. */
    List<String> inParallel(String tool, int calls) throws IOException {
        return send("callAll", Collections.nCopies(calls, Map.of("name", tool))).findValuesAsText("text");
    }

    /** The text of a call that fails. */
    String error(String tool, Object... arguments) throws IOException {
        return call(tool, arguments, true);
    }

    private String call(String tool, Object[] arguments, boolean fails) throws IOException {
        var named = Json.mapper().createObjectNode();
        for (int i = 0; i < arguments.length; i += 2) {
            named.putPOJO((String) arguments[i], arguments[i + 1]);
        }
        JsonNode result =
                send("call", named.isEmpty() ? Map.of("name", tool) : Map.of("name", tool, "arguments", named));
        assertThat(result.path("isError").asBoolean()).as(result.toString()).isEqualTo(fails);
        return result.at("/content/0/text").asText();
    }

    private JsonNode send(String method, Object parameters) throws IOException {
        requests.write(Json.mapper().writeValueAsString(List.of(method, parameters)) + "\n");
        requests.flush();
        JsonNode response = Json.mapper().readTree(responses.readLine());
        assertThat(response.get("failure")).isNull();
        return response;
    }

    @Override
    public void close() throws IOException {
        requests.close();
        node.onExit().join();
        command.join(); // which restores the standard streams
    }
}
