# All SQL of this project is in Flink's dialect: its files, its tests and 'millrace sql'.
dialect: flink
