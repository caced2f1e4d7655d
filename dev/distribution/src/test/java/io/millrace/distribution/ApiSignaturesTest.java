package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles two versions of a type and compares them as the compatibility check does. */
class ApiSignaturesTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            public class A { public void f() {} }    | public class A {}                             | f(): void was removed
            public class A { public int n; }         | public class A { public long n; }             | n: int was removed
            public class A { public A(int n) {} }    | public class A { public A(long n) {} }        | <init>(int) was removed
            public interface A { Class<Long> f(); }  | public interface A { Class<Byte> f(); }       | f(): Class<Long> was removed
            public interface A { void f(); }         | public interface A { void f() throws Exception; } | f(): void was removed
            public enum A { X, Y }                   | public enum A { X }                           | Y: A was removed
            public class A implements Cloneable {}   | public class A {}                             | extends Cloneable was removed
            public class A { public void f() {} }    | public class A { protected void f() {} }      | f(): void is less visible
            public class A { protected void f() {} } | public class A { void f() {} }                | f(): void was removed
            public interface A {}                    | interface A {}                                | A: is less visible
            public class A { public void f() {} }    | public class A { public static void f() {} }  | f(): void became static
            public class A { public void f() {} }    | public class A { public final void f() {} }   | f(): void became final
            public class A {}                        | public final class A {}                       | A: became final
            public class A {}                        | public abstract class A {}                    | A: became abstract
            public class A {}                        | public record A() {}                          | is now declared as record A
            public interface A {}                    | public sealed interface A { record B() implements A {} } | A: became sealed
            public interface A {}                    | public interface A { void f(); }              | f(): void is a new abstract method
            public interface A {}                    | public interface A extends Runnable {}        | run(): void is a new abstract method
            public abstract class A {}               | public abstract class A { protected abstract void f(); } | is a new abstract method
            public interface A { default void f() {} } | public interface A { void f(); }            | f(): void became abstract
            """)
    void reportsABreakingChange(String released, String current, String expected) throws Exception {
        assertThat(breaks(released, current)).anyMatch(found -> found.contains(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            public interface A { <T extends Number> T f(T t, int... n); } | public interface A { <T extends Number> T f(T u, int... m); default void g() {} }
            public final class A { protected void f() {} }         | public class A { public void f() {} public int n; }
            public class A { public void f() {} }                  | public class A extends B {} class B { public void f() {} }
            public class A { public String toString() { return ""; } } | public class A {}
            public enum A { X }                                    | public enum A { X, Y {} }
            public sealed interface A { enum B implements A {} }   | public sealed interface A { String name(); enum B implements A {} }
            """)
    void acceptsACompatibleChange(String released, String current) throws Exception {
        assertThat(breaks(released, current)).isEmpty();
    }

    private List<String> breaks(String released, String current) throws Exception {
        String baseline =
                compile("released", released, type -> ApiSignatures.of(type).text());
        return compile(
                "current",
                current,
                type -> ApiSignatures.breaks(ApiSignatures.parse(baseline).get(0), type));
    }

    private <T> T compile(String version, String source, Function<Class<?>, T> use)
            throws IOException, ClassNotFoundException {
        Path classes = Files.createDirectory(folder.resolve(version));
        Path file = Files.writeString(classes.resolve("A.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classes.toString(), file.toString()))
                .isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            return use.apply(loader.loadClass("A"));
        }
    }
}
