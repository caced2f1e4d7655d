package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretsTest {
    @TempDir
    private Path folder;

    @Test
    void whatATextNamesIsPutIn() throws Exception {
        Path file = Files.writeString(folder.resolve("pw"), "first-secret\n");
        Path properties = Files.writeString(folder.resolve("db.properties"), "user=shop\npassword=second$secret\n");
        String variable = System.getenv().keySet().stream()
                .filter(name -> name.matches("\\w+"))
                .findFirst()
                .orElseThrow();

        assertThat(Secrets.resolve("a ${file:" + file + "} b")).isEqualTo("a first-secret b");
        assertThat(Secrets.resolve(Map.of("password", "${file:" + properties + ":password}")))
                .containsEntry("password", "second$secret");
        assertThat(Secrets.resolve("${directory:" + folder + ":pw}")).isEqualTo("first-secret");
        assertThat(Secrets.resolve("${env:" + variable + "}")).isEqualTo(System.getenv(variable));
        assertThat(Secrets.resolve("${NAME} ${env:-none}")).isEqualTo("${NAME} ${env:-none}");
        assertThat(Secrets.hide("refused: first-secret, second%24secret")).isEqualTo("refused: ****, ****");
    }

    @Test
    void whatIsNotThereIsNamed() throws Exception {
        Path properties = Files.writeString(folder.resolve("db.properties"), "password=x\n");
        assertThatThrownBy(() -> Secrets.resolve("${file:" + folder + "/none}"))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("there is no such file");
        assertThatThrownBy(() -> Secrets.resolve("${file:" + properties + ":pasword}"))
                .hasMessageContaining("Did you mean 'password'?");
        assertThatThrownBy(() -> Secrets.resolve("${env:NO_SUCH_VARIABLE}"))
                .hasMessageContaining("no environment variable NO_SUCH_VARIABLE");
    }

    @Test
    void whatIsTypedIsNotShown() {
        assertThat(SecretOptions.hideInSql("WITH ('password' = 'it''s', 'url' = 'jdbc:x://u:pw@h/d?password=pw2&a=b')"))
                .isEqualTo("WITH ('password' = '*****', 'url' = 'jdbc:x://u:**@h/d?password=***&a=b')");
        assertThat(SecretOptions.hideInSql("'sasl.jaas.config' = '${env:JAAS}'"))
                .contains("${env:JAAS}");
        assertThat(SecretOptions.hideInHints("Scan(hints=[[[OPTIONS options:{a.secret=x, topic=orders}]]])"))
                .isEqualTo("Scan(hints=[[[OPTIONS options:{a.secret=*, topic=orders}]]])");
        assertThat(SecretOptions.shown("properties.sasl.jaas.config", "abc")).isEqualTo("****");
        assertThat(SecretOptions.shown("topic", "orders")).isEqualTo("orders");
    }

    @Test
    void longLiteralsAreSearchedToo() {
        String text = "it''s long ".repeat(10_000);
        String stars = "*".repeat(text.length());

        assertThat(SecretOptions.hideInSql("SELECT '" + text + "' WITH ('token' = '" + text + "')"))
                .isEqualTo("SELECT '" + text + "' WITH ('token' = '" + stars + "')");
        assertThat(SecretOptions.hideInSql("WITH (token = '" + text + "')"))
                .isEqualTo("WITH (token = '" + stars + "')");
    }
}
