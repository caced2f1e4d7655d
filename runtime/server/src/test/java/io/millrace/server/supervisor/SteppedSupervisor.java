package io.millrace.server.supervisor;

import io.millrace.plan.OnChange;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineControl;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A supervisor without a thread, for simulations in other packages. Each tick takes longer than any backoff. */
public final class SteppedSupervisor implements SupervisorDriver.Host {
    private final SupervisorDriver driver;
    private long millis;

    public SteppedSupervisor(String name, PipelineFactory factory) {
        driver = new SupervisorDriver(name, factory, (pipeline, text) -> {}, this);
    }

    public SupervisorState state() {
        return driver.view().state();
    }

    public void save(String text) {
        var unused = serve(new SupervisorEvent.Save(() -> new SqlFile("file", text), ""));
    }

    public void tick() {
        millis += TimeUnit.MINUTES.toMillis(10);
        var unused = serve(SupervisorEvent.Command.TICK);
    }

    public void end() {
        var unused = serve(SupervisorEvent.Command.END);
    }

    /** Returns whether it has succeeded. */
    public boolean order(PipelineControl.Action action) {
        return serve(
                switch (action) {
                    case START -> SupervisorEvent.Command.START;
                    case STOP -> SupervisorEvent.Command.STOP;
                    case RESTART -> SupervisorEvent.Command.RESTART;
                    case RESET -> SupervisorEvent.Command.RESET;
                    case ROLLBACK -> SupervisorEvent.Command.ROLL_BACK;
                    case KEEP_STATE -> new SupervisorEvent.Apply(OnChange.KEEP_STATE);
                    case REBUILD -> new SupervisorEvent.Apply(OnChange.REBUILD);
                });
    }

    private boolean serve(SupervisorEvent.Order order) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        driver.serve(order, done);
        return !done.isCompletedExceptionally();
    }

    @Override
    public long wallMillis() {
        return millis;
    }

    @Override
    public long monotonicMillis() {
        return millis;
    }

    @Override
    public boolean hasOrders() {
        return false;
    }

    @Override
    public SupervisorEvent.Answer interruptibly(Supplier<SupervisorEvent.Answer> start) {
        return start.get();
    }
}
