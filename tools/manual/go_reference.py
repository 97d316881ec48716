"""Converts the output of `go doc -all` on standard input into a page of the manual."""

import re
import sys
import textwrap

SECTIONS = {"CONSTANTS", "VARIABLES", "FUNCTIONS", "TYPES"}
# A declaration starts in the first column, and its comment is indented by four spaces.
DECLARATION = re.compile(
    r"(?m)^(?P<code>(?:const|var|func|type) .*\n(?:\n*(?:\t|    //).*\n)*(?:[)}]\n)?)"
    r"(?P<comment>(?:\n*    .*\n)*)"
)
NAME = re.compile(r"(func|type) (?:\(\w+ \*?(\w+)\S*\) )?(\w+)")


def declaration(found: re.Match[str]) -> str:
    heading = ""
    if name := NAME.match(found["code"]):
        kind, receiver, identifier = name.groups()
        heading = f"#### {receiver}.{identifier}" if receiver else f"### {kind} {identifier}"
    comment = textwrap.dedent(found["comment"]).replace("*", r"\*")
    return f"{heading}\n\n```go\n{found['code']}```\n\n{comment}"


def page(go_doc: str) -> str:
    body = DECLARATION.sub(declaration, go_doc.partition("\n")[2])
    lines = [f"## {line.title()}" if line in SECTIONS else line for line in body.splitlines()]
    return "\n".join(["# Go API", *lines])


if __name__ == "__main__":
    print(page(sys.stdin.read()))
