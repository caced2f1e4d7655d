INSERT INTO printed
WITH RECURSIVE r AS (
  SELECT id, name FROM topic
  UNION ALL
  SELECT id + 1, nam FROM r)
SELECT * FROM r;
