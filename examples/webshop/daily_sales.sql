CREATE MATERIALIZED VIEW daily_sales AS
SELECT timestamp::date AS day,
       coalesce(details -> 'payment' ->> 'method', 'unknown') AS method,
       count(*) AS orders,
       euros(sum(cents)) AS revenue,
       euros(avg(cents)) AS mean_order
FROM checkouts
WHERE email NOT ILIKE '%@test.example'
GROUP BY 1, 2
ORDER BY day DESC;
