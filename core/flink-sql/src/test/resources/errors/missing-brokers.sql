CREATE TABLE visits (page STRING) WITH ('connector' = 'kafka', 'topic' = 'visits', 'format' = 'json');
INSERT INTO printed SELECT 1, page FROM visits;
