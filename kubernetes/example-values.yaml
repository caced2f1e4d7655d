# millrace.yaml beside this file is the chart with these values:
#   helm template millrace chart --namespace millrace --values example-values.yaml > millrace.yaml
security:
  secret: millrace-secure
pipelines:
  revenue: |
    CREATE TABLE sales (country text, amount numeric(10, 2)) WITH (connector = 'kafka');
    CREATE TABLE revenue AS SELECT country, SUM(amount) AS revenue FROM sales GROUP BY country;
