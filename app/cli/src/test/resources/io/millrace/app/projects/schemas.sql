CREATE TABLE a.t (id int PRIMARY KEY)
CREATE SCHEMA a
CREATE SCHEMA a
CREATE SCHEMA IF NOT EXISTS a
CREATE SCHEMA "B"
CREATE TABLE t (id int PRIMARY KEY, v text)
CREATE TABLE a.t (id serial PRIMARY KEY, v text)
SET search_path = "B", a
CREATE TABLE t (id serial PRIMARY KEY, v text)
INSERT INTO t (v) VALUES ('b')
INSERT INTO a.t (v) VALUES ('a'), ('aa') RETURNING t.id
INSERT INTO public.t VALUES (1, 'p')
SELECT current_schema(), current_schemas(false)::text
SELECT v FROM t WHERE id = 1
SELECT t.v, p.v FROM t JOIN public.t p USING (id)
SELECT a.t.v, "B".t.v FROM a.t, "B".t WHERE a.t.id = "B".t.id
WITH t AS (SELECT v || '!' AS v FROM t) SELECT v FROM t
SELECT (SELECT max(v) FROM a.t), extract(year FROM date '2020-01-01') FROM (t CROSS JOIN a.t u)
PREPARE own AS SELECT v FROM t WHERE id = 1
EXECUTE own
SET search_path = a
EXECUTE own
CREATE TYPE size AS ENUM ('s', 'm', 'l')
CREATE TABLE shirts (id int PRIMARY KEY, size size)
INSERT INTO shirts VALUES (1, 'l'), (2, 's')
SELECT id FROM shirts WHERE size < 'm'::size
CREATE FUNCTION loud(x text) RETURNS text RETURN upper(x)
UPDATE t SET v = t.v || u.v FROM "B".t u WHERE u.id = t.id
INSERT INTO t VALUES (2, 'x') ON CONFLICT (id) DO UPDATE SET v = t.v || excluded.v
CREATE VIEW plain AS SELECT t.id, loud(v) FROM t
CREATE MATERIALIZED VIEW kept AS SELECT plain.id, loud FROM plain
SELECT loud, loud('x'), a.loud('y') FROM plain ORDER BY 1
ALTER VIEW plain RENAME TO simple
ALTER TABLE shirts ADD COLUMN other size
CREATE UNIQUE INDEX one_size ON shirts (size)
INSERT INTO shirts VALUES (3, 'l')
CREATE TABLE public.only_here (id int PRIMARY KEY)
SELECT * FROM only_here
DROP TABLE IF EXISTS only_here
SELECT c.oid::regclass::text, pg_table_is_visible(c.oid) FROM pg_class c WHERE relname = 't' ORDER BY 1
RESET search_path
SELECT * FROM only_here
SELECT * FROM kept
SELECT * FROM a.kept ORDER BY id
SELECT * FROM a.simple ORDER BY id
SELECT table_schema, column_name FROM information_schema.columns WHERE table_name = 't' ORDER BY 1, 2
SELECT nspname, conname FROM pg_constraint JOIN pg_namespace n ON n.oid = connamespace WHERE conrelid = 'a.t'::regclass
SELECT schemaname, matviewname, has_table_privilege('a.kept', 'select') FROM pg_matviews
DELETE FROM a.t USING "B".t u WHERE u.id = t.id RETURNING t.v
TRUNCATE "B".t
DROP SCHEMA "B"
DROP TABLE "B".t
DROP SCHEMA "B"
SELECT nspname FROM pg_namespace WHERE nspname IN ('a', 'B')
