fixed:
  type: millrace
  threads: 4
prompts:
  host:
    default: 127.0.0.1
  port:
    hint: the SQL port that millrace up prints
    default: 5432
    type: int
  schema:
    hint: where dbt creates its models
