"""Tests the link adaptation and the offline check."""

import unittest

from check_offline import remote_resources
from stage import adapt_links


class LinksTest(unittest.TestCase):
    def test_links_between_the_changelog_and_the_manual_stay_on_the_site(self) -> None:
        self.assertEqual(
            "[a](../changelog.md#b)",
            adapt_links("[a](../../CHANGELOG.md#b)", "docs/reference/versioning.md"),
        )
        self.assertEqual("[a](index.md#b)", adapt_links("[a](docs/index.md#b)", "CHANGELOG.md"))

    def test_a_link_to_another_file_of_the_repository_becomes_its_path(self) -> None:
        self.assertEqual(
            "a (`LICENSE` in the repository)", adapt_links("[a](../LICENSE)", "docs/index.md")
        )

    def test_code_blocks_and_broken_links_are_unchanged(self) -> None:
        for markdown in ["```\n[a](../LICENSE)\n```", "[a](../missing)"]:
            self.assertEqual(markdown, adapt_links(markdown, "docs/index.md"))


class OfflineTest(unittest.TestCase):
    def test_resources_on_other_hosts_are_reported(self) -> None:
        for suffix, text in [
            (".html", '<script src="https://cdn.example/a.js"></script>'),
            (".html", '<link rel="stylesheet" href="//cdn.example/a.css">'),
            (".html", '<img srcset="a.png 1x, https://cdn.example/b.png 2x">'),
            (".html", '<p style="background: url(https://cdn.example/a.png)">'),
            (".html", '<style>@import "https://cdn.example/a.css";</style>'),
            (".html", '<pre class="mermaid"></pre>'),
            (".css", "@font-face { src: url('https://cdn.example/a.woff') }"),
        ]:
            self.assertEqual(1, len(remote_resources(suffix, text)), text)

    def test_hyperlinks_and_local_resources_are_allowed(self) -> None:
        page = '<a href="https://docs.example">url(https://docs.example)</a><img src="../a.png">'
        self.assertEqual([], remote_resources(".html", page))


if __name__ == "__main__":
    unittest.main()
