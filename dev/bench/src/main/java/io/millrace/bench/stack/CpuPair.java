package io.millrace.bench.stack;

import java.util.List;
import java.util.Locale;

/** The CPU times of two variants of a job, measured one after the other. */
interface CpuPair {
    double baselineSeconds();

    double variantSeconds();

    default double ratio() {
        return variantSeconds() / baselineSeconds();
    }

    static double medianRatio(List<? extends CpuPair> pairs) {
        return median(pairs.stream().mapToDouble(CpuPair::ratio).sorted().toArray());
    }

    static double median(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** A table of the pairs under two headings, and their median ratio. */
    static String report(int events, String baseline, String variant, List<? extends CpuPair> pairs) {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT, "CPU seconds for %,d events%n%10s %10s %8s%n", events, baseline, variant, "ratio"));
        pairs.forEach(pair -> text.append(String.format(
                Locale.ROOT, "%10.1f %10.1f %8.2f%n", pair.baselineSeconds(), pair.variantSeconds(), pair.ratio())));
        return text + String.format(Locale.ROOT, "median ratio: %.2f%n", medianRatio(pairs));
    }
}
