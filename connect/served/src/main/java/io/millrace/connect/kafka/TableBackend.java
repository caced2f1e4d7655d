package io.millrace.connect.kafka;

import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.StagedOutput;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Where the epochs of a served table become durable: the commit log of the embedded broker, or Kafka. {@link PipelineCommits} chooses one for all tables
 * of a pipeline. Methods are called like those of the same name in {@link io.millrace.dataflow.Sink}.
 *
 * <p>Both keep this contract. An epoch is committed in all tables of the pipeline or in none, together with its number. Each row gets an offset in the
 * table's topic. The tables and readers of this process get the rows in memory, and a later fetch finds the same records at those offsets. Either back end
 * can resume after the other, and fences it.
 */
interface TableBackend {
    /**
     * Takes the table over from its earlier writer.
     *
     * @param announcement is committed with the table's marker; null to commit nothing before the first epoch
     * @return the last epoch of the lineage, or 0; empty if this back end cannot write the topic
     */
    OptionalLong resume(Lineage lineage, @Nullable StagedEvents announcement) throws InterruptedException;

    /** @param staged {@link StagedRows}, or {@link StagedEvents} for rows that are encoded already */
    CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException;

    /** All tables of the pipeline have been given their rows of the epoch. */
    void endEpoch() throws InterruptedException;

    boolean trackEnds() throws InterruptedException;

    @Nullable
    LogEnds endsAfter(long epoch);

    /** The size of the largest record batch that the topic is known to take. */
    int maxBatchBytes();

    boolean protect(EpochInputs inputs);

    CommitPath path();

    void finish() throws InterruptedException;
}
