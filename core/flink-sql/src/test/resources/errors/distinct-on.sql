INSERT INTO printed
SELECT DISTINCT ON (id) id, name FROM orders;
