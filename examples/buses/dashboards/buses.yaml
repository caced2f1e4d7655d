title: Buses in Austin
description: Three hours of real position reports, cleaned and aggregated in layers. The Project view shows how the tables depend on each other.
panels:
  - title: Reports of moving buses
    type: number
    width: 6
    sql: SELECT count(*) FROM moving_buses
  - title: Mean speed
    type: number
    width: 6
    unit: km/h
    sql: SELECT round(avg(kmh)::numeric, 1) FROM moving_buses
  - title: Slowest routes
    type: bar
    unit: km/h
    sql: SELECT 'Route ' || route AS route, mean_kmh FROM slowest_routes ORDER BY place
  - title: Moving buses per hour
    type: bar
    sql: SELECT hour_start, buses FROM buses_per_hour
