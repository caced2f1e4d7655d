-- Three pages for each visitor, from their last clicks and where others went from there: millrace demo recommendations

CREATE TABLE clicks (
  visitor    int NOT NULL,
  page       text NOT NULL,
  clicked_at timestamp(3),
  arrived AS proctime()
) WITH (connector = 'kafka', ${BOUNDS:-'scan.bounded.mode' = 'unbounded'});

CREATE VIEW steps AS
SELECT visitor, page, clicked_at, arrived, lag(page) OVER visit AS page_before, lag(clicked_at) OVER visit AS clicked_before
FROM clicks
WINDOW visit AS (PARTITION BY visitor ORDER BY arrived);

-- What is learned from everybody: the five pages that most often follow each page within half an hour.
CREATE VIEW followers AS
SELECT * FROM (
  SELECT *, row_number() OVER (PARTITION BY page ORDER BY times DESC, next_page) AS place
  FROM (
    SELECT page_before AS page, page AS next_page, count(*) AS times
    FROM steps
    WHERE page <> page_before AND clicked_at <= clicked_before + interval '30 minutes'
    GROUP BY page_before, page) AS pairs) AS ranked
WHERE place <= 5;

CREATE MATERIALIZED VIEW next_pages AS SELECT page, place, next_page, times FROM followers;

CREATE VIEW last_clicks AS
SELECT DISTINCT ON (visitor) visitor, page, page_before
FROM steps ORDER BY visitor, arrived DESC;

-- The last page has three votes, the one before it has one. Neither is recommended again.
CREATE VIEW votes AS
SELECT visitor, next_page, 3 * (6 - place) AS points
FROM last_clicks AS l JOIN followers AS f ON f.page = l.page WHERE next_page IS DISTINCT FROM l.page_before
UNION ALL
SELECT visitor, next_page, 6 - place
FROM last_clicks AS l JOIN followers AS f ON f.page = l.page_before WHERE next_page <> l.page;

CREATE MATERIALIZED VIEW recommendations AS
SELECT visitor, place, page, points FROM (
  SELECT *, row_number() OVER (PARTITION BY visitor ORDER BY points DESC, page) AS place
  FROM (SELECT visitor, next_page AS page, sum(points)::bigint AS points FROM votes GROUP BY visitor, next_page) AS totals) AS ranked
WHERE place <= 3;
