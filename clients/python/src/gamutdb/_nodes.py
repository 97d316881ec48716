"""The choice of the node for each attempt of a call."""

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


class Round:
    """The nodes that one call has tried. The next round begins when it has tried all."""

    def __init__(self, count: int):
        self._count = count
        self._tried: set[int] = set()
        self._has_timed_out = False

    def candidates(self, node: int) -> list[int]:
        """Returns `node` and, after a timeout, all untried nodes: a whole zone may be silent."""
        others = range(self._count if self._has_timed_out else 0)
        return [node, *(each for each in others if each != node and each not in self._tried)]

    def failed(self, nodes: list[int], is_timeout: bool) -> None:
        self._has_timed_out |= is_timeout
        self._tried.update(nodes)
        if len(self._tried) == self._count:
            self._tried.clear()
