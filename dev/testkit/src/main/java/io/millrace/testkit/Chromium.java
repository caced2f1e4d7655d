package io.millrace.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A headless Chromium with a fresh profile, driven over the DevTools protocol, for tests of pages. Collects what a page
 * complains of and asks for.
 */
public final class Chromium implements AutoCloseable {

    private static final ObjectMapper MAPPER = Json.mapper();

    private final Process process;
    private final Path profile;
    private final WebSocket socket;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
    private final AtomicInteger messages = new AtomicInteger();
    private final List<String> complaints = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /** Where the browser is; the test is skipped where there is none, see {@link RequiredProgram}. */
    public static Path program() {
        return RequiredProgram.find("chromium", "chromium", "chromium-browser", "google-chrome");
    }

    public Chromium() throws Exception {
        Path program = program();
        profile = Files.createTempDirectory("millrace-chromium");
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars",
                "--force-prefers-reduced-motion", // animations are drawn by the processor
                "--user-data-dir=" + profile,
                "--remote-debugging-port=0",
                "about:blank"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add(1, "--no-sandbox"); // it does not start otherwise
        }
        process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(pageSocket(devToolsPort()), new Answers())
                    .get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
            for (String domain : List.of("Page", "Runtime", "Network", "Log")) {
                call(domain + ".enable", Map.of());
            }
        } catch (Exception e) {
            stop();
            throw e;
        }
    }

    public void open(String url) throws Exception {
        call("Page.navigate", Map.of("url", url));
    }

    /** The value of an expression, a promise awaited. */
    public JsonNode evaluate(String expression) throws Exception {
        JsonNode answer =
                call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        if (answer.has("exceptionDetails")) {
            throw new IllegalStateException(expression + " failed: " + answer.get("exceptionDetails"));
        }
        return answer.at("/result/value");
    }

    public boolean holds(String expression) throws Exception {
        return evaluate("Boolean(" + expression + ")").asBoolean();
    }

    /** Presses a key as a person does: a letter, a sign, {@code Enter}, {@code Tab} or {@code Escape}; also after {@code Control+}. */
    public void press(String keys) throws Exception {
        String key = keys.replace("Control+", "");
        boolean isPlain = key.equals(keys);
        int code = Map.of("Enter", 13, "Tab", 9, "Escape", 27).getOrDefault(key, 0);
        String text = key.equals("Enter") ? "\r" : code == 0 ? key : "";
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "key",
                            key,
                            "windowsVirtualKeyCode",
                            code,
                            "text",
                            isPlain ? text : "",
                            "modifiers",
                            isPlain ? 0 : 2));
        }
    }

    /** Types into what has the focus. */
    public void type(String text) throws Exception {
        call("Input.insertText", Map.of("text", text));
    }

    public void viewport(int width, int height, boolean phone) throws Exception {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 2, "mobile", phone));
    }

    /** For a server whose certificate the test has made itself. */
    public void trustAnyCertificate() throws Exception {
        call("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
    }

    public void timeZone(String id) throws Exception {
        call("Emulation.setTimezoneOverride", Map.of("timezoneId", id));
    }

    public void dark(boolean dark) throws Exception {
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light");
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
    }

    public void screenshot(Path file, boolean wholePage) throws Exception {
        JsonNode answer = call("Page.captureScreenshot", Map.of("format", "png", "captureBeyondViewport", wholePage));
        Files.write(file, Base64.getDecoder().decode(answer.get("data").asText()));
    }

    /** Errors and warnings of the console, exceptions, and failed loads. */
    public List<String> complaints() {
        return complaints;
    }

    /** Addresses of all requests so far. */
    public List<String> requests() {
        return requests;
    }

    /** Server-sent events that reached the page so far. */
    public int messages() {
        return messages.get();
    }

    @Override
    public void close() throws IOException {
        socket.abort();
        stop();
    }

    /** The browser's helper processes outlive it, and would write to the profile after it is deleted. */
    private void stop() throws IOException {
        List<ProcessHandle> helpers = new ArrayList<>(process.descendants().toList());
        process.destroy();
        try {
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                helpers.addAll(process.descendants().toList());
                process.destroyForcibly().waitFor();
            }
            helpers.forEach(ProcessHandle::destroyForcibly);
            // A process that has ended has no command, even before it is reaped.
            Await.until(
                    "Chromium's processes end",
                    () -> helpers.stream()
                            .noneMatch(helper -> helper.info().command().isPresent()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            throw new IOException(e);
        }
        FileTrees.delete(profile);
    }

    /** The browser writes its port to a file in its profile when it is ready. */
    private int devToolsPort() throws Exception {
        Path told = profile.resolve("DevToolsActivePort");
        Await.until("Chromium starts", () -> {
            if (!process.isAlive()) {
                throw new IOException("Chromium ended with code " + process.exitValue() + ".");
            }
            return Files.exists(told) && Files.readString(told).contains("\n");
        });
        return Integer.parseInt(Files.readString(told).lines().findFirst().orElseThrow());
    }

    private static URI pageSocket(int port) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list"))
                .build();
        String targets = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
        for (JsonNode target : MAPPER.readTree(targets)) {
            if (target.get("type").asText().equals("page")) {
                return URI.create(target.get("webSocketDebuggerUrl").asText());
            }
        }
        throw new IOException("Chromium has no page: " + targets);
    }

    private JsonNode call(String method, Map<String, ?> parameters) throws Exception {
        int id = ids.incrementAndGet();
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        answers.put(id, answer);
        ObjectNode message = MAPPER.createObjectNode().put("id", id).put("method", method);
        message.set("params", MAPPER.valueToTree(parameters));
        socket.sendText(message.toString(), true).get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
        return answer.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private void take(JsonNode message) {
        if (message.has("id")) {
            CompletableFuture<JsonNode> answer =
                    answers.remove(message.get("id").asInt());
            if (message.has("error")) {
                answer.completeExceptionally(
                        new IllegalStateException(message.get("error").toString()));
            } else {
                answer.complete(message.get("result"));
            }
            return;
        }
        JsonNode parameters = message.path("params");
        switch (message.path("method").asText()) {
            case "Network.requestWillBeSent" ->
                requests.add(parameters.at("/request/url").asText());
            case "Network.eventSourceMessageReceived" -> messages.incrementAndGet();
            case "Runtime.exceptionThrown" ->
                complaints.add(parameters.get("exceptionDetails").toString());
            case "Runtime.consoleAPICalled" -> {
                if (List.of("error", "warning", "assert")
                        .contains(parameters.get("type").asText())) {
                    complaints.add(parameters.get("args").toString());
                }
            }
            case "Log.entryAdded" -> {
                if (List.of("error", "warning")
                        .contains(parameters.at("/entry/level").asText())) {
                    complaints.add(parameters.get("entry").toString());
                }
            }
            default -> {
                // Of no interest.
            }
        }
    }

    private final class Answers implements WebSocket.Listener {

        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                try {
                    take(MAPPER.readTree(text.toString()));
                } catch (IOException e) {
                    complaints.add("unreadable message: " + e.getMessage());
                }
                text.setLength(0);
            }
            from.request(1);
            return CompletableFuture.completedFuture(null);
        }
    }
}
