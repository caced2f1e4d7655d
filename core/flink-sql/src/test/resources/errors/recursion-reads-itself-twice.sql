INSERT INTO printed
WITH RECURSIVE r AS (SELECT id, name FROM topic UNION SELECT a.id, b.name FROM r a JOIN r b ON a.id = b.id)
SELECT * FROM r;
