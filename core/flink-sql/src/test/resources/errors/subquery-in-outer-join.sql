CREATE VIEW joined AS
SELECT o.id, t.name FROM orders o LEFT JOIN topic t ON t.id = (SELECT MAX(id) FROM topic WHERE name = o.name);
INSERT INTO printed SELECT * FROM joined;
