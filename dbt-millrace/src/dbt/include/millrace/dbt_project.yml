name: dbt_millrace
config-version: 2
macro-paths: [macros]
