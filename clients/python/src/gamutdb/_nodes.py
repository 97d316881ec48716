"""The choice of the node to which a call sends its first attempt."""

import random
from math import inf
from time import monotonic

# Less than the ten seconds after which the failure of a node must not affect requests.
_RECENT_SECONDS = 5


class Nodes:
    """Avoids silent nodes, because a write that one receives can keep an unknown outcome.

    Retries still go to every node in turn, and so discover that a node has recovered.
    """

    def __init__(self, count: int):
        self.preferred = random.randrange(count)
        self._is_silent = [False] * count
        self._responded_at = [-inf] * count

    def may_be_frozen(self, node: int) -> bool:
        """Returns whether a node has not responded recently, and is not the only one."""
        return len(self._is_silent) > 1 and monotonic() - self._responded_at[node] > _RECENT_SECONDS

    def responded(self, node: int) -> None:
        self._responded_at[node] = monotonic()
        if self._is_silent[node]:
            self._is_silent[node] = False
            self.preferred = node

    def leave(self, node: int, is_silent: bool) -> int:
        """Records a failed attempt, and returns the node for its retry."""
        self._is_silent[node] = is_silent
        count = len(self._is_silent)
        following = [(node + step) % count for step in range(1, count + 1)]
        self.preferred = min(following, key=lambda each: self._is_silent[each])
        return following[0]
