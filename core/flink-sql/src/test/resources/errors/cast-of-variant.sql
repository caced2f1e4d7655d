INSERT INTO printed
SELECT CAST(PARSE_JSON(name)['id'] AS BIGINT), name FROM orders;
