package io.millrace.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ExpressionPlacesTest {
    private static final String SQL = """
            CREATE TABLE packs (shop STRING, price INT, n INT);
            INSERT INTO piece_prices
              SELECT p.shop, -- 100 / n is not here
                     ROUND((price * 100) / p.`n`, 2),
                     CAST(shop AS INT) + 1
              FROM packs p WHERE price % n = 0 OR MOD(price, 7) = MOD(price, 7);
            """;

    private static String place(String expression) {
        return new ExpressionPlaces(List.of(new SqlFile("shop.sql", SQL)))
                .find(expression)
                .map(SqlPosition::toString)
                .orElse("");
    }

    @Test
    void findsExpressionsInTheWordsOfThePlan() {
        assertThat(place("(price * 100) / n")).isEqualTo("shop.sql:4:17");
        assertThat(place("ROUND((price * 100) / n, 2)")).isEqualTo("shop.sql:4:10");
        assertThat(place("CAST(shop AS INT) + 1")).isEqualTo("shop.sql:5:10");
        assertThat(place("ROUND(CAST(price AS DECIMAL(10, 2)) * 100 / n, 2)")).isEqualTo("shop.sql:4:10");
    }

    @Test
    void saysNothingWhereItIsNotSure() {
        assertThat(place("MOD(price, 7)")).isEmpty();
        assertThat(place("n / 100")).isEmpty();
        assertThat(place("n")).isEmpty();
    }
}
