-- Each way in which a query compares, orders or aggregates values, for TypesAndClausesTest. A line has a name and a query.
-- The table x has the columns a and b of one type. $a and $b are expressions with their values, $1 and $2 constants, $op any comparison, and $dir a sort order.
-- show(v) is the text of a value, with one spelling for all equal ones.
equality: SELECT id, $a = $b AS eq, $a <> $b AS ne, NOT ($a = $b) AS n, $a IS DISTINCT FROM $b AS d, nullif($a, $b) IS NULL AS z, CASE $a WHEN $b THEN 1 ELSE 0 END AS c FROM x
equality to constants: SELECT id, $a = $1 AS eq, $a <> $2 AS ne, $a IS NOT DISTINCT FROM $1 AS d, $a IN ($1, $2) AS i, $a NOT IN ($1, $b) AS o, $1 = $2 AS c FROM x
order: SELECT id, $a < $b AS lt, $a <= $b AS le, $a > $b AS gt, $a >= $b AS ge, NOT ($a $op $b) AS n, ($a, k) $op ($b, 2) AS r FROM x
order of constants: SELECT id, $a < $1 AS lt, $a <= $2 AS le, $a > $1 AS gt, $a >= $2 AS ge, $1 $op $a AS m, $a BETWEEN $1 AND $2 AS w FROM x
where: SELECT id FROM x WHERE $a <> $1 AND ($a = $b OR $b <> $2)
greatest: SELECT id, show(g) AS g, show(l) AS l FROM (SELECT id, greatest($a, $b) AS g, least($a, $b) AS l FROM x) q
array search: SELECT id, $a = ANY (v) AS e, $a $op ALL (v) AS o, array_position(v, $a) AS p, v @> ARRAY[$a] AS c, v && ARRAY[$a] AS m FROM (SELECT *, ARRAY[$b, $1] AS v FROM x) q
array_remove: SELECT id, cardinality(array_remove(ARRAY[$a, $b, $1], $a)) AS n FROM x
join: SELECT l.id, r.id AS other FROM x l JOIN x r ON l.a = r.b
outer join: SELECT l.id, r.id AS other FROM x l FULL JOIN (SELECT id, $b AS a FROM x WHERE k = 1) r USING (a)
null-safe join: SELECT l.id, r.id AS other FROM x l LEFT JOIN x r ON l.a IS NOT DISTINCT FROM r.b AND l.k = r.k
inequality join: SELECT l.id, count(r.id) AS n FROM x l LEFT JOIN x r ON l.a < r.b GROUP BY l.id
in: SELECT id, $a IN (SELECT $b FROM x WHERE k = 1) AS i FROM x
not in: SELECT id FROM x WHERE $a NOT IN (SELECT $b FROM x WHERE k = 2 AND b IS NOT NULL)
all: SELECT id, $a >= ALL (SELECT b FROM x WHERE b IS NOT NULL) AS greatest, $a > ANY (SELECT b FROM x WHERE k = 1) AS above FROM x
correlation: SELECT id, (SELECT count(*) FROM x r WHERE r.b = l.a) AS n, EXISTS (SELECT FROM x r WHERE r.k = 1 AND (r.b = l.a OR r.id < 0)) AS e FROM x l
group by: SELECT show(v) AS v, n FROM (SELECT $a AS v, count(*) AS n FROM x GROUP BY 1) q
having: SELECT min(id) AS id, count(*) AS n FROM x GROUP BY a, k HAVING a <> $1
grouping sets: SELECT show(a) AS v, k, grouping(a) AS g, count(*) AS n FROM x GROUP BY CUBE (a, k)
constant key: SELECT show(v) AS v, n FROM (SELECT $1 AS v, count(*) AS n FROM x GROUP BY ROLLUP ($1)) q
repeated key: SELECT show(v) AS v, show(w) AS w, n FROM (SELECT a AS v, a AS w, count(*) AS n FROM x GROUP BY v, ROLLUP (w)) q
distinct: SELECT show(v) AS v FROM (SELECT DISTINCT $a AS v FROM x) q
distinct on: SELECT DISTINCT ON ($a) id FROM x ORDER BY $a $dir, id
union: SELECT show(v) AS v FROM (SELECT $a AS v FROM x UNION SELECT $b FROM x) q
intersect: SELECT show(v) AS v, k FROM (SELECT $a AS v, k FROM x INTERSECT SELECT $b, k FROM x) q
except: SELECT show(v) AS v, k FROM (SELECT $a AS v, k FROM x EXCEPT SELECT $b, k FROM x) q
intersect all: SELECT show(v) AS v FROM (SELECT $a AS v FROM x INTERSECT ALL SELECT $b FROM x) q
except all: SELECT show(v) AS v FROM (SELECT $a AS v FROM x EXCEPT ALL SELECT $b FROM x WHERE k = 1) q
recursion: WITH RECURSIVE r (v) AS (SELECT a FROM x WHERE k = 1 UNION SELECT b FROM r JOIN x ON a = v) SELECT show(v) AS v FROM r
count distinct: SELECT count(DISTINCT $a) AS n, count(DISTINCT (a, k)) AS r FROM x
array_agg distinct: SELECT cardinality(array_agg(DISTINCT $a)) AS n FROM x
ordered aggregate: SELECT array_agg(id ORDER BY $a $dir, id) AS ids FROM x
min and max: SELECT k, show(l) AS l, show(g) AS g FROM (SELECT k, min($a) AS l, max($a) AS g FROM x GROUP BY k) q
min and max over a frame: SELECT id, show(l) AS l, show(g) AS g FROM (SELECT id, min($a) OVER w AS l, max($a) OVER w AS g FROM x WINDOW w AS (ORDER BY id ROWS 2 PRECEDING)) q
mode: SELECT show(v) AS v FROM (SELECT mode() WITHIN GROUP (ORDER BY a) AS v FROM x) q
percentile: SELECT k, show(v) AS v FROM (SELECT k, percentile_disc(0.7) WITHIN GROUP (ORDER BY $a) AS v FROM x GROUP BY k) q
limit: SELECT id FROM x ORDER BY $a $dir, id LIMIT 9 OFFSET 2
ties: SELECT id FROM x ORDER BY $a $dir FETCH FIRST 7 ROWS WITH TIES
top-n: SELECT id, n FROM (SELECT id, row_number() OVER (PARTITION BY k ORDER BY $a $dir, id) AS n FROM x) q WHERE n <= 4
rank: SELECT id, rank() OVER w AS r, dense_rank() OVER w AS d, count(*) OVER w AS n FROM x WINDOW w AS (ORDER BY $a $dir)
partition: SELECT id, count(*) OVER (PARTITION BY $a) AS n FROM x
sums: SELECT id / 3 AS g, sum($a) AS s, avg($a) AS m FROM x GROUP BY 1
sums over a frame: SELECT id, sum($a) OVER w AS s, avg($a) OVER w AS m FROM x WINDOW w AS (ORDER BY id ROWS 1 PRECEDING)
variances: SELECT id / 3 AS g, stddev($a)::real AS s, var_pop($a)::real AS v FROM x GROUP BY 1
variances over a frame: SELECT id, (stddev($a) OVER w)::real AS s, (var_pop($a) OVER w)::real AS v FROM x WINDOW w AS (ORDER BY id ROWS 2 PRECEDING)
covariances: SELECT id / 3 AS g, (covar_pop($a, $a))::real AS c, (regr_sxx(id, $a))::real AS s FROM x GROUP BY 1
