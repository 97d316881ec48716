"""Converts dataclasses and Pydantic models to and from JSON values. Pydantic is not imported."""

import dataclasses
from collections import abc, deque
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from functools import cache
from json import loads
from math import isfinite
from types import NoneType, UnionType
from typing import (
    Any,
    Final,
    Literal,
    TypeAliasType,
    TypeVar,
    Union,
    get_args,
    get_origin,
    get_type_hints,
    is_typeddict,
)
from uuid import UUID

from ._keys import sortable_text

_NUMBERS = (int, float, Decimal)
_MASK = "**********"


def _is_pydantic(kind: Any) -> bool:
    return hasattr(kind, "model_validate") and hasattr(kind, "model_dump")


def _is_dataclass(kind: Any) -> bool:
    return isinstance(kind, type) and dataclasses.is_dataclass(kind)


def check_model(model: Any) -> None:
    if not (_is_dataclass(model) or (isinstance(model, type) and _is_pydantic(model))):
        raise TypeError(f"model must be a dataclass or a Pydantic model, not {model!r}")


def to_json(value: Any) -> Any:
    """Converts one level of a value for which JSON has no type."""
    if isinstance(value, date | UUID):
        return sortable_text(value)
    if isinstance(value, Enum):
        return value.value
    if _is_pydantic(type(value)):
        return _pydantic_json(value)
    if dataclasses.is_dataclass(type(value)):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    raise TypeError(f"a {type(value).__name__} cannot be stored as JSON")


def _pydantic_json(value: Any) -> Any:
    model: type = type(value)
    _check_aliases(model)
    options = {"by_alias": True, "round_trip": True}
    return _restored(value.model_dump(**options), value.model_dump(mode="json", **options), model)


def _schemas(schema: Any, config: dict[str, Any]) -> abc.Iterator[tuple[Any, dict[str, Any]]]:
    """Yields each part of a Pydantic core schema, with the configuration that applies to it."""
    if isinstance(schema, dict):
        if isinstance(schema.get("type"), str):  # Otherwise the keys are names of fields.
            config = schema.get("config", config)
            yield schema, config
            schema = {k: v for k, v in schema.items() if k not in ("default", "metadata")}
        schema = list(schema.values())
    if isinstance(schema, list | tuple):
        for each in schema:
            yield from _schemas(each, config)


@cache
def _check_aliases(model: Any) -> None:
    """Rejects a model with a field that would silently have its default when it is read."""
    for schema, config in _schemas(getattr(model, "__pydantic_core_schema__", None), {}):
        fields = schema["fields"] if schema["type"] in ("model-fields", "typed-dict") else {}
        if schema["type"] == "dataclass-args":
            fields = {each["name"]: each for each in schema["fields"]}
        for name, field in fields.items():
            stored = field.get("serialization_alias", name)
            if not (field.get("serialization_exclude") or _is_read(stored, name, field, config)):
                raise TypeError(
                    f"field {name} in {model.__name__} would be stored as {stored!r}, from which it"
                    " is not read back; use alias, or add that name to its validation_alias"
                )


def _is_read(member: str, name: str, field: dict[str, Any], config: dict[str, Any]) -> bool:
    """Returns whether Pydantic validates a field from this member of a document."""
    if member == name and (config.get("validate_by_name") or config.get("populate_by_name")):
        return True
    alias = field.get("validation_alias", name) if config.get("validate_by_alias", True) else name
    return alias in (member, [member]) or (isinstance(alias, list) and [member] in alias)


@cache
def _decodes_bytes(model: Any) -> bool:
    schemas = _schemas(getattr(model, "__pydantic_core_schema__", None), {})
    return any(config.get("val_json_bytes", "utf8") != "utf8" for _, config in schemas)


def _restored(original: Any, json: Any, model: type) -> Any:
    """Restores the instants and decimals in Pydantic's JSON, whose strings do not sort, the
    secrets, which it masks, and the floats that it replaces with null."""
    if _is_altered(original, json):
        return _unmasked(original, model)
    if isinstance(original, dict) and isinstance(json, dict) and len(original) == len(json):
        members = zip(original.values(), json.items(), strict=True)
        return {name: _restored(each, member, model) for each, (name, member) in members}
    if not isinstance(json, list):
        return json
    if isinstance(original, list | tuple | deque) and len(original) == len(json):
        return [_restored(each, other, model) for each, other in zip(original, json, strict=True)]
    if isinstance(original, set | frozenset):
        # The two can differ in order, so the elements cannot be restored one by one.
        suspects = [
            it for it in _leaves(original) if _is_altered(it, _MASK) or _is_altered(it, None)
        ]
        if any(_is_altered(each, other) for each in suspects for other in _leaves(json)):
            return _unmasked(original, model)
    return json


def _is_altered(original: Any, json: Any) -> bool:
    if hasattr(original, "get_secret_value"):
        return json in (_MASK, str(original))
    if isinstance(original, float):
        return json is None and not isfinite(original)
    return isinstance(original, datetime | Decimal) and isinstance(json, str)


def _leaves(value: Any) -> abc.Iterator[Any]:
    if isinstance(value, list | tuple | set | frozenset):
        for each in value:
            yield from _leaves(each)
    else:
        yield value


def _unmasked(value: Any, model: type) -> Any:
    if isinstance(value, tuple | set | frozenset):
        return [_unmasked(each, model) for each in value]
    if not hasattr(value, "get_secret_value"):
        return value
    secret = value.get_secret_value()
    if isinstance(secret, bytes) and _decodes_bytes(model):
        raise TypeError(
            f"{model.__name__} sets val_json_bytes, so its SecretBytes need a serializer"
        )
    return secret.decode() if isinstance(secret, bytes) else secret


@cache
def _field_types(kind: Any) -> dict[str, Any]:
    """Returns the fields of a dataclass, named tuple or `TypedDict`, which can be generic."""
    origin = get_origin(kind) or kind
    hints = get_type_hints(origin)
    names = [it.name for it in dataclasses.fields(origin)] if _is_dataclass(origin) else hints
    return {name: _substituted(hints[name], kind) for name in names}


def _substituted(hint: Any, generic: Any) -> Any:
    """Replaces the type variables in an annotation with the arguments of a generic type."""
    variables = getattr(get_origin(generic), "__parameters__", ())
    arguments = dict(zip(variables, get_args(generic), strict=False))
    if isinstance(hint, TypeVar):
        return arguments.get(hint, Any)
    if arguments and get_origin(hint) and getattr(hint, "__parameters__", ()):
        return hint[tuple(arguments.get(each, Any) for each in hint.__parameters__)]
    return hint


def from_json(value: Any, kind: Any) -> Any:
    """Converts a JSON value to an annotated type. Raises `ValueError` if it does not fit."""
    origin, arguments = get_origin(kind) or kind, get_args(kind)
    if origin in (Union, UnionType):
        return _from_union(value, arguments)
    if origin is Literal:
        found = [it for it in arguments if value == (it.value if isinstance(it, Enum) else it)]
        return found[0] if found else _checked(value, kind, False)
    if origin is Final and arguments:
        return from_json(value, arguments[0])
    if isinstance(origin, TypeAliasType):
        return from_json(value, _substituted(origin.__value__, kind))
    if _is_pydantic(origin):
        return origin.model_validate(value, strict=False)
    if _is_dataclass(origin):
        return _from_object(_members(value, kind), origin)
    if is_typeddict(origin):
        return _checked(value, kind, isinstance(value, dict)) | _members(value, kind)
    if hasattr(origin, "_fields"):  # A named tuple.
        types = tuple(_field_types(kind).get(name, Any) for name in origin._fields)
        return origin(*_from_array(_checked(value, kind, isinstance(value, list)), tuple, types))
    if origin in (list, tuple, abc.Sequence):
        return _from_array(_checked(value, kind, isinstance(value, list)), origin, arguments)
    if origin in (dict, abc.Mapping):
        names, members = arguments or (Any, Any)
        pairs = _checked(value, kind, isinstance(value, dict)).items()
        return {_from_name(name, names): from_json(member, members) for name, member in pairs}
    if hasattr(kind, "__supertype__"):  # A NewType.
        return from_json(value, kind.__supertype__)
    return _from_scalar(value, kind)


def _checked(value: Any, kind: Any, fits: bool) -> Any:
    if not fits:
        raise ValueError(f"expected {getattr(kind, '__name__', kind)}, not {type(value).__name__}")
    return value


def _from_name(name: str, kind: Any) -> Any:
    """Converts the key of a dictionary. JSON has turned a number or boolean into a string."""
    try:
        return from_json(name, kind)
    except ValueError as error:
        try:
            return from_json(int(name) if kind is int else loads(name), kind)
        except ValueError:
            raise error from None


def _from_union(value: Any, kinds: tuple[Any, ...]) -> Any:
    if type(value) in kinds:
        return value
    errors = []
    for kind in sorted(kinds, key=lambda kind: _distance(value, kind)):
        try:
            return from_json(value, kind)
        except ValueError as error:
            errors.append(str(error))
    raise ValueError("; ".join(errors))


def _distance(value: Any, kind: Any) -> int:
    """Ranks the members of a union, because several can accept a value and discard part of it."""
    if isinstance(value, dict) and _is_dataclass(get_origin(kind) or kind):
        return len(value.keys() ^ _field_types(kind).keys())
    return int(kind is datetime and isinstance(value, str) and "T" not in value)


def _members(document: Any, kind: Any) -> dict[str, Any]:
    """Converts the members of a document that are fields of a type."""
    _checked(document, kind, isinstance(document, dict))
    members = {}
    for name, field_type in _field_types(kind).items():
        if name in document:
            try:
                members[name] = from_json(document[name], field_type)
            except ValueError as error:
                raise ValueError(f"{kind.__name__}.{name}: {error}") from None
    return members


def _from_object(members: dict[str, Any], kind: Any) -> Any:
    assigned = {field.name for field in dataclasses.fields(kind) if not field.init}
    try:
        result = kind(**{name: each for name, each in members.items() if name not in assigned})
    except TypeError as error:
        raise ValueError(str(error)) from None
    for name in assigned & members.keys():
        object.__setattr__(result, name, members[name])  # The dataclass can be frozen.
    return result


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
