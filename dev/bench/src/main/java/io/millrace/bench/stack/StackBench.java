package io.millrace.bench.stack;

import io.millrace.base.FileTrees;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;

/** Runs the same job on both stacks, one after the other. The clients run in this process, whose CPU time is not counted. */
public final class StackBench {
    private final StackSettings settings;
    private final Consumer<String> progress;

    /** @param progress told what is going on, a line at a time */
    public StackBench(StackSettings settings, Consumer<String> progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * The results of Millrace, of the other stack, and of Millrace with the other stack's mini-batches.
     *
     * @param program the main class of the command line
     * @param postgres the folder with PostgreSQL's programs; null: look for it
     */
    public List<StackResult> run(Class<?> program, @Nullable Path postgres) throws Exception {
        Path programs = LocalPostgres.find(postgres);
        Path folder = Servers.folderOnDisk();
        try {
            return List.of(
                    measure(new MillraceStack(program, settings, folder, false)),
                    measure(new FlinkStack(settings, programs, folder, true)),
                    measure(new MillraceStack(program, settings, folder, true)));
        } finally {
            FileTrees.delete(folder);
        }
    }

    /** By stack, the delays of single events. The parameters are those of {@link #run}. */
    public Map<String, Delays> latency(Class<?> program, @Nullable Path postgres) throws Exception {
        Path programs = LocalPostgres.find(postgres);
        Path folder = Servers.folderOnDisk();
        try {
            Map<String, Delays> delays = new LinkedHashMap<>();
            for (Stack stack : List.of(
                    new MillraceStack(program, settings, folder, false),
                    new FlinkStack(settings, programs, folder, false))) {
                delays.put(stack.name(), onStarted(stack, false, workload -> workload.latency(stack, progress)));
            }
            return delays;
        } finally {
            FileTrees.delete(folder);
        }
    }

    private StackResult measure(Stack stack) throws Exception {
        return onStarted(stack, true, workload -> workload.run(stack.name(), progress));
    }

    private interface Measurement<T> {
        T of(Workload workload) throws Exception;
    }

    private <T> T onStarted(Stack stack, boolean lingers, Measurement<T> measurement) throws Exception {
        try (stack) {
            progress.accept(stack.name() + ": starting ...");
            stack.start();
            KafkaClients clients = KafkaClients.of(stack.bootstrapServers(), "millrace-bench");
            Producer<byte[], byte[]> producer = (lingers ? clients : clients.with(ProducerConfig.LINGER_MS_CONFIG, 0))
                    .producer(ProducerProfile.BULK);
            try (TotalsReader reader = new TotalsReader(stack.connect())) {
                Payments payments = new Payments(producer, settings.accounts(), settings.workers());
                return measurement.of(new Workload(settings, payments, reader, new ProcessTrees(stack.processes())));
            } finally {
                producer.close(Duration.ZERO); // after a failure, the broker may be gone
            }
        }
    }
}
