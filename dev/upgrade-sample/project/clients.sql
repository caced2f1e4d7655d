-- In the samples since 58da9967.
SET 'execution.checkpointing.interval' = '1 h';

CREATE TABLE client (id INT PRIMARY KEY);
CREATE TABLE kept_sale (id INT PRIMARY KEY, client INT, units INT);

-- Its events are deleted before the last start.
CREATE TABLE sale (client INT, units INT)
WITH ('connector' = 'kafka', 'topic' = 'sale', 'properties.bootstrap.servers' = '${BROKER}',
      'scan.startup.mode' = 'earliest-offset', 'format' = 'json');

-- 58da9967 gives every client the total of all. Only the first view can be rebuilt without loss.
CREATE MATERIALIZED VIEW kept_units AS
SELECT id, (SELECT sum(units) FROM kept_sale s WHERE s.client = c.id GROUP BY c.id) AS units FROM client c;
CREATE MATERIALIZED VIEW expired_units AS
SELECT id, (SELECT sum(units) FROM sale s WHERE s.client = c.id GROUP BY c.id) AS units FROM client c;

-- A subquery that 58da9967 plans correctly.
CREATE MATERIALIZED VIEW largest_sale AS
SELECT id, (SELECT max(units) FROM sale s WHERE s.client = c.id) AS units FROM client c;

-- Its last row is in the commit log at the kill, and not yet in its topic.
CREATE TABLE visits (page STRING)
WITH ('connector' = 'kafka', 'topic' = 'visits', 'properties.bootstrap.servers' = '${BROKER}',
      'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
CREATE MATERIALIZED VIEW pages WITH ('export.interval' = '10 s') AS SELECT page FROM visits;

SET 'table.sql-dialect' = 'postgres';

CREATE MATERIALIZED VIEW sale_counts AS
SELECT initcap('client') || client::text AS name, count(*) AS sales, sum(units) AS units FROM sale GROUP BY 1;

-- A layer above a wrong view.
CREATE MATERIALIZED VIEW all_units AS SELECT sum(units) AS units FROM expired_units;
