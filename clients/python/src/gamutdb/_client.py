"""The part of a client that the blocking and the asyncio API share."""

from time import monotonic

from ._locks import Leases
from ._retry import Cluster, Session


class BaseClient:
    """A client, or a session, which shares the cluster and the leases of its client."""

    def __init__(self, cluster: Cluster, session: Session | None, leases: Leases | None):
        self._cluster = cluster
        self._session = session
        self._leases = leases or Leases(cluster)

    @property
    def session_token(self) -> str | None:
        """The token with which another process resumes this session, or None outside a session."""
        return self._session.token if self._session else None

    def _begin_close(self) -> float:
        """Rejects further calls, and returns the deadline for releasing the locks."""
        self._cluster.is_closed = True
        return monotonic() + self._cluster.timeout
