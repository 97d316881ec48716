"""Keys, and the text of typed values that sorts like them. All clients use the same encoding."""

import re
from base64 import b64decode
from collections.abc import Mapping
from datetime import UTC, date, datetime
from typing import Any, overload
from uuid import UUID

Scalar = str | bytes | int | date | datetime | UUID

KeyPart = Scalar | tuple[Scalar, ...]
"""A partition key, a sort key, or a bound or prefix of one."""

Key = Scalar | tuple[KeyPart, KeyPart]
"""A partition key, or a partition key and a sort key."""


_INTEGER_LIMIT = 2**63
_NEGATIVE_OFFSET = 10**19
_TERMINATOR = b"\x01"
_RESERVED = re.compile(rb"[\x00-\x02]")
_ESCAPED = re.compile(rb"\x02([\x02-\x04])")


def sortable_text(value: date | UUID) -> str:
    if not isinstance(value, datetime):
        return date.isoformat(value) if isinstance(value, date) else str(value)
    if value.utcoffset() is None:
        raise ValueError(f"{value} has no time zone; specify one, as in datetime.now(UTC)")
    try:
        utc = datetime.astimezone(value, UTC)
    except OverflowError:
        raise ValueError(f"{value} is outside the years 1 to 9999 in UTC") from None
    return datetime.isoformat(utc, timespec="microseconds").removesuffix("+00:00") + "000Z"


def _encode_scalar(value: Scalar) -> bytes:
    if isinstance(value, str):
        return str.encode(value)
    if isinstance(value, bytes):
        return value
    if isinstance(value, int) and not isinstance(value, bool):
        number = int(value)
        if not -_INTEGER_LIMIT <= number < _INTEGER_LIMIT:
            raise ValueError(f"an integer in a key must fit in 64 bits, but {number} does not")
        return b"%019d" % number if number >= 0 else b"-%019d" % (_NEGATIVE_OFFSET + number)
    if isinstance(value, date | UUID):
        return sortable_text(value).encode()
    raise TypeError(
        "a key must be str, bytes, int, date, datetime, UUID or a flat tuple of these,"
        f" not {type(value).__name__}"
    )


def encode_part(part: KeyPart) -> bytes:
    if not isinstance(part, tuple):
        return _encode_scalar(part)
    if not part:
        raise ValueError("a tuple in a key must not be empty")
    elements = (_RESERVED.sub(lambda m: bytes([2, m[0][0] + 2]), _encode_scalar(e)) for e in part)
    return b"".join(each + _TERMINATOR for each in elements)


def split_key(key: Key) -> tuple[bytes, bytes]:
    if not isinstance(key, tuple):
        return _encode_scalar(key), b""
    if len(key) != 2:
        raise ValueError(
            f"a key is a partition key and a sort key, not {len(key)} values;"
            " group the values of one part, as in (room, (day, id))"
        )
    return encode_part(key[0]), encode_part(key[1])


def parse_key(json: Mapping[str, Any]) -> Key:
    key: str | bytes = json["key"] if "key" in json else b64decode(json["keyBase64"])
    sort: str | bytes = json.get("sort") or b64decode(json.get("sortBase64", ""))
    return (key, sort) if sort else key


@overload
def decode_key[T](part: Key, types: type[T]) -> T: ...
@overload
def decode_key(part: Key, types: tuple[type, ...]) -> tuple[Any, ...]: ...
def decode_key(part: Key, types: type | tuple[type, ...]) -> Any:
    """Decodes a partition key or sort key that a scan or change feed has returned as text.

    `types` is the type with which it was written, such as `int`, or `(date, UUID)` for a tuple.
    Raises `ValueError` if it is not of that type. An instant is truncated to microseconds.
    """
    if not isinstance(part, str | bytes):
        raise TypeError(f"expected one part of a returned key, as str or bytes, not {part!r}")
    data = encode_part(part)
    if not isinstance(types, tuple):
        return _decode_scalar(data, types)
    *escaped, rest = data.split(_TERMINATOR)
    elements = tuple(_ESCAPED.sub(lambda m: bytes([m[1][0] - 2]), each) for each in escaped)
    if rest or not elements or len(elements) != len(types) or encode_part(elements) != data:
        raise ValueError(f"{part!r} is not a tuple of {len(types)} values")
    return tuple(map(_decode_scalar, elements, types, strict=True))


def _decode_scalar(data: bytes, kind: type) -> Scalar:
    if kind is bytes:
        return data
    text = data.decode()
    value: Scalar
    if kind is str:
        return text
    if kind is datetime:
        value = datetime.fromisoformat(text)
        text = re.sub(r"(?<=\.[0-9]{6})[0-9]{3}Z$", "000Z", text)
    elif kind is int:
        value = int(text[1:]) - _NEGATIVE_OFFSET if text.startswith("-") else int(text)
    elif kind is date:
        value = date.fromisoformat(text)
    elif kind is UUID:
        value = UUID(text)
    else:
        raise TypeError(f"a key cannot have the type {kind!r}")
    if _encode_scalar(value) != text.encode():
        raise ValueError(f"{text!r} is not an encoded {kind.__name__}")
    return value
