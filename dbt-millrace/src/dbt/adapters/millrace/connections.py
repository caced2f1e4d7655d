"""Connections to the SQL port."""

from contextlib import contextmanager
from dataclasses import dataclass
from typing import Literal, Optional

import psycopg2
from dbt.adapters.contracts.connection import AdapterResponse, ConnectionState, Credentials
from dbt.adapters.events.logging import AdapterLogger
from dbt.adapters.sql import SQLConnectionManager
from dbt_common.exceptions import DbtDatabaseError

LOG = AdapterLogger("Millrace")

HAS_DEPENDENTS = "2BP01"
NEEDS_DECISION = "55M01"

ADVICE = {
    HAS_DEPENDENTS: "If the reader is a model, change both in one command: dbt build --select NAME+",
    NEEDS_DECISION: "With dbt, select the model that waits, and choose:\n"
    "dbt run --full-refresh                               is --rebuild\n"
    "dbt run --vars '{millrace_on_change: keep-state}'    is --keep-state",
}


@dataclass
class MillraceCredentials(Credentials):
    database: str = "millrace"
    schema: str = "public"
    host: str = "127.0.0.1"
    port: int = 5432
    user: str = "dbt"
    password: Optional[str] = None
    sslmode: Optional[str] = None
    sslrootcert: Optional[str] = None
    connect_timeout: int = 10
    retries: int = 1
    statement_timeout: str = "1h"
    search_path: str = "public"
    target_type: Literal["millrace", "postgres"] = "millrace"

    _ALIASES = {"dbname": "database", "pass": "password"}

    @property
    def type(self):
        return "millrace"

    @property
    def unique_field(self):
        return self.host

    def _connection_keys(self):
        # dbt parses the project again when one of these changes.
        return ("host", "port", "user", "database", "schema", "sslmode", "statement_timeout", "search_path", "target_type")


class ServerError(DbtDatabaseError):
    def __init__(self, cause: psycopg2.Error):
        self.sqlstate = cause.pgcode or ""
        super().__init__(f"{str(cause).strip()}\n{ADVICE.get(self.sqlstate, '')}".strip())


class ServerWarnings:
    """Takes the place of psycopg2's list of notices."""

    def append(self, notice):
        LOG.warning("{}", notice.strip())


class MillraceConnectionManager(SQLConnectionManager):
    """Every statement commits at once, since nothing can undo the replacement of a running view."""

    TYPE = "millrace"

    @classmethod
    def open(cls, connection):
        if connection.state == ConnectionState.OPEN:
            return connection
        profile = connection.credentials

        def connect():
            keys = ("host", "port", "database", "user", "password", "sslmode", "sslrootcert", "connect_timeout")
            handle = psycopg2.connect(application_name="dbt", **{key: getattr(profile, key) for key in keys})
            handle.autocommit = True
            handle.notices = ServerWarnings()
            handle.cursor().execute(
                "set millrace.read_your_writes = on; set statement_timeout = %s; set search_path = %s",
                (profile.statement_timeout, profile.search_path),
            )
            return handle

        return cls.retry_connection(
            connection, connect, LOG, retryable_exceptions=[psycopg2.OperationalError], retry_limit=profile.retries
        )

    @contextmanager
    def exception_handler(self, sql):
        try:
            yield
        except psycopg2.Error as error:
            raise ServerError(error) from error

    def cancel(self, connection):
        connection.handle.cancel()

    def begin(self):
        return self.get_thread_connection()

    def commit(self):
        return self.get_thread_connection()

    @classmethod
    def get_response(cls, cursor):
        tag = cursor.statusmessage or ""
        return AdapterResponse(_message=tag, code=tag.rstrip(" 0123456789"), rows_affected=cursor.rowcount)

    def rows(self, sql, *values):
        _, cursor = self.add_query(sql, bindings=values or None)
        return cursor.fetchall()
