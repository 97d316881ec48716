"""Checks the imports between the modules of the package. It need not be installed."""

import ast
import unittest
from collections.abc import Iterator, Mapping
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[1] / "src" / "gamutdb"
SOURCES = {path.stem: path.read_text("utf-8") for path in sorted(PACKAGE.glob("*.py"))}


def imported_names(source: str) -> Iterator[str]:
    """Yields the qualified name of each import, also in functions and `TYPE_CHECKING` blocks."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            prefix = ["gamutdb" if node.level else None, node.module]
            yield from (".".join(filter(None, [*prefix, alias.name])) for alias in node.names)


def import_graph(sources: Mapping[str, str]) -> dict[str, set[str]]:
    """Returns the modules of the package that each of its modules imports."""
    graph: dict[str, set[str]] = {module: set() for module in sources}
    for module, source in sources.items():
        for name in imported_names(source):
            package, member, *_ = *name.split("."), ""
            if package == "gamutdb":
                graph[module].add(member if member in sources else "__init__")
    return graph


def find_cycle(sources: Mapping[str, str]) -> list[str]:
    """Returns the modules of a cycle, each of which imports the next, or an empty list."""
    try:
        TopologicalSorter(import_graph(sources)).prepare()
    except CycleError as error:
        return list(reversed(error.args[1]))
    return []


class ImportTest(unittest.TestCase):
    def test_the_modules_have_no_import_cycle(self) -> None:
        self.assertEqual(find_cycle(SOURCES), [])

    def test_only_the_two_apis_import_the_connection_pools(self) -> None:
        importers = {module for module, used in import_graph(SOURCES).items() if "_http" in used}
        self.assertEqual(importers, {"_async", "_sync"})

    def test_the_package_has_no_subpackage_that_these_tests_would_miss(self) -> None:
        self.assertEqual(list(PACKAGE.glob("*/**/*.py")), [])

    def test_a_cycle_is_found_through_each_form_of_import(self) -> None:
        for source in (
            "from ._a import A",
            "from . import _a",
            "from . import A",
            "from gamutdb._a import A",
            "import gamutdb",
            "import gamutdb._a",
            "if TYPE_CHECKING:\n    from ._a import A",
            "def f():\n    from ._a import A",
        ):
            with self.subTest(source):
                sources = {"__init__": "from ._a import A", "_a": "from ._b import B", "_b": source}
                self.assertIn("_b", find_cycle(sources))


if __name__ == "__main__":
    unittest.main()
