"""The dbt adapter for Millrace. See docs/guides/dbt.md."""

from dbt.adapters.base import AdapterPlugin
from dbt.adapters.factory import FACTORY
from dbt.adapters.millrace.adapter import MillraceAdapter
from dbt.adapters.millrace.connections import MillraceCredentials
from dbt.config.profile import Profile
from dbt.include.millrace import PACKAGE_PATH

Plugin = AdapterPlugin(adapter=MillraceAdapter, credentials=MillraceCredentials, include_path=PACKAGE_PATH)

_declared_prefixes = FACTORY.get_adapter_type_names


def _dispatch_prefixes(name):
    """Has adapter.dispatch find the postgres__ macros of projects and packages, whose defaults can give other results.

    dbt offers that only to a plugin that depends on dbt-postgres, and so inherits its DDL macros too.
    """
    return _declared_prefixes(name) + (["postgres"] if name == "millrace" else [])


FACTORY.get_adapter_type_names = _dispatch_prefixes

_declared_target = Profile.to_target_dict


def _target(profile):
    """Gives `target.type` the profile's `target_type`, since packages compare it with a fixed list of databases.

    dbt chooses the adapter and its materializations by the type of the credentials, which stays.
    """
    target = _declared_target(profile)
    if isinstance(profile.credentials, MillraceCredentials):
        target["type"] = profile.credentials.target_type
    return target


Profile.to_target_dict = _target
