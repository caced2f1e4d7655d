package io.millrace.engine.job;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The log of a job that is not gated. It hands out its import one chunk at a time. */
final class MemoryJobLog implements JobLog {
    final List<byte[]> imported = new CopyOnWriteArrayList<>();
    final List<byte[]> exported = new CopyOnWriteArrayList<>();
    private volatile @Nullable JobStatus status;

    @Override
    public @Nullable JobStatus lastStatus() {
        return status;
    }

    @Override
    public void publish(JobStatus newest) {
        status = newest;
    }

    @Override
    public @Nullable InputCut newestCut() {
        return null;
    }

    @Override
    public long importCount() {
        return imported.size();
    }

    @Override
    public List<byte[]> readImport(long index) {
        return List.of(imported.get((int) index));
    }

    @Override
    public void export(byte[] chunk) {
        exported.add(chunk);
    }

    @Override
    public void close() {}
}
