# All SQL of this project is in PostgreSQL's dialect: its files, its tests and 'millrace sql'.
dialect: postgres
# Clients get jsonb, uuid and the other types of PostgreSQL as what they are, and not as text.
client-types: postgres
