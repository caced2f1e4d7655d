package io.millrace.operators.aggregate;

import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import java.io.Serializable;
import java.math.BigInteger;

/**
 * A sum without rounding or overflow: {@code mantissa * 2^exponent}, and how many of its terms were not finite. Equal sums are equal
 * records, whatever the order of their terms. The counts are negative in a partial sum that retracts such terms.
 */
record ExactSum(BigInteger mantissa, int exponent, long nans, long positiveInfinities, long negativeInfinities)
        implements Serializable {
    static final ExactSum ZERO = of(0);

    /** The count of a term that no retraction is to remove. */
    private static final long PERMANENT = 1L << 40;

    private static final int DOUBLE_BITS = 53;
    private static final int MIN_DOUBLE_EXPONENT = Double.MIN_EXPONENT - (DOUBLE_BITS - 1);

    ExactSum {
        int zeros = mantissa.getLowestSetBit();
        exponent = zeros < 0 ? 0 : exponent + zeros;
        mantissa = zeros <= 0 ? mantissa : mantissa.shiftRight(zeros);
    }

    static ExactSum of(long value) {
        return of(BigInteger.valueOf(value));
    }

    static ExactSum of(BigInteger value) {
        return new ExactSum(value, 0, 0, 0, 0);
    }

    static ExactSum of(double value) {
        if (!Double.isFinite(value)) {
            return notFinite(value, 1);
        }
        int exponent = Math.max(Math.getExponent(value), Double.MIN_EXPONENT) - (DOUBLE_BITS - 1);
        return new ExactSum(BigInteger.valueOf((long) Math.scalb(value, -exponent)), exponent, 0, 0, 0);
    }

    /** A sum that was computed with rounding. If it is not finite, its finite terms are lost, so it stays as it is. */
    static ExactSum ofRounded(double sum) {
        return Double.isFinite(sum) ? of(sum) : notFinite(sum, PERMANENT);
    }

    private static ExactSum notFinite(double value, long count) {
        return new ExactSum(
                BigInteger.ZERO, 0, Double.isNaN(value) ? count : 0, value > 0 ? count : 0, value < 0 ? count : 0);
    }

    boolean isFinite() {
        return nans == 0 && positiveInfinities == 0 && negativeInfinities == 0;
    }

    boolean isZero() {
        return mantissa.signum() == 0 && isFinite();
    }

    ExactSum plus(ExactSum other) {
        int smaller = Math.min(exponent, other.exponent);
        return new ExactSum(
                mantissa.shiftLeft(exponent - smaller).add(other.mantissa.shiftLeft(other.exponent - smaller)),
                smaller,
                nans + other.nans,
                positiveInfinities + other.positiveInfinities,
                negativeInfinities + other.negativeInfinities);
    }

    /** The sum that retracts the terms of this one. */
    ExactSum inverse() {
        return new ExactSum(mantissa.negate(), exponent, -nans, -positiveInfinities, -negativeInfinities);
    }

    /** The product of the finite parts. */
    ExactSum times(ExactSum other) {
        return new ExactSum(mantissa.multiply(other.mantissa), exponent + other.exponent, 0, 0, 0);
    }

    /** The sum of integers. */
    BigInteger toBigInteger() {
        return mantissa.shiftLeft(exponent);
    }

    /** The nearest double, by the rules of IEEE 754. */
    double toDouble() {
        if (nans > 0 || (positiveInfinities > 0 && negativeInfinities > 0)) {
            return Double.NaN;
        } else if (positiveInfinities > 0 || negativeInfinities > 0) {
            return positiveInfinities > 0 ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        }
        return mantissa.signum() * round(mantissa.abs(), exponent);
    }

    /** The double that is nearest to the finite part divided by a positive number. */
    double dividedBy(long divisor) {
        return dividedBy(of(divisor));
    }

    double dividedBy(ExactSum divisor) {
        int extraBits = Long.SIZE + divisor.mantissa.bitLength();
        BigInteger[] division = mantissa.abs().shiftLeft(extraBits).divideAndRemainder(divisor.mantissa);
        // The lowest bit lies far below those of a double, and keeps an inexact quotient from looking like a tie.
        BigInteger quotient = division[1].signum() == 0 ? division[0] : division[0].setBit(0);
        return mantissa.signum() * round(quotient, exponent - divisor.exponent - extraBits);
    }

    private static double round(BigInteger magnitude, int exponent) {
        int dropped = Math.max(magnitude.bitLength() - DOUBLE_BITS, MIN_DOUBLE_EXPONENT - exponent);
        if (dropped <= 0) {
            return Math.scalb((double) magnitude.longValue(), exponent);
        }
        long kept = magnitude.shiftRight(dropped).longValue();
        boolean roundsUp =
                magnitude.testBit(dropped - 1) && ((kept & 1) != 0 || magnitude.getLowestSetBit() < dropped - 1);
        return Math.scalb((double) (roundsUp ? kept + 1 : kept), exponent + dropped);
    }

    /** Bytes: the mantissa in two's complement behind its length, the exponent, the three counts. */
    void write(RecordWriter out) {
        out.writeBytes(mantissa.toByteArray())
                .writeNumber(exponent)
                .writeNumber(nans)
                .writeNumber(positiveInfinities)
                .writeNumber(negativeInfinities);
    }

    static ExactSum read(RecordReader in) {
        return new ExactSum(
                new BigInteger(in.readBytes()),
                (int) in.readNumber(),
                in.readNumber(),
                in.readNumber(),
                in.readNumber());
    }

    long sizeBytes() {
        return 104L + mantissa.bitLength() / Byte.SIZE;
    }
}
