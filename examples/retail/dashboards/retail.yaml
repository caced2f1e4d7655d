title: An online gift shop
description: >-
  A year of real orders from a British shop is replayed through Kafka. One SQL file, retail.sql, turns the order lines into
  hourly revenue, trending products and alerts about unusual customers.
home: true
panels:
  - title: Revenue
    type: number
    format: currency
    unit: GBP
    decimals: 0
    sql: SELECT sum(revenue) FROM revenue_by_country
  - title: Orders
    type: number
    sql: SELECT sum(orders) FROM revenue_by_country
  - title: Unusual customers
    type: number
    sql: SELECT count(*) FROM suspicious_customers
  - title: The replay has reached
    type: number
    sql: SELECT max(window_end) FROM revenue_by_country
  - title: Revenue per hour, in the last seven days
    type: bar
    width: 8
    format: currency
    unit: GBP
    decimals: 0
    columns: {hour: Hour, revenue: Revenue}
    sql: |
      SELECT window_start AS hour, sum(revenue) AS revenue
      FROM revenue_by_country
      WHERE window_start > (SELECT max(window_start) FROM revenue_by_country) - INTERVAL '7 days'
      GROUP BY 1
  - title: Largest export markets
    type: bar
    width: 4
    format: currency
    unit: GBP
    decimals: 0
    sql: |
      SELECT country, sum(revenue) AS revenue
      FROM revenue_by_country
      WHERE country <> 'United Kingdom'
      GROUP BY country
      ORDER BY revenue DESC
      LIMIT 8
  - title: Trending products
    description: Pieces sold in the latest four hours with sales.
    type: bar
    sql: |
      SELECT description, pieces
      FROM trending_products
      WHERE window_end = (SELECT max(window_end) FROM trending_products)
      ORDER BY place
      LIMIT 7
  - title: Unusual customers
    columns:
      customer: Customer
      reason: Reason
      bought: {title: Bought, format: currency, unit: GBP, decimals: 0}
      returned: {title: Returned, format: currency, unit: GBP, decimals: 0}
    sql: |
      SELECT customer, reason, bought, returned
      FROM suspicious_customers
      ORDER BY returned DESC
      LIMIT 5
