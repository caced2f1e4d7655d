-- Definitions for both systems. The queries that call them are in calls.sql.
CREATE FUNCTION is_due(at timestamp) RETURNS boolean LANGUAGE sql STABLE AS $$ SELECT at < now() $$
CREATE FUNCTION total(key int) RETURNS numeric LANGUAGE sql STABLE COST 10 AS $$ SELECT sum(price) FROM u WHERE k = key $$
CREATE FUNCTION newest(int) RETURNS text LANGUAGE sql STRICT AS 'SELECT name FROM e WHERE k IS NOT DISTINCT FROM $1 ORDER BY id DESC'
CREATE FUNCTION weighted(w int) RETURNS bigint LANGUAGE sql AS $$ SELECT sum(w) FROM e $$
CREATE FUNCTION label(x int) RETURNS text LANGUAGE sql AS $$ SELECT 'int ' || x $$
CREATE FUNCTION label(x text) RETURNS text LANGUAGE sql AS $$ SELECT 'text ' || x $$
CREATE FUNCTION label(x numeric) RETURNS text LANGUAGE sql AS $$ SELECT 'rounded ' || label(x::int) $$
CREATE FUNCTION label(x date, sep text DEFAULT '/', n int DEFAULT 2) RETURNS text LANGUAGE sql AS $$ SELECT repeat(sep, n) || x $$
CREATE FUNCTION round(x float8, places int) RETURNS text LANGUAGE sql AS $$ SELECT round(x::numeric, places)::int::text $$
CREATE FUNCTION ids(key int) RETURNS SETOF int LANGUAGE sql ROWS 5 AS $$ SELECT id FROM u WHERE k = key ORDER BY id DESC $$
CREATE FUNCTION top(key int, size int) RETURNS TABLE (id int, cost numeric) LANGUAGE sql STRICT AS $$ SELECT e.id, price FROM e WHERE k <= top.key ORDER BY price, e.id LIMIT size $$
CREATE FUNCTION rows_of(key int) RETURNS SETOF t LANGUAGE sql AS $$ SELECT * FROM t WHERE k = key $$
CREATE FUNCTION extremes(key int, OUT least_n int, OUT most_n int) LANGUAGE sql AS $$ SELECT min(n), max(n) FROM u WHERE k = key HAVING count(*) > 1 $$
CREATE FUNCTION pairs() RETURNS SETOF record LANGUAGE sql AS $$ SELECT k, count(*) FROM t GROUP BY k $$
CREATE FUNCTION heading(item t) RETURNS text LANGUAGE sql AS $$ SELECT item.name || $1.id || (SELECT count(*) FROM u WHERE u.k = item.k) $$
CREATE FUNCTION either(a anyelement, b anyelement) RETURNS anyelement LANGUAGE sql AS $$ SELECT coalesce(a, b) $$
CREATE FUNCTION listed(VARIADIC xs int[]) RETURNS text LANGUAGE sql AS $$ SELECT string_agg(x::text, '+' ORDER BY x) FROM unnest(xs) x $$
CREATE FUNCTION ratio_of(a int, b int) RETURNS int LANGUAGE sql AS $$ SELECT CASE WHEN b = 0 THEN 0 ELSE a / b END $$
CREATE FUNCTION doubled(key int) RETURNS numeric LANGUAGE sql RETURN 2 * total(key)
CREATE TYPE span AS (low int, high int)
CREATE FUNCTION spans(size int) RETURNS SETOF span LANGUAGE sql AS $$ WITH w AS (SELECT DISTINCT n FROM e) SELECT n, n + size FROM w $$
CREATE FUNCTION precedes(a text, b text) RETURNS boolean LANGUAGE sql AS $$ SELECT a < b $$
CREATE FUNCTION bytewise(a text) RETURNS text LANGUAGE sql AS $$ SELECT a COLLATE "C" $$
CREATE FUNCTION names_before(bound text) RETURNS TABLE (id int, word text) LANGUAGE sql AS $$ SELECT id, name COLLATE "C" FROM t WHERE name < bound $$
CREATE FUNCTION sorts_before(a text, b text) RETURNS boolean LANGUAGE sql RETURN a < b
CREATE FUNCTION sorts_after(a text, b text) RETURNS boolean LANGUAGE sql AS $$ SELECT a > b $$
