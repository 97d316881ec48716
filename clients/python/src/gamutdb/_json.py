"""JSON without rounding: a number that a float cannot represent is a `Decimal`."""

import json
from collections.abc import Callable
from decimal import Decimal, InvalidOperation
from typing import Any

from . import _models

_encode = json.JSONEncoder(
    ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_models.to_json
).encode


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


FRACTIONS: dict[str, Callable[[str], Any]] = {"float": float, "decimal": _decimal}
INTEGERS: dict[str, Callable[[str], Any]] = {"int": int, "float": float, "decimal": Decimal}


def decoder(fractions: str | None = None, integers: str = "int") -> Callable[[bytes], Any]:
    parse_float = FRACTIONS[fractions] if fractions else _number
    fast = json.JSONDecoder(parse_float=parse_float, parse_int=INTEGERS[integers]).decode
    slow = json.JSONDecoder(parse_float=parse_float, parse_int=_integer).decode

    def decode(data: bytes) -> Any:
        try:
            return fast(data.decode())
        except ValueError:
            return slow(data.decode())

    return decode


loads = decoder()
"""Decodes the fields of the protocol, whose types do not depend on the options of a client."""

loads_exactly = decoder("decimal")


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
        names = (_encode({_name(name): 0})[1:-2] for name in value)
        members = (n + _with_decimals(v) for n, v in zip(names, value.values(), strict=True))
        return "{" + ",".join(members) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(_with_decimals, value)) + "]"
    if isinstance(value, str | int | float | None):
        return _encode(value)
    return _with_decimals(_models.to_json(value))


def _name(name: Any) -> Any:
    return name if isinstance(name, str | int | float | None) else _models.to_json(name)
