package io.millrace.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerFolderTest {
    @Test
    void isInTheProjectWhereverTheCommandIsCalled(@TempDir Path project) {
        assertThat(BrokerFolder.of(project)).isEqualTo(project.resolve(".millrace/broker"));
        assertThat(BrokerFolder.of(Path.of("."))).isEqualTo(Path.of(".millrace/broker"));
        assertThat(BrokerFolder.of(Path.of(""))).isEqualTo(Path.of(".millrace/broker"));
    }
}
