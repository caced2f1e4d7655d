package io.millrace.app.deploy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.job.StatusLog;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.flink.job.JobJar;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which pipelines of a folder run on a cluster.
 *
 * <pre>
 * .millrace/deployed/NAME.json     see {@link Deployment}
 * .millrace/deployed/NAME-ID.jar   what the cluster was sent
 * .millrace/deployed/NAME.MARK     see {@link Mark}
 * .millrace/deployed/holds         the tables that wait for a rebuild; written by the server
 * </pre>
 */
final class Deployments {
    private static final ObjectMapper JSON = Json.mapper();
    private static final String ENDING = ".json";

    private final Path project;
    private final JobSite site;
    private final Path folder;

    private final Map<String, Spec> specsByName = new ConcurrentHashMap<>();
    private final Map<Path, Parsed> parsed = new ConcurrentHashMap<>();

    /** Another spec comes in a jar with another name. */
    private record Spec(String jar, JobSpec spec) {}

    /** One of the two is null. */
    private record Parsed(
            String json,
            @Nullable Deployment deployment,
            @Nullable FlinkSqlJob flinkSql) {}

    /** What {@code millrace up} has seen of a deployment. Each is a file with the {@link Progress#run} for which it holds, unless it says otherwise. */
    enum Mark {
        /** Its pipelines no longer run here. */
        RELEASED,
        CAUGHT_UP,
        /** The leader is to deploy it again. The file has the digest of the SQL files for which that holds. */
        FOLLOWS
    }

    /** @param project the folder with the SQL files */
    Deployments(Path project) {
        this(project, JobSite.REAL);
    }

    Deployments(Path project, JobSite site) {
        this.project = project;
        this.site = site;
        this.folder = FolderClaim.marks(project).resolve("deployed");
    }

    Path project() {
        return project;
    }

    JobSite site() {
        return site;
    }

    boolean hasServer() {
        return site.hasServer(project);
    }

    StatusLog statusLog(Deployment deployment) {
        return site.openLog(spec(deployment).broker(), deployment.progress().run());
    }

    /** The deployment that has this name, or a pipeline with it. */
    Optional<Deployment> having(String name) {
        List<Deployment> all = all();
        return all.stream()
                .filter(each -> each.pipelines().contains(name))
                .findFirst()
                .or(() -> all.stream().filter(each -> each.name().equals(name)).findFirst());
    }

    /** What a job computes. */
    JobSpec spec(Deployment deployment) {
        Spec known = specsByName.get(deployment.name());
        if (known == null || !known.jar().equals(deployment.jar())) {
            Path jar = jar(deployment.jar());
            try {
                known = new Spec(deployment.jar(), JobSpec.parse(JobJar.read(jar, JobSpec.FILE)));
            } catch (IOException e) {
                throw cannotBe("read", jar, e);
            }
            known.spec().logIn();
            specsByName.put(deployment.name(), known);
        }
        return known.spec();
    }

    KafkaJobLog openLog(Deployment deployment) {
        return new KafkaJobLog(spec(deployment).broker(), deployment.progress().run());
    }

    boolean has(Deployment deployment, Mark mark) {
        return deployment.progress().run().equals(text(deployment, mark));
    }

    /** Null if there is no such mark. */
    @Nullable
    String text(Deployment deployment, Mark mark) {
        Path file = file(deployment.name(), mark);
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw cannotBe("read", file, e);
        }
    }

    void set(Deployment deployment, Mark mark) {
        set(deployment, mark, deployment.progress().run());
    }

    /** @param text null removes the mark */
    void set(Deployment deployment, Mark mark, @Nullable String text) {
        Path file = file(deployment.name(), mark);
        try {
            if (text == null) {
                Files.deleteIfExists(file);
            } else if (!text.equals(text(deployment, mark))) {
                AtomicFile.write(file, text);
            }
        } catch (IOException e) {
            throw cannotBe("written", file, e);
        }
    }

    private Path file(String name, Mark mark) {
        return folder.resolve(fileName(name, mark));
    }

    private static String fileName(String name, Mark mark) {
        return name + "." + mark.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The same deployment for a job that computes its tables from the beginning. */
    Deployment fromScratch(Deployment deployment) {
        Progress progress = deployment.tables().isEmpty()
                ? Progress.newRun()
                : Progress.newRun().replacingAll();
        JobSpec spec = spec(deployment);
        JobStart start =
                JobStart.fromScratch(progress.run(), spec.allNames(), spec.maxParallelism(deployment.parallelism()));
        return deployment.with(progress).with(deployment.engine().with(start));
    }

    boolean isCatchingUp(Deployment deployment) {
        return deployment.progress().catchUp() != null && !has(deployment, Mark.CAUGHT_UP);
    }

    List<Deployment> all() {
        return all(file -> read(file).map(Parsed::deployment));
    }

    /** For decisions that a damaged record must not hold up. It counts as it was when it was last read, if it was. */
    List<Deployment> readable() {
        return all(file -> lastRead(file).map(Parsed::deployment));
    }

    List<FlinkSqlJob> flinkSqlJobs() {
        return all(file -> lastRead(file).map(Parsed::flinkSql));
    }

    private Optional<Parsed> lastRead(Path file) {
        try {
            return read(file);
        } catch (MillraceException e) {
            return Optional.ofNullable(parsed.get(file));
        }
    }

    boolean isDamaged(String name) {
        try {
            var unused = find(name);
            return false;
        } catch (MillraceException e) {
            return true;
        }
    }

    private <T> List<T> all(Function<Path, Optional<T>> reader) {
        if (!Files.exists(folder)) {
            return List.of(); // as for most projects, which ask often
        }
        try {
            return FileTrees.list(folder, ENDING).stream()
                    .flatMap(file -> reader.apply(file).stream())
                    .toList();
        } catch (IOException e) {
            throw cannotBe("read", folder, e);
        }
    }

    Optional<Deployment> find(String name) {
        return read(file(name)).map(Parsed::deployment);
    }

    private Optional<Parsed> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            String json = Files.readString(file);
            Parsed known = parsed.get(file);
            if (known == null || !known.json().equals(json)) {
                known = JSON.readTree(json).has("engine")
                        ? new Parsed(json, JSON.readValue(json, Deployment.class), null)
                        : new Parsed(json, null, Json.lenientReader().readValue(json, FlinkSqlJob.class));
                parsed.put(file, known);
            }
            return Optional.of(known);
        } catch (NoSuchFileException e) {
            return Optional.empty(); // it has just been taken back
        } catch (IOException e) {
            throw cannotBe("read", file, e);
        }
    }

    /** Remembers it. */
    void save(Deployment deployment) {
        Path file = file(deployment.name());
        try {
            AtomicFile.write(file, Json.prettyWriter().writeValueAsBytes(deployment));
        } catch (IOException e) {
            throw cannotBe("written", file, e);
        }
        Steps.done("record saved");
    }

    /** Takes back the record of a job that has delivered nothing. The one that it was to replace takes its place. */
    void withdraw(Deployment job) {
        var unused = spec(job); // its jar goes with it
        Deployment previous = job.previous();
        if (previous == null) {
            remove(job.name());
        } else {
            save(previous);
            removeJars(job.name(), previous.jar());
        }
        ClusterPipeline.deleteLog(this, job);
    }

    /** Saves the record of a job that no longer needs the one that it has replaced. */
    Deployment supersede(Deployment previous, Deployment next) {
        var unused = spec(previous);
        Deployment alone = next.replacing(null);
        save(alone);
        ClusterPipeline.deleteLog(this, previous);
        removeJars(next.name(), next.jar());
        return alone;
    }

    void remove(String name) {
        try {
            Files.deleteIfExists(file(name));
            Steps.done("record removed");
            for (Mark mark : Mark.values()) {
                Files.deleteIfExists(file(name, mark));
            }
        } catch (IOException e) {
            throw cannotBe("removed", file(name), e);
        }
        removeJars(name, "");
    }

    /** Removes what the cluster was sent for a pipeline, but for one. */
    void removeJars(String name, String kept) {
        try {
            for (String file : FileTrees.names(FileTrees.list(folder))) {
                if (isJarOf(name, file) && !file.equals(kept)) {
                    Files.deleteIfExists(folder.resolve(file));
                }
            }
        } catch (IOException e) {
            // They take room, and nothing else.
        }
    }

    /** Whether a file is the record, a mark or a jar of a deployment. */
    static boolean isFileOf(String name, String file) {
        return file.equals(name + ENDING)
                || isJarOf(name, file)
                || Stream.of(Mark.values()).anyMatch(mark -> file.equals(fileName(name, mark)));
    }

    private static boolean isJarOf(String name, String file) {
        return file.startsWith(name + "-") && file.substring(name.length()).matches("-[0-9a-f]{8}\\.jar");
    }

    static String jarName(String name, String jobId) {
        return name + "-" + jobId.substring(0, 8) + ".jar";
    }

    /** Where a jar is or is to be. */
    Path jar(String fileName) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw cannotBe("made", folder, e);
        }
        return folder.resolve(fileName);
    }

    private Path file(String name) {
        return folder.resolve(name + ENDING);
    }

    private static MillraceException cannotBe(String done, Path file, IOException e) {
        return new MillraceException(ErrorCode.IO, file + " cannot be " + done + ": " + e.getMessage(), null, e);
    }
}
