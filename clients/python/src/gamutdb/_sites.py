"""Confines writes to one site, so that their retries succeed while another is unreachable."""

from math import inf
from time import monotonic

from ._responses import Response

HEADER = "Gamut-Site-Token"
# Behind a load balancer that spans sites, most confined writes would be sent twice.
_PAUSE_SECONDS = 1


class Site:
    """The site token for new writes."""

    def __init__(self) -> None:
        self._token = ""
        self._paused_until = -inf

    def confine(self, headers: dict[str, str]) -> None:
        """Adds the token to a write that has not been sent yet."""
        if self._token and monotonic() >= self._paused_until:
            headers[HEADER] = self._token

    def record(self, sent: dict[str, str], response: Response) -> bool:
        """Records the token of a response, and returns whether it rejects that of the request."""
        token = response.headers.get("gamut-site-token")
        if not token:
            if response.status == 503 and b'"outcome"' not in response.body:
                self._token = ""  # A proxy's error page may hide a rejection.
                sent.pop(HEADER, None)
            return False
        self._token = token
        if sent.get(HEADER, token) != token:
            self._paused_until = monotonic() + _PAUSE_SECONDS
        return HEADER in sent and response.status == 503
