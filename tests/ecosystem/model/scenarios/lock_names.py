"""Lock names that the normalization of a URL would change."""

from ..generator import Step, scenario

PARENT_NAMES = ("..", "a/../b")


def hold(g, name):
    g.call("lock", name=name, lease_ms=60_000, complete=True)
    g.observe("list_locks", prefix=name)
    g.call("unlock", name=name)
    g.observe("list_locks", prefix=name)


@scenario(only=("http", "python", "asyncio", "typescript", "go"))
def names_in_a_path(g):
    for name in (".", "a/./b", "a//b", "/"):
        hold(g, name)
    for name in PARENT_NAMES:
        call = {"op": "lock", "seed": g.random.getrandbits(31), "name": name}
        g.steps.append(Step(call, {"error": "invalid_request"}, is_observer=False))


@scenario(only=("grpc", "java"))
def names_in_a_message(g):
    for name in (".", *PARENT_NAMES):
        hold(g, name)
