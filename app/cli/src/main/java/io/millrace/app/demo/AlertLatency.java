package io.millrace.app.demo;

import io.millrace.app.pipeline.Terminal;
import io.millrace.serve.table.TableChange;
import java.time.Instant;
import java.util.concurrent.ForkJoinPool;
import org.HdrHistogram.Histogram;

/** Says every ten seconds how long it took from {@code sent_at} until rows could be read in their served table. */
final class AlertLatency implements TableChange.Listener {
    private static final long INTERVAL_MILLIS = 10_000;

    private final Terminal terminal;
    private final Histogram millis = new Histogram(3);
    private long saidMillis = System.currentTimeMillis();

    AlertLatency(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public void changed(TableChange change) {
        long nowMillis = System.currentTimeMillis();
        byte[] row = change.row();
        String sent = row == null ? null : UseCaseRun.json(row).path("sent_at").textValue();
        if (sent == null) {
            return;
        }
        millis.recordValue(Math.max(0, nowMillis - Instant.parse(sent).toEpochMilli()));
        if (nowMillis - saidMillis >= INTERVAL_MILLIS) {
            String line = "From payment to alert, the last %d: median %d ms, longest %d ms."
                    .formatted(millis.getTotalCount(), millis.getValueAtPercentile(50), millis.getMaxValue());
            // A terminal can block, and the table is locked here.
            ForkJoinPool.commonPool().execute(() -> terminal.say(line));
            millis.reset();
            saidMillis = nowMillis;
        }
    }
}
