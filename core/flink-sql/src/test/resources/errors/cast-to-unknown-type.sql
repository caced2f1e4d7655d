INSERT INTO printed
SELECT id, CAST(id AS TEXT) FROM orders;
