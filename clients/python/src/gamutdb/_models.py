"""Converts dataclasses and Pydantic models to and from JSON values. Pydantic is not imported."""

import dataclasses
from collections import abc
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from functools import cache
from types import NoneType, UnionType
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from ._keys import sortable_text

_NUMBERS = (int, float, Decimal)


def _is_pydantic(kind: Any) -> bool:
    return hasattr(kind, "model_validate") and hasattr(kind, "model_dump")


def check_model(model: Any) -> None:
    if not (isinstance(model, type) and (dataclasses.is_dataclass(model) or _is_pydantic(model))):
        raise TypeError(f"model must be a dataclass or a Pydantic model, not {model!r}")


def to_json(value: Any) -> Any:
    """Converts one level of a value for which JSON has no type."""
    if isinstance(value, date | UUID):
        return sortable_text(value)
    if isinstance(value, Enum):
        return value.value
    if _is_pydantic(type(value)):
        options = {"by_alias": True, "round_trip": True}
        return _sortable(value.model_dump(**options), value.model_dump(mode="json", **options))
    if dataclasses.is_dataclass(type(value)):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    raise TypeError(f"a {type(value).__name__} cannot be stored as JSON")


def _sortable(original: Any, json: Any) -> Any:
    """Restores the instants and decimals in Pydantic's JSON, whose strings do not sort."""
    if isinstance(original, datetime | Decimal) and isinstance(json, str):
        return original
    if isinstance(original, dict) and isinstance(json, dict) and len(original) == len(json):
        return dict(zip(json, map(_sortable, original.values(), json.values()), strict=True))
    if isinstance(original, list | tuple) and isinstance(json, list) and len(original) == len(json):
        return list(map(_sortable, original, json))
    return json


@cache
def _field_types(kind: Any) -> dict[str, Any]:
    hints = get_type_hints(kind)
    return {field.name: hints[field.name] for field in dataclasses.fields(kind) if field.init}


def from_json(value: Any, kind: Any) -> Any:
    """Converts a JSON value to an annotated type. Raises `ValueError` if it does not fit."""
    origin, arguments = get_origin(kind) or kind, get_args(kind)
    if origin in (Union, UnionType):
        return _from_union(value, arguments)
    if origin is Literal:
        return _checked(value, kind, value in arguments)
    if _is_pydantic(origin):
        return origin.model_validate(value, strict=False)
    if isinstance(origin, type) and dataclasses.is_dataclass(origin):
        return _from_object(_checked(value, kind, isinstance(value, dict)), origin)
    if origin in (list, tuple, abc.Sequence):
        return _from_array(_checked(value, kind, isinstance(value, list)), origin, arguments)
    if origin in (dict, abc.Mapping):
        names, members = arguments or (Any, Any)
        pairs = _checked(value, kind, isinstance(value, dict)).items()
        return {
            from_json(int(name) if names is int else name, names): from_json(member, members)
            for name, member in pairs
        }
    if hasattr(kind, "__supertype__"):  # A NewType.
        return from_json(value, kind.__supertype__)
    return _from_scalar(value, kind)


def _checked(value: Any, kind: Any, fits: bool) -> Any:
    if not fits:
        raise ValueError(f"expected {getattr(kind, '__name__', kind)}, not {type(value).__name__}")
    return value


def _from_union(value: Any, kinds: tuple[Any, ...]) -> Any:
    if type(value) in kinds:
        return value
    errors = []
    for kind in kinds:
        try:
            return from_json(value, kind)
        except ValueError as error:
            errors.append(str(error))
    raise ValueError("; ".join(errors))


def _from_object(document: dict[str, Any], kind: Any) -> Any:
    fields = {}
    for name, field_type in _field_types(kind).items():
        if name in document:
            try:
                fields[name] = from_json(document[name], field_type)
            except ValueError as error:
                raise ValueError(f"{kind.__name__}.{name}: {error}") from None
    try:
        return kind(**fields)
    except TypeError as error:
        raise ValueError(f"the document does not fit {kind.__name__}: {error}") from None


def _from_array(array: list[Any], origin: Any, arguments: tuple[Any, ...]) -> Any:
    if origin is tuple and arguments and arguments[-1] is not Ellipsis:
        return tuple(from_json(each, kind) for each, kind in zip(array, arguments, strict=True))
    elements = [from_json(each, arguments[0] if arguments else Any) for each in array]
    return tuple(elements) if origin is tuple else elements


def _from_scalar(value: Any, kind: Any) -> Any:
    if kind in _NUMBERS:
        _checked(value, kind, type(value) in _NUMBERS and (kind is not int or value == int(value)))
        return Decimal(str(value)) if kind is Decimal else kind(value)
    if kind in (date, datetime, UUID):
        text = _checked(value, kind, isinstance(value, str))
        return UUID(text) if kind is UUID else kind.fromisoformat(text)
    if isinstance(kind, type) and issubclass(kind, Enum):
        return kind(value)
    return _checked(value, kind, kind not in (str, bool, NoneType) or type(value) is kind)
