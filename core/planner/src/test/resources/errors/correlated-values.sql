CREATE VIEW pairs AS SELECT * FROM (VALUES (1, 4), (2, 5)) AS v(a, b);
INSERT INTO printed
SELECT a, 'x' FROM pairs WHERE a IN (SELECT b FROM pairs AS others WHERE others.b = pairs.b);
