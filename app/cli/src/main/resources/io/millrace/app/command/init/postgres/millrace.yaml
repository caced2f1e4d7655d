# All SQL of this project is in PostgreSQL's dialect: its files, its tests and 'millrace sql'.
dialect: postgres
