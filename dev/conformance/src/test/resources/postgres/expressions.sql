-- One expression a line, over the columns of PostgresFunctionsTest. With '?', it may fail where PostgreSQL does not.

-- Precedence
u || k + l
k + l || u
2 * k ^ 2
- l ^ 2
2 ^ l ^ 2
k = l IS NULL
k IS NULL = p
k < l IS TRUE
k & l + 1
k | l & 1
NOT k = l
t LIKE pattern = p
p OR o AND NOT p
k BETWEEN 0 AND l AND p
k - l - 1
k<-1
(t ~ u || 'a') IS NULL
js -> 'a' ->> 'b' = '1'
ts AT TIME ZONE 'UTC' + interval '1 hour'
- n::int
p = NOT o
k IN (1, 2) = p
~ k + 1

-- Literals
k + 2147483648
k + -2147483648
n + 1e3
n * .5
k + 9223372036854775808
u || E'a\tb\u00e9\''
u || $x$it's$x$
k + '1'
n + '1.005'
f + '1.5'
d > '2000-01-01'
tz < '2026-03-29 03:00'
p = 'yes'

-- Arithmetic
s + s
s * i
i + j
i - j
i * j
i / j
i % j
-i
+i
b + c
b * i
b / c
b % i
s % b
-b
-s
n + m
n - i
n * n
? n * m
? m * m
n / k
? m / n
? i / n
n % k
m % n
-n
-m
? q + n
? q * n
? q * q
? q / n
b + n
b::numeric * c
f + g
f * g
f / g
f - n
r + r
r * r
r / r
r + i
r * n
r + f
-f
b * f
x / f
-x
f ^ k
x ^ k
? n ^ k
@ k
i & j
b | c
s # s
~ b
i << l
b >> l
s << l
i >> k

-- Comparisons and conditions
i = b
s < i
n = i
n <= m
? m > q
b >= n
f = n
r = f
r < 0.1
b = f
t < u
t != u
v = t
p < o
d = ts
ts < tz
d >= tz
ms < ts
tm > '08:00'
bytes = '\x616263'
bytes < '\x70'
a = a2
a < a2
js = js2
js <> '1'
i IS DISTINCT FROM j
n IS NOT DISTINCT FROM k
js IS DISTINCT FROM js2
p IS NOT FALSE
p IS UNKNOWN
t ISNULL
a IS NOT NULL
k NOT BETWEEN 1 AND l
k BETWEEN SYMMETRIC 5 AND l
k IN (1, 2, l)
k NOT IN (1, NULL)
n IN (1, 2.5)
t IN ('a', 'abc', ' ')
v IN ('ab', 'a')
d IN ('1970-01-01', '2000-02-29')
(k, l) = (1, 1)
(k, t) < (l, u)
(k, l) <> (0, 0)
(k, l) IN ((1, 1), (2, 2))
k = ANY (a)
k <> ALL (a)
n > ALL (a)
u = ANY (ta)
k = ANY ('{1,2}')
k < ANY (ARRAY[l, 2])
t LIKE ANY (ARRAY['a%', '%a'])
k = ALL ('{}'::int[])
CASE WHEN p THEN i WHEN o THEN n END
CASE k WHEN 1 THEN 'one' WHEN 2 THEN t ELSE 'many' END
CASE WHEN l <> 0 THEN k / l ELSE 0 END
CASE WHEN p THEN d ELSE ts END
CASE WHEN p THEN r ELSE i END
coalesce(i, b, 0)
coalesce(n, f)
coalesce(v, t, '')
coalesce(ms, tz)
coalesce(a, '{}')
coalesce(js, '{}') IS NULL
nullif(k, 0)
nullif(i, b)
nullif(k, 2.0)
nullif(n, 0)
nullif(t, '')
nullif(r, 0)
greatest(i, j, k)
least(n, k, NULL)
greatest(t, u)
least(d, ts)
greatest(f, 0)
least(tz, tz2)
num_nulls(k, t)
num_nonnulls(k, t, NULL)

-- Casts
i::smallint
b::int
s::bigint
n::int
m::bigint
f::int
x::bigint
r::smallint
i::numeric
b::numeric(12, 2)
n::numeric
m::numeric(8, 3)
n::numeric(20, 5)
f::numeric
f::numeric(10, 2)
r::numeric
? x::numeric(38, 2)
n::float8
m::float8
m::real
b::float8
b::real
f::real
x::real
r::float8
CAST(k AS double precision)
k::boolean
p::int
s::text
b::text
n::text
m::text
f::text
x::text
r::text
p::text
d::text
ts::text
ms::text
tz::text
tm::text
js::text
jn::text
a::text
ta::text
bytes::text
t::varchar(3)
i::varchar(2)
v::text
digits::smallint
digits::int
digits::bigint
digits::numeric
digits::numeric(5, 1)
? digits::float8
? digits::real
digits::boolean
digits::json
t::jsonb
t::bytea
md5(t)::uuid
md5(t)::uuid::text
t::uuid
stamp::date
stamp::timestamp
stamp::timestamptz
span::interval::text
tm::text::time
ts::date
tz::date
d::timestamp
? d::timestamptz
ts::timestamptz
tz::timestamp
ts::timestamp(0)
tz::timestamptz(3)
ms::time
date(ts)
js::json
jn::jsonb
js::int
js::numeric
js::boolean
js::float8
a::bigint[]
a::text[]
a::numeric[]
ta::text::text[]
ARRAY[k, n]::int[]
string_to_array(digits, ' ')::int[]

-- Numbers
abs(s)
abs(i)
abs(b)
abs(n)
abs(r)
abs(x)
sign(k)
sign(n)
sign(x)
round(k)
round(f)
round(x)
round(n)
round(m, 2)
round(n, 4)
round(n, -2)
? round(m, k)
round(i, 1)
round(f::numeric, 2)
round(n / 3, 4)
round(n, 1)::text
trunc(f)
trunc(n)
trunc(m, 3)
trunc(n, k)
ceil(n)
ceiling(f)
ceil(k)
floor(m)
floor(x)
mod(i, j)
mod(n, 2)
div(m, n)
gcd(i, j)
gcd(b, c)
lcm(i, j)
lcm(b, c)
sqrt(k)
sqrt(x)
sqrt(m)
cbrt(f)
exp(f)
? exp(n)
ln(f)
ln(x)
ln(m)
log(f)
log(n)
log10(k)
log10(m)
log(2, m)
power(f, g)
? power(n, 0.5)
? pow(n, 2)
pi() * k
degrees(f)
radians(f)
sin(f)
cos(x)
tan(f)
asin(f)
acos(f)
atan(x)
atan2(f, g)
width_bucket(n, 0, 10, l)
width_bucket(f, 10, -2, 5)
to_hex(i)
to_hex(b)
to_char(n, '999999999.99')
to_char(n, 'FM999,999,990.00')
to_char(n, 'FM999.99')
to_char(n, '0000')
to_char(i, '999G999')
to_char(k, 'FM00')
to_char(n, '$9,999.9')
to_char(m, 'FM990D0%')
to_char(n, '990.99')
to_char(b, 'FM9,999,999,999')

-- Text
t || u
t || n
p || u
u || d
v || v
'x' || js::text
concat(t, k, p, n, d, NULL)
concat(v)
concat_ws(u, t, k, NULL, tz)
format('%s: %L %%', t, n)
format('%2$5s|%-4s|', k, u, l)
format('%s %s', t)
format('%I|%*s|', t, -4, quote_ident(t))
length(t)
char_length(v)
character_length(t)
octet_length(t)
upper(t)
lower(t)
initcap(t)
substring(t FROM k)
substring(t FROM k FOR l)
substring(t FOR l)
substring(t, i, j)
substr(t, k)
substr(t, k, l)
left(t, k)
left(t, i)
right(t, k)
overlay(t PLACING u FROM k)
overlay(t PLACING u FROM k FOR l)
position(u IN t)
strpos(t, u)
starts_with(t, u)
t ^@ u
trim(t)
trim(LEADING u FROM t)
trim(TRAILING FROM t)
trim(BOTH 'a' FROM t)
btrim(t, u)
ltrim(t)
rtrim(t, u)
lpad(t, k)
lpad(t, k, u)
rpad(t, k)
rpad(t, k, u)
repeat(t, k)
replace(t, u, '-')
reverse(t)
translate(t, 'abn', u)
split_part(t, u, k)
ascii(t)
chr(i)
quote_literal(t)
md5(t)
md5(bytes)
t LIKE pattern
t NOT ILIKE pattern
t LIKE 'a%'
t LIKE '%a'
t LIKE '%e%'
t LIKE 'abc'
t ILIKE '%ÉA'
t LIKE '50!%%' ESCAPE '!'
t LIKE '%\' ESCAPE ''
t SIMILAR TO '(a|b)%'
t NOT SIMILAR TO '_[a-c]+'
similar_to_escape(u, '#')
t ~ regex
t ~* regex
t !~ regex
t !~* 'B'
regexp_like(t, regex)
regexp_like(t, '^b', 'n')
regexp_match(t, regex)
regexp_match(t, '(A)(x)?', 'i')
regexp_replace(t, regex, '<\&\1>')
regexp_replace(t, regex, '$', 'g')
regexp_split_to_array(t, regex)
regexp_split_to_array(t, 'A', 'i')
regexp_count(t, regex)
regexp_substr(t, regex)
substring(t FROM regex)
length(bytes)
octet_length(bytes)
bytes || bytes
sha256(bytes)
sha512(bytes)
encode(bytes, 'hex')
encode(convert_to(repeat(t, 19), 'UTF8'), 'base64')
decode(encode(bytes, 'base64'), 'base64')
decode(digits, 'hex')
? convert_from(bytes, 'utf8')

-- Dates and times
extract(microseconds FROM ts)
extract(milliseconds FROM ts)
extract(second FROM ts)
extract(minute FROM ts)
extract(hour FROM ts)
extract(day FROM ts)
extract(dow FROM ts)
extract(isodow FROM ts)
extract(doy FROM ts)
extract(week FROM ts)
extract(month FROM ts)
extract(quarter FROM ts)
extract(year FROM ts)
extract(isoyear FROM ts)
extract(decade FROM ts)
extract(century FROM ts)
extract(millennium FROM ts)
extract(epoch FROM ts)
date_trunc('microseconds', ts)
date_trunc('milliseconds', ts)
date_trunc('second', ts)
date_trunc('minute', ts)
date_trunc('hour', ts)
date_trunc('day', ts)
date_trunc('week', ts)
date_trunc('month', ts)
date_trunc('quarter', ts)
date_trunc('year', ts)
? date_trunc('decade', ts)
date_trunc('century', ts)
date_trunc('millennium', ts)
extract(hour FROM tz)
extract(epoch FROM tz)
extract(timezone FROM tz)
extract(epoch FROM d)
extract(year FROM d)
extract(second FROM tm)
extract(epoch FROM tm)
date_part('dow', d)
date_part('hour', d)
date_part('second', ts)
date_part('epoch', tz)
date_part('day', ts - ts2)
date_trunc('hour', tz)
date_trunc('day', tz)
date_trunc('MONTH', tz)
? date_trunc('month', d)
date_trunc('day', tz, 'America/New_York')
date_trunc(CASE WHEN p THEN 'days' ELSE 'year' END, ms)
date_trunc('hour', ts - ts2)::text
? d + k
? k + d
? d - k
d - e
d + tm
? d + interval '1 month'
d - ts > interval '0'
ts + interval '5 minutes'
ts - interval '1' day
ms + interval '1 microsecond'
ms + interval '1 month'
? ts - interval '1000 days'
ts + '1 hour'
interval '1 week' + ms
tz + interval '1 day'
tz + interval '24 hours'
tz - interval '1 month 2 hours'
? ts + span::interval
? tz - span::interval
ts + k * interval '1 day'
ts + (k || ' hours')::interval
? ts + make_interval(days => k, months => l)
make_interval(0, k, 1, l, 2, 3, f / 1e9)::text
(ts - ts2)::text
(tz - tz2)::text
extract(epoch FROM ts - ts2)
extract(hour FROM tz - tz2)
ts - ts2 > interval '1 day'
tz - tz2 <= '-24 hours'
ts - ts2 < interval '5 years'
span::interval >= interval '1 day'
span::interval = '24 hours'
age(ts, ts2)::text
-- In the hour that repeats, the local times can be in the other order than the instants; docs/reference/sql.md lists that difference.
age(tz, tz2)::text
? ts::time
extract(year FROM age(d::timestamp, e::timestamp))
(span::interval * n)::text
(span::interval / k)::text
(- span::interval)::text
(span::interval - interval '1 day 1 hour')::text
extract(epoch FROM span::interval)
extract(second FROM span::interval)
extract(minute FROM span::interval)
extract(month FROM span::interval)
ts AT TIME ZONE 'America/New_York'
tz AT TIME ZONE 'Asia/Kolkata'
tz AT TIME ZONE 'utc'
tz AT TIME ZONE 'CET'
tz AT TIME ZONE 'PST'
tz AT TIME ZONE '+02'
timezone('UTC+3', ts)
date_bin('15 minutes', ts, timestamp '2001-01-01 00:05')
date_bin('1 day', tz, timestamptz '2001-01-01')
? make_date(2024, k, l)
make_timestamp(2024, 2, 29, l, k, f)
? make_time(l, k, n::float8)
? to_timestamp(f)
? to_timestamp(b / 1000.0)
to_timestamp(i)
to_char(ts, 'YYYY-MM-DD HH24:MI:SS.MS US')
to_char(ts, 'Day, FMDDth FMMonth YY "at" HH12 am')
to_char(ts, 'DY Dy dy MON Mon month FMDay')
to_char(ts, 'IYYY-IW-ID Q WW W DDD D CC')
to_char(tz, 'YYYY-MM-DD"T"HH24:MI:SSOF TZH:TZM')
to_char(ms, 'SSSS FF1 FF4 yyyy hh PM')
? to_char(d, 'YYYYMMDD')
to_char(ts, u)
to_date(to_char(ts, 'DD Mon YYYY'), 'DD Mon YYYY')
to_date(to_char(ts, 'YYYYMMDD'), 'YYYYMMDD')
? to_date(stamp, 'YYYY-MM-DD')
? to_timestamp(stamp, 'YYYY-MM-DD HH24:MI:SS')
to_timestamp(to_char(ts, 'MM/DD/YY HH12:MI:SS.MS AM'), 'MM/DD/YY HH12:MI:SS.MS AM')
to_timestamp(ms::date::text || ' 10:00 -05:30', 'YYYY-MM-DD HH24:MI TZH:TZM')
to_timestamp(ms::date::text || 'T10', 'YYYY-MM-DD"T"HH24')

-- Arrays
ARRAY[k, l]
ARRAY[k, n, NULL]
ARRAY[t, 'x']
ARRAY[d, ts]
a[1]
a[k]
a[0]
ta[2]
a[2:3]
a[:k]
a[l:]
(string_to_array(t, ','))[2]
a || a2
a || k
u || ta
a || '{7}'
a @> a2
a <@ a2
a && a2
ta @> ARRAY['a']
a @> '{1}'
cardinality(a)
array_length(a, 1)
array_length(ta, k)
array_upper(a, 1)
array_lower(a, k)
array_ndims(a)
bit_length(t)
quote_nullable(t)
quote_literal(i)
pg_size_pretty(b)
pg_size_pretty(i::numeric)
array_cat(a, a2)
array_append(a, k)
array_append(ta, 'x')
array_prepend(n, a)
array_remove(a, k)
array_remove(ta, NULL)
array_position(a, k)
array_position(ta, 'b')
array_to_string(a, u)
array_to_string(ta, ',', '*')
array_to_string(ARRAY[p, o], '')
string_to_array(t, u)
string_to_array(t, ',', '')
ARRAY[]::int[] || a

-- JSON
js -> 'a'
js ->> 'a'
js -> k
js ->> k
js -> u
jn -> 'a'
jn ->> 'a'
jn -> k
jn ->> 'bb'
js #> '{a,b,1}'
js #>> ARRAY['4', u]
jn #> '{a,b}'
js #>> '{}'
js['a']
js[0]
jn::text::jsonb -> 'a' -> 'b' ->> 0
t::jsonb ->> 'a'
(js ->> 'bb')::numeric
js @> js2
js <@ js2
js @> '{"a": {"b": [2]}}'
js ? u
js ?| ta
js ?& ARRAY['a', 'abc']
js || js2
js - u
json_typeof(jn)
jsonb_typeof(js)
json_array_length(jn)
jsonb_array_length(js)
jsonb_strip_nulls(js)
json_extract_path(jn, 'a', 'b')
json_extract_path_text(jn, u)
jsonb_extract_path(js, 'a')
jsonb_extract_path_text(js, 'a', 'c')
to_json(t)
to_json(ta)
to_json(tz)
to_json(x)
to_jsonb(n)
to_jsonb(a)
to_jsonb(ts)
to_jsonb(f)
to_jsonb(jn)
json_build_array(k, t, p, NULL, js)
jsonb_build_array(n, d)
json_build_object('k', k, 'list', a)
jsonb_build_object(u, t, 'a', js, k, NULL)
jsonb_build_object('long', t, 'b', js, 'ä', k, 'z', NULL, '', jsonb_build_object('k', k, 'k', u))
jsonb_build_object('a"', t, 'b', k)

-- Changes of jsonb, and JSON paths
array_to_json(a)
jsonb_exists(js, 'a')
jsonb_pretty(js)
js - k
js - ta
js #- '{a,b,0}'
js #- ARRAY[k::text]
jsonb_set(js, '{a}', js2)
jsonb_set(js, ARRAY[k::text], js2, p)
jsonb_set(js, ARRAY['a', 'b', k::text], '7', p)
jsonb_insert(js, ARRAY[k::text], js2, p)
jsonb_insert(js, '{a,b,-1}', js2)
jsonb_path_query_first(js, '$.a')
jsonb_path_query_first(js, 'strict $."a".b[0]'::jsonpath, '{}', p)
jsonb_path_query_array(js, '$.*')
jsonb_path_query_array(js, '$[0, 1 to last]')
jsonb_path_query_array(js, 'strict $.**.b')
jsonb_path_query_array(js, '$.**.type()')
jsonb_path_query_array(js, '$.** ? (@ >= $n || @ starts with "a")', jsonb_build_object('n', k))
jsonb_path_query_array(js, '$[*] ? (!(@ == null) && (@ > 1) is unknown)')
jsonb_path_query_array(js, '$.** ? (@ like_regex "^A" flag "i" || exists(@.b)).size()')
jsonb_path_query_array(js, '-$[0].double().abs().ceiling() * 2 + 7 % 4', '{}', true)
jsonb_path_exists(js, 'strict $.a')
jsonb_path_match(js, '$[*] < 2')
js @? 'strict $[1]'
js @@ '$.a'
-- Infinite dates and timestamps
isfinite(until)
isfinite(ends) AND isfinite(endstz) AND isfinite(k * interval '1 day')
until = 'infinity' OR ends > until OR endstz <= '-Infinity'
until + 1
until - interval '1 month'
until + tm
ends - interval '1 hour' = ends
endstz + interval '1 day'
until::text || ends::text || endstz::text
until::text::date
ends::timestamp(0)
ends::date
ends::timestamptz
endstz::date
(endstz AT TIME ZONE 'Asia/Tokyo')::timestamp(3)::time
date_trunc('month', ends)
date_trunc('week', endstz)
date_bin('15 minutes', ends, '2026-01-01')
until - date '2026-01-01'
ends - timestamp '2026-01-01'
extract(month FROM until)
extract(hour FROM ends)
? extract(year FROM ends)
? extract(epoch FROM endstz)
to_char(ends, 'YYYY')
to_jsonb(ARRAY[endstz, 'infinity'])
least(until, d)
coalesce(ends, 'infinity')

-- The text of a numeric has PostgreSQL's scale for each row
coalesce(n, 0)::text
concat(CASE WHEN i > 0 THEN n WHEN i < 0 THEN 1.5 ELSE k END, ' ', -coalesce(n, '1'))
(n / 3)::text
(coalesce(n, 1) * 1.5 + k)::text
(1 / 3.0)::text
round(coalesce(n, 0), 2)::text || coalesce(n, 0)::numeric(10, 2)::text
round(q, 18)::text
trim_scale(q)::text
json_build_object('third', n / 3, 'or', coalesce(n, 0))::text
floor(n / 7 * 7)
ceil(l / 17.0 * 17)
trunc(l / 23.0 * 23, 2)
? (l || 'e-19')::numeric > 0
round(('0.' || repeat('3', 25) || l * l)::numeric, 2)
-- money
(n::money / 3)::numeric
(n::money / k)::numeric
(n::money * 0.075)::numeric
(2.5::float8 * n::money / 1.5 - '$1,000.25')::numeric
n::money / '(3.00)'::money
(coalesce(n::money, '0') / 7 * 300)::numeric::text
-- Overflow of floating-point numbers
x * x
x + x
-x - x
r * r * r * r * r
-- The longest match
substring(t FROM 'a|ab|an?a')
regexp_match(t, '(a|ab)(c|bcd)?(.*?)')
regexp_replace(t, 'b.*?a+', '-', 'g')
-- The microseconds of a time
ts::time > '12:30:45.5'
ts::time = ts2::time
extract(microsecond FROM ts::time)

-- Degrees, hashes, justified intervals, and arithmetic on times
sind(f)
cosd(f)
sind(k * 15) + cosd(l * 30)
sind(x)
tand(f)
cotd(k * 45)
tand(k * 90)
asind(f)
acosd(f)
acosd(-f)
atand(x)
atan2d(f, g)
factorial(l)
hashtext(t)
hashtext(t || u || digits)
hmac(t, u, 'sha256')
hmac(bytes, bytes, 'MD5')
justify_hours(span::interval)::text
justify_days(span::interval * k)::text
justify_interval(span::interval - interval '31 days 1 hour')::text
justify_hours(interval '1 day' * k - interval '5 hours' * l)::text
justify_days(interval '1 mon' * k - interval '7 days' * l)::text
tm + span::interval
interval '25 hours' + tm
tm - interval '1 mon 90 minutes'
(tm - '08:00')::text
array_positions(a, k)
array_replace(a, k, l)
array_replace(ta, u, t)
date_part((ARRAY['epoch', 'Seconds', 'year', 'ms', 'doy'])[k], ts)
date_part((ARRAY['timezone', 'hour', 'epoch'])[k], tz)
date_part((ARRAY['day', 'second', 'epoch'])[k], span::interval)
date_part(u, d)
k OPERATOR(pg_catalog.*) l + 1

-- The fields of an interval
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval year::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval month::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval day::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval hour::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval minute::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval second::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval second(1)::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval year to month::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval day to hour::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval day to minute::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval day to second::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval day to second(0)::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval hour to minute::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval hour to second(2)::text
(span::interval * 1.2345 + '1 year 5 mons 3 days')::interval minute to second::text
(interval '7.56' year)::text
(interval '7.56' month)::text
(interval '7.56' day)::text
(interval '7.56' hour)::text
(interval '7.56' minute)::text
(interval '7.56' second)::text
(interval '7.56' second(1))::text
(interval '7.56' year to month)::text
(interval '7.56' day to hour)::text
(interval '7.56' day to minute)::text
(interval '7.56' day to second)::text
(interval '7.56' day to second(0))::text
(interval '7.56' hour to minute)::text
(interval '7.56' hour to second(2))::text
(interval '7.56' minute to second)::text
date '1995-01-31' + k + '3 mons'::interval month
date '1995-01-31' + k + '1 year'::interval year
date '1995-01-31' + k - '90 days'::interval day
'1-2'::interval year to month::text
(interval '-1-2' year)::text
'1-2 3 4:05:06'::interval::text
(interval '1 2' day to hour)::text
(interval '-1 2:03' day to minute)::text
(interval '1:30' minute to second)::text
(interval '1 1:30' minute to second)::text
(interval '1:30' hour to second)::text
(interval '1:30.5' hour to second)::text
(interval '1 day 2' hour)::text
(interval(1) '-1.25')::text
CAST(span AS interval(0))::text
k::text::interval day::text
'5'::text::interval day::text
ARRAY['1', NULL, '2 days 3 hours']::interval day[]::text
'{1, NULL, 2 days 3 hours}'::interval day[]::text
ARRAY[span::interval, NULL]::interval[]::interval hour[]::text
ARRAY[]::interval day[]::text
