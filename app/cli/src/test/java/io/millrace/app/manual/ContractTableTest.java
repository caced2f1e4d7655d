package io.millrace.app.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.kafka.KafkaConnector;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's table of connectors and clauses is made from the connectors' declarations. */
class ContractTableTest {
    private static final Pattern GENERATED =
            Pattern.compile("(?s)(?<=<!-- generated: contracts -->\n).*(?=<!-- end -->)");

    /** These have no system outside. */
    private static final Set<String> INTERNAL = Set.of("blackhole", "datagen", "faker");

    private final Map<String, Contract> contracts = new TreeMap<>();

    ContractTableTest() {
        Stream.concat(
                        ServiceLoader.load(Connector.class).stream().map(ServiceLoader.Provider::get),
                        Stream.of(KafkaConnector.ofEvents(), KafkaConnector.ofUpserts()))
                .filter(connector -> connector.getClass().getPackageName().startsWith("io.millrace.connect")
                        && !INTERNAL.contains(connector.identifier())
                        && !connector.identifier().matches(".*-\\d"))
                .forEach(connector -> contracts.put("`" + connector.identifier() + "`", connector.contract()));
    }

    @Test
    void everyConnectorDeclaresItsContract() {
        assertThat(contracts).hasSizeGreaterThan(10).doesNotContainValue(Contract.NONE);
    }

    @Test
    void theTableIsCurrent() throws IOException {
        Page page = Page.read("docs/reference/connectors/contracts.md");
        String current = clauses() + "\n" + limitations();
        if (Page.UPDATES) {
            Files.writeString(
                    page.file(), GENERATED.matcher(page.text()).replaceFirst(Matcher.quoteReplacement(current)));
        }
        assertThat(GENERATED.matcher(Files.readString(page.file())).results().map(found -> found.group()))
                .as("Update it with QUICK_OPTIONS=-Dmanual.update=true ./quick ContractTableTest")
                .containsExactly(current);
    }

    private String clauses() {
        StringBuilder table =
                new StringBuilder(row("Connector", Stream.of(Clause.values()).map(Clause::title)));
        table.append("|---".repeat(Clause.values().length + 1)).append("|\n");
        contracts.forEach((name, contract) ->
                table.append(row(name, Stream.of(Clause.values()).map(clause -> cell(contract, clause)))));
        return table.toString();
    }

    private static String cell(Contract contract, Clause clause) {
        if (!contract.keeps(clause)) {
            return contract.clauses().contains(clause) ? "no" : "";
        }
        return contract.limitations().stream().anyMatch(each -> each.clause() == clause) ? "partly" : "yes";
    }

    private String limitations() {
        StringBuilder table = new StringBuilder("| Clause | Connector | Limitation |\n|---|---|---|\n");
        for (Clause clause : Clause.values()) {
            Map<String, StringJoiner> names = new LinkedHashMap<>();
            contracts.forEach((name, contract) -> contract.limitations().stream()
                    .filter(each -> each.clause() == clause)
                    .forEach(each -> names.computeIfAbsent(each.text(), first -> new StringJoiner(", "))
                            .add(name)));
            names.forEach(
                    (text, connectors) -> table.append(row(clause.title(), Stream.of(connectors.toString(), text))));
        }
        return table.toString();
    }

    private static String row(String first, Stream<String> others) {
        return others.collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
    }
}
