"""Copies the manual, the changelog and the site's configuration into the directory in argv[1].

Links in the sources are written for the repository. Those that leave docs/ are adapted to the site.
"""

import posixpath
import re
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# A link to one of these repository paths leads to the page that is generated from it.
GENERATED = {
    "CHANGELOG.md": "changelog.md",
    "clients/go": "api/go.md",
    "clients/grpc/src/main/proto/gamut/v1/gamut.proto": "api/grpc.md",
    "clients/java/src/main/java/dev/gamut/client": "api/java/index.html",
    "clients/python/src/gamutdb": "api/python/gamutdb.html",
    "clients/typescript/src": "api/typescript/index.html",
    "database/gateway/src/main/resources/dev/gamut/gateway/http/openapi.json": (
        "api/http/index.html"
    ),
}
CODE_BLOCK_OR_LINK = re.compile(
    r"(?ms)^ *```.*?^ *```|\[(?P<text>[^\[\]]*)]\((?!\w+:)(?P<path>[^)#\s]+)(?P<anchor>[^)\s]*)\)"
)


def site_path(source: str) -> str | None:
    """Returns the site's path for a repository path, or None if the site has no such page."""
    return source.removeprefix("docs/") if source.startswith("docs/") else GENERATED.get(source)


def adapt_links(markdown: str, source: str) -> str:
    """Rewrites the links of the page whose repository path is `source`."""

    def adapt(link: re.Match[str]) -> str:
        if link["path"] is None:
            return link[0]
        target = posixpath.normpath(posixpath.join(posixpath.dirname(source), link["path"]))
        if page := site_path(target):
            relative = posixpath.relpath(f"/{page}", posixpath.dirname(f"/{site_path(source)}"))
            return f"[{link['text']}]({relative}{link['anchor']})"
        if not (ROOT / target).exists():
            return link[0]  # The site generator reports the broken link.
        if link["text"].strip("`") == target:
            return f"`{target}`"
        return f"{link['text']} (`{target}` in the repository)"

    return CODE_BLOCK_OR_LINK.sub(adapt, markdown)


def main(directory: Path) -> None:
    docs = directory / "docs"
    shutil.copytree(ROOT / "docs", docs, dirs_exist_ok=True)
    for page in [ROOT / "CHANGELOG.md", *(ROOT / "docs").rglob("*.md")]:
        source = page.relative_to(ROOT).as_posix()
        markdown = adapt_links(page.read_text("utf-8"), source)
        (docs / site_path(source)).write_text(markdown, "utf-8")
    release = re.search(r"<revision>(.+)</revision>", (ROOT / "pom.xml").read_text("utf-8"))[1]
    configuration = (ROOT / "zensical.toml").read_text("utf-8").replace("@RELEASE@", release)
    (directory / "zensical.toml").write_text(configuration, "utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
