package io.millrace.app.command;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.control.ServiceOptions;
import io.millrace.app.pipeline.UserLibraries;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * An {@link OfflineCommand} as it is handed to the server, in a temporary file in the project's data folder.
 *
 * @param program see {@link #describeProgram}
 * @param directory the working directory
 * @param arguments the command line
 * @param environment the variables that can be settings
 */
record CheckRequest(String program, String directory, List<String> arguments, Map<String, String> environment) {
    private static final String FILE_PREFIX = "check-request-";
    static final Pattern FILE_NAME = Pattern.compile(FILE_PREFIX + "[0-9a-f]+");

    static CheckRequest of(List<String> arguments) {
        Map<String, String> environment = new TreeMap<>(System.getenv());
        environment.keySet().removeIf(name -> !name.startsWith("MILLRACE_"));
        return new CheckRequest(describeProgram(), Path.of("").toAbsolutePath().toString(), arguments, environment);
    }

    /** What two processes must have in common to plan alike: the jars as they are now, Java and the language. */
    static String describeProgram() {
        Set<String> jars =
                new TreeSet<>(List.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1)));
        UserLibraries.findJars().forEach(jar -> jars.add(jar.toString()));
        StringBuilder text = new StringBuilder(String.join(
                " ", Runtime.version().toString(), Locale.getDefault().getLanguage()));
        for (String jar : jars) {
            File file = new File(jar);
            text.append('\n')
                    .append(jar)
                    .append(' ')
                    .append(file.length())
                    .append(' ')
                    .append(file.lastModified());
        }
        return text.toString();
    }

    /** Prints what the project's server answers, and returns the exit code. Empty, with nothing printed, if no server has done the work. */
    Optional<Integer> send(Path project) {
        Optional<JsonNode> answer =
                ask(project).filter(result -> result.path("declined").isNull());
        answer.ifPresent(result -> {
            for (JsonNode output : result.path("output")) {
                (output.path("isStandardError").asBoolean() ? System.err : System.out)
                        .print(output.path("text").asText());
            }
        });
        return answer.map(result -> result.path("exitCode").asInt());
    }

    /** The server's {@link io.millrace.serve.pipeline.CheckControl.Result}; empty if there is no server, or it does not take the request. */
    Optional<JsonNode> ask(Path project) {
        Optional<FolderClaim.Place> place = FolderClaim.hasRun(project) ? FolderClaim.find(project) : Optional.empty();
        if (place.isEmpty()) {
            return Optional.empty();
        }
        String name = FILE_PREFIX + Long.toHexString(ThreadLocalRandom.current().nextLong());
        Path file = FolderClaim.marks(project).resolve(name);
        try {
            try {
                AtomicFile.writeOwnerOnly(file, toJson());
                return Optional.of(ServiceOptions.check(project, place.get(), name));
            } finally {
                Files.deleteIfExists(file);
            }
        } catch (IOException | MillraceException e) {
            return Optional.empty();
        }
    }

    /** Without data binding, which takes longer to load than the server to answer. */
    private String toJson() throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = Json.factory().createGenerator(text)) {
            json.writeStartObject();
            json.writeStringField("program", program);
            json.writeStringField("directory", directory);
            json.writeFieldName("arguments");
            json.writeArray(arguments.toArray(String[]::new), 0, arguments.size());
            json.writeObjectFieldStart("environment");
            for (Map.Entry<String, String> variable : environment.entrySet()) {
                json.writeStringField(variable.getKey(), variable.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        return text.toString();
    }
}
