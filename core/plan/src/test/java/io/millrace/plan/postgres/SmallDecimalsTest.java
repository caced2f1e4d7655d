package io.millrace.plan.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SmallDecimalsTest {
    private final Random random = new Random(1);

    @Test
    void resultsAreThoseOfBigDecimal() {
        for (int i = 0; i < 200_000; i++) {
            BigDecimal left = any();
            BigDecimal right = any();
            int scale = random.nextInt(30);
            if (right.signum() != 0) {
                assertThat(SmallDecimals.divide(left, right, scale))
                        .as("%s / %s", left, right)
                        .isEqualTo(left.divide(right, scale, RoundingMode.HALF_UP));
            }
            int digits = 1 + random.nextInt(4);
            assertThat(SmallDecimals.leadingDigits(left, digits))
                    .as("%s", left)
                    .isEqualTo(left.abs()
                            .scaleByPowerOfTen(digits - left.precision() + left.scale())
                            .longValue());
        }
    }

    /** Powers of two give ties, and nines the largest remainders. */
    private BigDecimal any() {
        BigInteger digits = switch (random.nextInt(4)) {
            case 0 -> BigInteger.ONE.shiftLeft(random.nextInt(66));
            case 1 -> BigInteger.TEN.pow(random.nextInt(21)).subtract(BigInteger.ONE);
            default -> new BigInteger(random.nextInt(70), random);
        };
        return new BigDecimal(random.nextBoolean() ? digits : digits.negate(), random.nextInt(12) - 2);
    }
}
