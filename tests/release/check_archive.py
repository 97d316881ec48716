"""Checks the size, native code, notices and SBOM of a release archive against its contents.

Usage: check_archive.py ARCHIVE
"""

import hashlib
import io
import json
import re
import sys
import tarfile
import zipfile
from collections.abc import Iterator
from pathlib import Path

BYTES_MAX = 90_000_000
ROOT = Path(__file__).resolve().parents[2]
CLASS_PATH_JARS = ("lib/gamut.jar", "lib/data-commands.jar")
REQUIRED = [
    "gamut",
    "bin/gamut",
    "mvnw",
    "Containerfile",
    "gamut.service",
    "LICENSE",
    "NOTICE",
    "clients/go/go.mod",
    "clients/java/pom.xml",
    "clients/python/pyproject.toml",
    "clients/typescript/package.json",
]
LEGAL_FILE = re.compile(r"licen[cs]e|notice|copying", re.IGNORECASE)
# The magic number of a shared library, and the offset and value of its processor type.
HEADERS = {
    "linux-x86_64": (b"\x7fELF", 18, b"\x3e\x00"),
    "linux-arm64": (b"\x7fELF", 18, b"\xb7\x00"),
    "macos-x86_64": (b"\xcf\xfa\xed\xfe", 4, b"\x07\x00\x00\x01"),
    "macos-arm64": (b"\xcf\xfa\xed\xfe", 4, b"\x0c\x00\x00\x01"),
}

Files = dict[str, bytes]


def read(archive: Path) -> Files:
    """Returns the files of an archive by their paths below its top directory."""
    with tarfile.open(archive) as tar:
        return {
            member.name.split("/", 1)[1]: content.read()
            for member in tar
            if (content := tar.extractfile(member))
        }


def jars(files: Files) -> dict[str, zipfile.ZipFile]:
    return {
        path: zipfile.ZipFile(io.BytesIO(content))
        for path, content in files.items()
        if re.fullmatch(r"lib/.*\.jar", path) and path not in CLASS_PATH_JARS
    }


def native_libraries(files: Files) -> Files:
    return {path: content for path, content in files.items() if path.startswith("native/lib")}


def words(text: bytes) -> str:
    return " ".join(text.decode(errors="replace").split())


def class_path(jar: bytes) -> set[str]:
    manifest = zipfile.ZipFile(io.BytesIO(jar)).read("META-INF/MANIFEST.MF").decode()
    return {f"lib/{name}" for name in re.findall(r"\S+\.jar", manifest.replace("\r\n ", ""))}


def check_layout(files: Files) -> Iterator[str]:
    deploy = [str(file.relative_to(ROOT)) for file in ROOT.glob("deploy/**/*") if file.is_file()]
    for path in [*REQUIRED, *deploy]:
        if path not in files:
            yield f"{path} is missing"
    for path in class_path(files["lib/gamut.jar"]) ^ jars(files).keys():
        yield f"the class path and lib/ differ in {path}"
    for path in class_path(files["lib/data-commands.jar"]) - files.keys():
        yield f"{path} is missing, but the data commands need it"


def check_native_code(files: Files) -> Iterator[str]:
    platform = files["native/platform"].decode().strip()
    magic, offset, processor = HEADERS[platform]
    libraries = native_libraries(files)
    if not any("rocksdb" in path for path in libraries):
        yield "native/ has no RocksDB library"
    for path, jar in jars(files).items():
        # JLine has small libraries for all platforms in its one jar.
        if not path.startswith("lib/jline-"):
            for name in jar.namelist():
                if name.endswith((".so", ".jnilib", ".dylib", ".dll")):
                    libraries[f"{name} in {path}"] = jar.open(name).read(64)
    for path, content in libraries.items():
        if not (content.startswith(magic) and content.startswith(processor, offset)):
            yield f"{path} is not for {platform}"


def check_notices(files: Files) -> Iterator[str]:
    notices = words(files["THIRD-PARTY-NOTICES.txt"])
    listed = set(re.findall(r"lib/\S+\.jar", notices))
    for path in listed ^ {path for path in jars(files) if not path.startswith("lib/gamut-")}:
        yield f"the notices and lib/ differ in {path}"
    for path, jar in jars(files).items():
        for name in jar.namelist():
            is_legal = LEGAL_FILE.search(name) and not name.endswith((".class", "/"))
            if is_legal and words(jar.read(name)) not in notices:
                yield f"the notices omit {name} of {path}"
    for text in (ROOT / "tools/launcher/licenses").iterdir():
        if words(text.read_bytes()) not in notices:
            yield f"the notices omit {text.name}; is it named after an entry of NOTICE?"


def check_sbom(files: Files) -> Iterator[str]:
    sbom = json.loads(files["sbom.cdx.json"])
    components = {
        field["value"]: component
        for component in sbom["components"]
        for field in component["properties"]
        if field["name"] == "gamut:path"
    }
    shipped = jars(files).keys() | native_libraries(files).keys()
    for path in components.keys() ^ shipped:
        yield f"the SBOM and the archive differ in {path}"
    for path in components.keys() & shipped:
        component = components[path]
        checksum = hashlib.sha256(files[path]).hexdigest()
        if component["hashes"] != [{"alg": "SHA-256", "content": checksum}]:
            yield f"the SBOM has the wrong checksum for {path}"
        if path.endswith(".jar") and not (component.get("purl") and component.get("licenses")):
            yield f"the SBOM has no package URL or no license for {path}"
    known = {each.get("bom-ref") for each in [sbom["metadata"]["component"], *sbom["components"]]}
    for entry in sbom["dependencies"]:
        for reference in {entry["ref"], *entry["dependsOn"]} - known:
            yield f"the SBOM's dependency graph refers to the unknown component {reference}"


def main(archive: Path) -> int:
    files = read(archive)
    checks = (check_layout, check_native_code, check_notices, check_sbom)
    problems = [problem for check in checks for problem in check(files)]
    size = archive.stat().st_size
    if size >= BYTES_MAX:
        problems.append(f"the archive has {size} bytes; the limit is {BYTES_MAX}")
    for problem in problems:
        print(f"{archive.name}: {problem}", file=sys.stderr)
    print(f"{archive.name}: {size / 1e6:.1f} MB, {len(jars(files))} jars")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
