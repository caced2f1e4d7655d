package io.millrace.connect.host;

import java.util.OptionalLong;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobInfo;
import org.apache.flink.api.common.JobInfoImpl;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.TaskInfoImpl;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.metrics.groups.SinkCommitterMetricGroup;
import org.apache.flink.metrics.groups.SinkWriterMetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.runtime.metrics.groups.InternalSinkCommitterMetricGroup;
import org.apache.flink.table.runtime.typeutils.InternalSerializers;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.util.FlinkRuntimeException;
import org.apache.flink.util.SimpleUserCodeClassLoader;
import org.apache.flink.util.UserCodeClassLoader;
import org.apache.flink.util.function.ThrowingRunnable;

/** What Flink's task is to the writer of a sink: the only one there is. */
final class HostedSinkContext implements WriterInitContext {
    private final String table;
    private final RowType type;
    private final ClassLoader classLoader;
    private final Mailbox mailbox = new Mailbox();

    HostedSinkContext(String table, RowType type, ClassLoader classLoader) {
        this.table = table;
        this.type = type;
        this.classLoader = classLoader;
    }

    /** What a writer's own threads want done on the thread that writes; done when the writer waits for it. */
    private static final class Mailbox implements MailboxExecutor {
        private final LinkedBlockingQueue<ThrowingRunnable<? extends Exception>> mails = new LinkedBlockingQueue<>();

        @Override
        public void execute(
                MailOptions options,
                ThrowingRunnable<? extends Exception> command,
                String descriptionFormat,
                Object... descriptionArgs) {
            mails.add(command);
        }

        @Override
        public void yield() throws InterruptedException {
            run(mails.take());
        }

        @Override
        public boolean tryYield() {
            ThrowingRunnable<? extends Exception> mail = mails.poll();
            if (mail != null) {
                run(mail);
            }
            return mail != null;
        }

        @Override
        public boolean shouldInterrupt() {
            return !mails.isEmpty();
        }

        private static void run(ThrowingRunnable<? extends Exception> mail) {
            try {
                mail.run();
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new FlinkRuntimeException(e);
            }
        }
    }

    /** Writers flush by a timer what has not come far enough; here every epoch ends with a flush. */
    private enum NoTimers implements ProcessingTimeService {
        INSTANCE;

        @Override
        public long getCurrentProcessingTime() {
            return System.currentTimeMillis();
        }

        @Override
        public java.util.concurrent.ScheduledFuture<?> registerTimer(long time, ProcessingTimeCallback target) {
            return NeverDue.INSTANCE;
        }
    }

    @Override
    public UserCodeClassLoader getUserCodeClassLoader() {
        return SimpleUserCodeClassLoader.create(classLoader);
    }

    @Override
    public MailboxExecutor getMailboxExecutor() {
        return mailbox;
    }

    @Override
    public ProcessingTimeService getProcessingTimeService() {
        return NoTimers.INSTANCE;
    }

    @Override
    public SinkWriterMetricGroup metricGroup() {
        return UnregisteredMetricsGroup.createSinkWriterMetricGroup();
    }

    @Override
    public SerializationSchema.InitializationContext asSerializationSchemaInitializationContext() {
        return new OpenContext(classLoader);
    }

    @Override
    public boolean isObjectReuseEnabled() {
        return false;
    }

    @Override
    @SuppressWarnings("unchecked") // of the rows that are written
    public <IN> TypeSerializer<IN> createInputSerializer() {
        return (TypeSerializer<IN>) InternalSerializers.create(type);
    }

    @Override
    public OptionalLong getRestoredCheckpointId() {
        return OptionalLong.empty();
    }

    @Override
    public JobInfo getJobInfo() {
        return new JobInfoImpl(new JobID(), table);
    }

    @Override
    public TaskInfo getTaskInfo() {
        return new TaskInfoImpl(table, 1, 0, 1, 0);
    }

    CommitterInitContext forCommitter() {
        HostedSinkContext writer = this;
        return new CommitterInitContext() {
            @Override
            public SinkCommitterMetricGroup metricGroup() {
                return InternalSinkCommitterMetricGroup.wrap(UnregisteredMetricsGroup.createOperatorMetricGroup());
            }

            @Override
            public OptionalLong getRestoredCheckpointId() {
                return writer.getRestoredCheckpointId();
            }

            @Override
            public JobInfo getJobInfo() {
                return writer.getJobInfo();
            }

            @Override
            public TaskInfo getTaskInfo() {
                return writer.getTaskInfo();
            }
        };
    }
}
