package io.millrace.expression.regexp;

import io.millrace.expression.regexp.Syntax.Assertion;
import io.millrace.expression.regexp.Syntax.Characters;
import io.millrace.expression.regexp.Syntax.Group;
import io.millrace.expression.regexp.Syntax.Sequence;
import io.millrace.expression.runtime.LiteralSearch;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Characters that stand in every match as they are.
 *
 * @param leastBefore bytes of a match before them, at least
 * @param mostBefore bytes of a match before them, at most; {@link Syntax#UNBOUNDED} if not known
 */
record RequiredLiteral(String text, int leastBefore, int mostBefore, LiteralSearch search) {

    /** The longest one outside of alternatives and repetitions. */
    static @Nullable RequiredLiteral of(Syntax syntax) {
        Finder finder = new Finder();
        finder.visit(syntax);
        finder.endRun();
        return finder.longest;
    }

    private static final class Finder {
        private final StringBuilder run = new StringBuilder();
        private @Nullable RequiredLiteral longest;

        /** Lengths of what comes before the run. */
        private int least;

        private int most;

        void visit(Syntax syntax) {
            if (syntax instanceof Sequence sequence) {
                sequence.parts().forEach(this::visit);
            } else if (syntax instanceof Group group) {
                visit(group.content());
            } else if (syntax instanceof Characters characters
                    && characters.set().isSingle()) {
                run.append((char) characters.set().first());
            } else if (!(syntax instanceof Assertion)) {
                endRun();
                least = Math.min(least + syntax.leastLength(), Syntax.UNBOUNDED);
                most = Math.min(most + syntax.mostLength(), Syntax.UNBOUNDED);
            }
        }

        void endRun() {
            if (run.length() > (longest == null ? 0 : longest.text.length())) {
                String text = run.toString();
                LiteralSearch search = new LiteralSearch(text.getBytes(StandardCharsets.ISO_8859_1));
                longest = new RequiredLiteral(text, least, most, search);
            }
            least = Math.min(least + run.length(), Syntax.UNBOUNDED);
            most = Math.min(most + run.length(), Syntax.UNBOUNDED);
            run.setLength(0);
        }
    }
}
