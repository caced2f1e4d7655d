INSERT INTO printed
SELECT MAX(id), name FROM orders AS o GROUP BY name
HAVING MAX(id) = (SELECT MIN(i.id) FROM orders AS i WHERE i.name = o.name AND i.id > o.price);
