package io.millrace.app.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds revision {@value #REVISION} of the protocol to the SDK, which knows only the revisions that begin with a handshake. It sits between the
 * client's streams and the SDK's. A request of this revision names it in {@code _meta}; before the first one, the handshake is made on the
 * client's behalf, and the results get the fields that the revision requires. Other messages pass unchanged.
 */
final class StatelessRequests {
    private static final String REVISION = "2026-07-28";
    private static final String META = "io.modelcontextprotocol/";
    private static final int INVALID_PARAMS = -32_602;
    private static final int UNSUPPORTED_VERSION = -32_022;
    private static final String HANDSHAKE_ID = "millrace-handshake";
    private static final String HANDSHAKE = """
            {"jsonrpc":"2.0","id":"%s","method":"initialize","params":{"protocolVersion":"2025-11-25","capabilities":{},\
            "clientInfo":{"name":"stateless","version":"1"}}}
            {"jsonrpc":"2.0","method":"notifications/initialized"}
            """.formatted(HANDSHAKE_ID);

    private final BufferedReader fromClient;
    private final OutputStream toClient;
    private final String version;
    private final String instructions;

    /** The methods of this revision's requests that the SDK has not answered yet, by the text of their id. */
    private final Map<String, String> pending = new ConcurrentHashMap<>();

    private boolean hasSession;

    StatelessRequests(InputStream in, OutputStream out, String version, String instructions) {
        this.fromClient = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.toClient = out;
        this.version = version;
        this.instructions = instructions;
    }

    /** What the SDK reads. */
    InputStream input() {
        return new InputStream() {
            private ByteArrayInputStream passed = new ByteArrayInputStream(new byte[0]);

            @Override
            public int read() throws IOException {
                return fill() ? passed.read() : -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return fill() ? passed.read(bytes, offset, length) : -1;
            }

            private boolean fill() throws IOException {
                while (passed.available() == 0) {
                    String line = fromClient.readLine();
                    if (line == null) {
                        return false;
                    }
                    passed = new ByteArrayInputStream(onInput(line).getBytes(StandardCharsets.UTF_8));
                }
                return true;
            }
        };
    }

    /** What the SDK writes to. */
    OutputStream output() {
        return new OutputStream() {
            private final ByteArrayOutputStream line = new ByteArrayOutputStream();

            @Override
            public void write(int value) throws IOException {
                if (value == '\n') {
                    onOutput(Json.exactMapper().readTree(line.toByteArray()));
                    line.reset();
                } else {
                    line.write(value);
                }
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int i = offset; i < offset + length; i++) {
                    write(bytes[i]);
                }
            }
        };
    }

    /** Returns the lines to pass on. */
    private String onInput(String line) throws IOException {
        if (line.isBlank()) {
            return "";
        }
        JsonNode request;
        try {
            request = Json.mapper().readTree(line);
        } catch (IOException e) {
            return line + "\n"; // the SDK ends the session
        }
        String method = request.path("method").asText();
        JsonNode revision = request.path("params").path("_meta").path(META + "protocolVersion");
        hasSession |= method.equals("initialize");
        if (!request.has("id") || method.isEmpty() || method.equals("initialize")) {
            return line + "\n";
        } else if (revision.isMissingNode() && (hasSession || method.equals("ping"))) {
            return line + "\n";
        } else if (!revision.asText().equals(REVISION)) {
            send(refusal(request, revision));
            return "";
        } else if (method.equals("server/discover")) {
            ObjectNode response = response(request);
            ObjectNode result = response.putObject("result").put("instructions", instructions);
            result.putArray("supportedVersions").add(REVISION);
            result.putObject("capabilities").putObject("tools");
            complete(result, method);
            send(response);
            return "";
        }
        pending.put(request.path("id").toString(), method);
        String before = hasSession ? "" : HANDSHAKE;
        hasSession = true;
        return before + line + "\n";
    }

    private static ObjectNode refusal(JsonNode request, JsonNode revision) {
        ObjectNode response = response(request);
        ObjectNode error = response.putObject("error");
        if (revision.isMissingNode()) {
            error.put("code", INVALID_PARAMS)
                    .put("message", "Send 'initialize' first, or name revision " + REVISION + " in '_meta'");
        } else {
            error.put("code", UNSUPPORTED_VERSION).put("message", "Unsupported protocol version");
            error.putObject("data")
                    .put("requested", revision.asText())
                    .putArray("supported")
                    .add(REVISION);
        }
        return response;
    }

    private static ObjectNode response(JsonNode request) {
        return Json.mapper().createObjectNode().put("jsonrpc", "2.0").set("id", request.get("id"));
    }

    private void onOutput(JsonNode message) throws IOException {
        String method = pending.remove(message.path("id").toString());
        if (method != null && message.get("result") instanceof ObjectNode result) {
            complete(result, method);
        }
        if (!message.path("id").asText().equals(HANDSHAKE_ID)) {
            send(message);
        }
    }

    private void complete(ObjectNode result, String method) {
        result.put("resultType", "complete");
        result.putObject("_meta")
                .putObject(META + "serverInfo")
                .put("name", "millrace")
                .put("version", version);
        if (!method.equals("tools/call")) {
            result.put("ttlMs", 0).put("cacheScope", "private");
        }
    }

    private synchronized void send(JsonNode message) throws IOException {
        toClient.write((message + "\n").getBytes(StandardCharsets.UTF_8));
        toClient.flush();
    }
}
