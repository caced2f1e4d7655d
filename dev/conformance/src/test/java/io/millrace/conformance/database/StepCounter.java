package io.millrace.conformance.database;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassVisitor;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassWriter;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Label;
import org.apache.flink.shaded.asm9.org.objectweb.asm.MethodVisitor;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that counts each call and each turn of a loop in the code of operators and their state. An entry cannot be touched without such a step,
 * and no operator has to report its own work. A move within an array counts by its length.
 */
public final class StepCounter implements ClassFileTransformer {
    /** Packages of operators. The steps of other classes count for the last of these that has run. */
    static final List<String> FAMILIES =
            List.of("join", "frame", "over", "rank", "window", "aggregate", "match", "recursion", "temporal");

    private static final int SHARED = -1;
    private static final long[] STEPS = new long[FAMILIES.size()];
    private static int family;
    private static @Nullable Thread counted;

    private StepCounter() {}

    public static void premain(String arguments, Instrumentation instrumentation) {
        counted = Thread.currentThread();
        instrumentation.addTransformer(new StepCounter());
    }

    /** Called by the instrumented code. */
    public static void step(int ofClass) {
        if (Thread.currentThread() == counted) {
            family = ofClass == SHARED ? family : ofClass;
            STEPS[family]++;
        }
    }

    /** Called in place of {@link System#arraycopy}. */
    @SuppressWarnings("ReferenceEquality") // of arrays
    public static void arraycopy(Object from, int start, Object to, int target, int length) {
        if (from == to && Thread.currentThread() == counted) {
            STEPS[family] += length;
        }
        System.arraycopy(from, start, to, target, length);
    }

    /** Those of the main thread so far, by family. */
    static long[] steps() {
        return STEPS.clone();
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, @Nullable String name, Class<?> redefined, ProtectionDomain domain, byte[] code) {
        if (name == null || !(name.startsWith("io/millrace/operators/") || name.startsWith("io/millrace/state/"))) {
            return null;
        }
        int ofClass = FAMILIES.indexOf(name.split("/", -1)[3]);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        new ClassReader(code)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access,
                                    String method,
                                    String descriptor,
                                    String signature,
                                    String[] exceptions) {
                                return new Counting(
                                        super.visitMethod(access, method, descriptor, signature, exceptions), ofClass);
                            }
                        },
                        0);
        return writer.toByteArray();
    }

    private static final class Counting extends MethodVisitor {
        private final Set<Label> earlier = new HashSet<>();
        private final int ofClass;

        Counting(MethodVisitor next, int ofClass) {
            super(Opcodes.ASM9, next);
            this.ofClass = ofClass;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            count();
        }

        @Override
        public void visitLabel(Label label) {
            earlier.add(label);
            super.visitLabel(label);
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            if (earlier.contains(target)) {
                count();
            }
            super.visitJumpInsn(opcode, target);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            boolean copies = owner.equals("java/lang/System") && name.equals("arraycopy");
            super.visitMethodInsn(
                    opcode, copies ? Type.getInternalName(StepCounter.class) : owner, name, descriptor, isInterface);
        }

        private void count() {
            super.visitIntInsn(Opcodes.BIPUSH, ofClass);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(StepCounter.class), "step", "(I)V", false);
        }
    }
}
