INSERT INTO printed
SELECT ROW_NUMBER() OVER (), name FROM orders;
