package io.millrace.connect.kafka;

import io.millrace.connect.commits.CommitLog;
import io.millrace.dataflow.CommitPath;
import org.apache.kafka.common.IsolationLevel;

class LogBackendTest extends TableBackendContract {
    @Override
    AutoCloseable setUp() {
        CommitLog log = CommitLog.open(broker.shareLog());
        var unused = log.subscribe(tables, "tables");
        return log;
    }

    @Override
    CommitPath expectedPath() {
        return new CommitPath("commit log", "the broker runs in this process");
    }

    @Override
    PolledFetcher newFetcher() {
        return new LogFetcher(broker.bootstrapServers(), IsolationLevel.READ_COMMITTED);
    }
}
