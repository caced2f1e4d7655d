package io.millrace.connect.cdc;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Something that keeps a table from being copied faithfully.
 *
 * @param code decides whether the pipeline is retried: it is unless the SQL has to change
 * @param fix one or more sentences, with the statement to run if there is one
 */
record Finding(ErrorCode code, String problem, String fix) {
    private static final int MAX_SHOWN = 10;

    /** The database lacks something. The pipeline is retried, and runs once that is fixed. */
    static Finding inDatabase(String problem, String fix) {
        return new Finding(ErrorCode.NOT_FOUND, problem, fix);
    }

    /** The table's declaration has to change. */
    static Finding inDeclaration(String problem, String fix) {
        return new Finding(ErrorCode.SQL, problem, fix);
    }

    String sentences() {
        return problem + ". " + fix;
    }

    /** One error for all findings, so that they can be fixed at once. */
    static MillraceException error(List<Finding> findings, String table) {
        List<Finding> shown = findings.stream().distinct().limit(MAX_SHOWN).toList();
        ErrorCode code = findings.stream().anyMatch(finding -> finding.code == ErrorCode.SQL)
                ? ErrorCode.SQL
                : findings.get(0).code;
        return new MillraceException(
                        code,
                        shown.stream().map(Finding::problem).collect(Collectors.joining(";\n")),
                        shown.stream().map(Finding::fix).distinct().collect(Collectors.joining("\n")),
                        null)
                .with("table", table);
    }
}
