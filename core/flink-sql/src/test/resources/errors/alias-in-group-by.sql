INSERT INTO printed
SELECT COUNT(*), UPPER(name) AS code FROM orders GROUP BY code;
