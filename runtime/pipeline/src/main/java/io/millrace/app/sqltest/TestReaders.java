package io.millrace.app.sqltest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.sqltest.syntax.Step;
import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.serve.table.PolicyReader;
import java.util.IdentityHashMap;
import java.util.List;

/** Finds who reads at each step of a test. */
final class TestReaders {
    private TestReaders() {}

    /** Has only the expectations of rows whose reader is a user or a token. */
    static IdentityHashMap<Step, PolicyReader> of(List<Step> steps) {
        IdentityHashMap<Step, PolicyReader> readers = new IdentityHashMap<>();
        JsonNode claims = Json.mapper().createObjectNode();
        String role = null;
        for (Step step : steps) {
            if (step instanceof Step.SetRole set) {
                role = set.name();
            } else if (step instanceof Step.SetClaims set) {
                role = RowPolicy.TOKENS;
                claims = set.claims();
            } else if (step instanceof Step.ExpectRows && role != null) {
                readers.put(
                        step, role.equals(RowPolicy.TOKENS) ? PolicyReader.ofToken(claims) : PolicyReader.ofUser(role));
            }
        }
        return readers;
    }
}
