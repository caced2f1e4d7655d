INSERT INTO printed
SELECT LAG(id, 1, 0.5) OVER (ORDER BY ordered_at), name FROM orders;
