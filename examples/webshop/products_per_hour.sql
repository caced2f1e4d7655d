-- Each hour appears when the watermark has passed its end.
CREATE MATERIALIZED VIEW products_per_hour AS
WITH items AS (
  SELECT timestamp, item ->> 'sku' AS sku, (item ->> 'quantity')::integer AS quantity
  FROM checkouts, jsonb_array_elements(details -> 'items') AS item
)
SELECT window_start AS hour, sku, sum(quantity) AS sold
FROM TUMBLE(items, timestamp, interval '1 hour')
GROUP BY window_start, window_end, sku;
