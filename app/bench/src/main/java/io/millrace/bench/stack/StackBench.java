package io.millrace.bench.stack;

import io.millrace.base.FileTrees;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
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
        Path folder = Files.createTempDirectory("millrace-bench");
        try {
            return List.of(
                    measure(new MillraceStack(program, settings, folder, false)),
                    measure(new FlinkStack(settings, programs, folder)),
                    measure(new MillraceStack(program, settings, folder, true)));
        } finally {
            FileTrees.delete(folder);
        }
    }

    private StackResult measure(Stack stack) throws Exception {
        try (stack) {
            progress.accept(stack.name() + ": starting ...");
            stack.start();
            Producer<byte[], byte[]> producer =
                    KafkaClients.of(stack.bootstrapServers(), "millrace-bench").producer(ProducerProfile.BULK);
            try (TotalsReader reader = new TotalsReader(stack.connect())) {
                Payments payments = new Payments(producer, settings.accounts(), settings.workers());
                return new Workload(settings, payments, reader, new ProcessTrees(stack.processes()))
                        .run(stack.name(), progress);
            } finally {
                producer.close(Duration.ZERO); // after a failure, the broker may be gone
            }
        }
    }
}
