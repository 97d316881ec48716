"""JSON without rounding: a number that a float cannot represent is a `Decimal`."""

import json
from collections.abc import Callable
from decimal import Decimal, InvalidOperation
from typing import Any

_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode


def _decimal(text: str) -> Decimal:
    try:
        return Decimal(text)
    except InvalidOperation:
        # The exponent is too large. Unlike zero, NaN cannot be written in place of the number.
        return Decimal("NaN")


def _number(text: str) -> float | Decimal:
    rounded = float(text)
    if repr(rounded) == text:
        return rounded
    exact = _decimal(text)
    return rounded if Decimal(repr(rounded)) == exact else exact


def _integer(text: str) -> int | Decimal:
    try:
        return int(text)
    except ValueError:  # Python limits the digits of an integer in a string.
        return Decimal(text)


def decoder(decimals: bool) -> Callable[[bytes], Any]:
    parse_float = _decimal if decimals else _number
    fast = json.JSONDecoder(parse_float=parse_float).decode
    slow = json.JSONDecoder(parse_float=parse_float, parse_int=_integer).decode

    def decode(data: bytes) -> Any:
        try:
            return fast(data.decode())
        except ValueError:
            return slow(data.decode())

    return decode


def dumps(value: Any) -> bytes:
    try:
        return _encode(value).encode()
    except TypeError:
        return _with_decimals(value).encode()


def _with_decimals(value: Any) -> str:
    if isinstance(value, Decimal):
        if not value.is_finite():
            raise ValueError(f"JSON cannot represent {value}")
        return str(value)
    if isinstance(value, dict):
        # Encoding each name on its own applies the rules for names that are not strings.
        names = (_encode({name: 0})[1:-2] for name in value)
        members = (n + _with_decimals(v) for n, v in zip(names, value.values(), strict=True))
        return "{" + ",".join(members) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(_with_decimals, value)) + "]"
    return _encode(value)
