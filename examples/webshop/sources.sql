-- One event for each order. 'details' keeps whatever else the shop sends.
CREATE TABLE checkouts (
  id        bigint NOT NULL,
  email     text,
  cents     integer,
  details   jsonb,
  timestamp timestamp,
  WATERMARK FOR timestamp AS timestamp - interval '5 seconds'
) WITH (connector = 'kafka');

-- Inlined wherever it is called, so every view rounds in the same way.
CREATE FUNCTION euros(cents numeric) RETURNS numeric
RETURN round(cents / 100, 2);
