"""Fails if a page or style sheet of the site in argv[1] loads a resource from another host.

Hyperlinks are allowed. Scripts are not analyzed, except for the theme's known downloads.
"""

import re
import sys
from html.parser import HTMLParser
from pathlib import Path

REMOTE = re.compile(r"(?i)(?:^|[\s,])(?:https?:)?//")
STYLE_URL = re.compile(r"""(?i)(?:url\(|@import)\s*["']?((?:https?:)?//[^"')\s]+)""")
RESOURCE_ATTRIBUTES = {"data", "href", "poster", "src", "srcset", "xlink:href"}
# The theme downloads a library when a page has an element of one of these classes.
DOWNLOADING_CLASSES = {"glightbox", "mermaid", "pyodide"}


class Page(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.remote: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value is None:
                continue
            if name in RESOURCE_ATTRIBUTES and tag != "a" and REMOTE.search(value):
                self.remote.append(value)
            elif name == "style":
                self.remote += STYLE_URL.findall(value)
            elif name == "class":
                self.remote += sorted(DOWNLOADING_CLASSES.intersection(value.split()))

    def handle_data(self, data: str) -> None:
        if self.cdata_elem == "style":
            self.remote += STYLE_URL.findall(data)


def remote_resources(suffix: str, text: str) -> list[str]:
    """Returns what a file with this suffix and content loads from other hosts."""
    if suffix == ".css":
        return STYLE_URL.findall(text)
    page = Page()
    page.feed(text)
    return page.remote


def main(site: Path) -> None:
    problems = [
        f"{file} loads {resource} from another host"
        for file in sorted(site.rglob("*"))
        if file.suffix in {".css", ".html", ".svg"}
        for resource in remote_resources(file.suffix, file.read_text("utf-8"))
    ]
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
