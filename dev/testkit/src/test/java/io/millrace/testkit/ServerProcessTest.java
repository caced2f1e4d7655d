package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ServerProcessTest {

    @Test
    void aServerThatEndsSaysWhyAndLeavesNoFolder() {
        AtomicReference<Path> folder = new AtomicReference<>();
        assertThatThrownBy(() -> ServerProcess.start((port, own) -> {
                    folder.set(own);
                    return List.of("sh", "-c", "echo the disk is full; exit 3");
                }))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("code 3")
                .satisfies(e -> assertThat(e.getSuppressed()[0]).hasMessageContaining("the disk is full"));
        assertThat(folder.get()).doesNotExist();
    }
}
