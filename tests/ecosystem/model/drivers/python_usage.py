"""Records which public members and parameters of a Python package a driver uses."""

import functools
import inspect
import sys
import typing

PROTOCOL_METHODS = ("__enter__", "__exit__", "__aenter__", "__aexit__")


def parameters(function):
    """Returns the parameter names, with the keys of an unpacked TypedDict."""
    names = set()
    for name, parameter in inspect.signature(function).parameters.items():
        if typing.get_origin(parameter.annotation) is typing.Unpack:
            names |= typing.get_args(parameter.annotation)[0].__annotations__.keys()
        else:
            names.add(name)
    return names - {"self"}


class Usage:
    """Instruments the given exports of a package. Calls from within the package do not count."""

    def __init__(self, package, exports):
        self.unused = set()
        for export in exports:
            exported = getattr(package, export)
            if inspect.isfunction(exported):
                setattr(package, export, self._recording(export, exported))
            elif inspect.isclass(exported):
                for owner in exported.__mro__:
                    if owner.__module__.startswith(package.__name__):
                        self._instrument(owner)

    def _instrument(self, owner):
        for name, member in list(vars(owner).items()):
            label = f"{owner.__name__}.{name}"
            if label in self.unused or (name.startswith("_") and name not in PROTOCOL_METHODS):
                continue
            if inspect.isfunction(member):
                setattr(owner, name, self._recording(label, member))
            elif isinstance(member, classmethod | staticmethod):
                setattr(owner, name, type(member)(self._recording(label, member.__func__)))
            elif inspect.isdatadescriptor(member):
                setattr(owner, name, self._property(label, member))

    def _property(self, label, member):
        return property(self._recording(label, lambda self: member.__get__(self)), member.__set__)

    def _recording(self, label, function):
        signature = inspect.signature(function)
        labels = {label, *(f"{label}({name})" for name in parameters(function))}
        self.unused |= labels

        @functools.wraps(function)
        def record(*arguments, **options):
            if labels & self.unused and sys._getframe(1).f_globals["__name__"] == "__main__":
                passed = [*signature.bind(*arguments, **options).arguments, *options]
                self.unused -= {label, *(f"{label}({name})" for name in passed)}
            return function(*arguments, **options)

        return record
