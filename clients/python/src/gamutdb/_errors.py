"""Exceptions, and their mapping from the error codes of the HTTP API."""

from collections.abc import Mapping
from traceback import walk_tb
from typing import Any

from ._keys import Key, parse_key


class GamutError(Exception):
    """The base class of all errors. `code` is one of the error codes in the manual."""

    def __init__(self, message: str, code: str = "", details: Mapping[str, Any] | None = None):
        super().__init__(message)
        self.code = code
        self.details: Mapping[str, Any] = details or {}


class RejectedError(GamutError):
    """The request had no effect and never will."""


class UnknownOutcomeError(GamutError):
    """The write may have been applied, or may still be applied, at most once."""


class IncompleteRangeDeleteError(UnknownOutcomeError):
    """A range delete has stopped after it may have deleted some items."""

    @property
    def deleted(self) -> int:
        """A lower bound on the number of items that the call has deleted."""
        return int(self.details["deleted"])

    @property
    def token(self) -> str | None:
        """The token with which `delete_range` resumes, or None to start from the beginning."""
        return self.details.get("token")


class UnavailableError(RejectedError):
    """The request could not be executed before its timeout. A later retry may succeed."""


class ConditionError(RejectedError):
    """A condition or bound of the write is not satisfied."""

    table: str | None = None
    """The name of the table of the item that failed."""
    key: Any = None
    """The key of that item, as the application specified it."""

    @property
    def reason(self) -> str:
        """Why the write failed: `exists`, `missing`, `version`, `value`, `fields`, `bound`, `type`,
        `size` or `conflict`. It is `other` for any other cause, or if the node reports none."""
        return str(self.details.get("cause", "other"))

    @property
    def current_version(self) -> str | None:
        """The version of the item, or None if it does not exist."""
        return self.details.get("currentVersion")


class DuplicateValueError(RejectedError):
    """A write would violate a unique index, or existing documents prevent an index's build."""

    table: str | None = None
    """The name of the table."""
    key: Any = None
    """The key that was to be written, as the application specified it; None for a build."""

    @property
    def index(self) -> str:
        """The name of the index."""
        return str(self.details["index"])

    @property
    def existing_key(self) -> Key | None:
        """The key of the document that has the value, as a scan returns it; None for a build."""
        names = {"key": "existingKey", "sort": "existingSort"}
        names |= {f"{name}Base64": f"{member}Base64" for name, member in names.items()}
        json = {name: self.details[it] for name, it in names.items() if it in self.details}
        return parse_key(json) if json else None


class FencedError(RejectedError):
    """The lock of the write has a newer holder."""


class LockHeldError(RejectedError):
    """The lock did not become free in time."""


class ChangesGoneError(RejectedError):
    """The requested changes are no longer retained."""

    @property
    def position(self) -> str:
        """The oldest position from which the feed can be read."""
        return str(self.details.get("position", "start"))


class LockLostError(GamutError):
    """The lease of a lock ended while the application was using the lock."""


class SiblingsError(GamutError):
    """An item has several concurrent values, and choosing one would lose the others."""


_CLASSES: dict[str, type[GamutError]] = {
    "unknown_outcome": UnknownOutcomeError,
    "internal": UnknownOutcomeError,
    "unavailable": UnavailableError,
    "overloaded": UnavailableError,
    "body_timeout": UnavailableError,
    "condition_not_met": ConditionError,
    "duplicate_value": DuplicateValueError,
    "fenced": FencedError,
    "lock_held": LockHeldError,
    "changes_gone": ChangesGoneError,
}

# Replicated state decides these, after checking whether an earlier attempt was applied.
_CONCLUSIVE = frozenset({"condition_not_met", "duplicate_value", "fenced", "transaction_conflict"})


def from_json(error: Mapping[str, Any]) -> GamutError:
    """Converts an error object of the HTTP API."""
    code = str(error["code"])
    default = UnknownOutcomeError if error.get("outcome") == "unknown" else RejectedError
    message = "; ".join(str(error[part]) for part in ("reason", "advice") if error.get(part))
    return _CLASSES.get(code, default)(message, code, error)


def locate(error: GamutError, table: str, key: Any) -> GamutError:
    """Records which item a failed condition or constraint belongs to, and returns the error."""
    if isinstance(error, ConditionError | DuplicateValueError):
        error.table, error.key = table, key
    return error


def is_retryable(error: GamutError) -> bool:
    return isinstance(error, UnknownOutcomeError | UnavailableError)


def is_interruption(error: BaseException) -> bool:
    """Returns whether a signal handler raised the error, which must then reach the application.

    The type does not show this: handlers often raise `TimeoutError`, as sockets do. A handler is
    recognized by its argument, the frame that it has interrupted.
    """
    return any(
        argument is frame.f_back
        for frame, _ in list(walk_tb(error.__traceback__))[1:]
        if frame.f_back is not None
        for value in list(frame.f_locals.values())
        for argument in (value if type(value) is tuple else (value,))
    )


def is_client_id_expired(error: GamutError) -> bool:
    """No error code identifies this case."""
    return "its client id has expired" in str(error)


def after_lost_attempt(error: GamutError) -> GamutError:
    """Returns the outcome of a write of which an earlier attempt may have been applied."""
    if error.code in _CONCLUSIVE:
        return error
    # A node's advice, such as to retry or to use a new number, would repeat the write.
    reason = error.details.get("reason", error)
    if error.code == "operation_id_reused":
        reason = "a table has changed since the first attempt"
    message = f"the write may have been applied; the last attempt failed with: {reason}"
    return UnknownOutcomeError(message, "unknown_outcome")
