"""The Python client for the Gamut database. Start with `connect` or `connect_async`."""

from ._async import AsyncClient, AsyncLock, AsyncTable, AsyncTransaction, connect_async
from ._config import ConnectOptions
from ._errors import (
    ChangesGoneError,
    ConditionError,
    FencedError,
    GamutError,
    LockHeldError,
    LockLostError,
    RejectedError,
    SiblingsError,
    UnavailableError,
    UnknownOutcomeError,
)
from ._sync import Client, Lock, Table, Transaction, connect
from ._values import Change, Changed, ChangeEvent, ChangePage, Item, Key, Page, Sibling

__all__ = [
    "AsyncClient",
    "AsyncLock",
    "AsyncTable",
    "AsyncTransaction",
    "Change",
    "ChangeEvent",
    "ChangePage",
    "Changed",
    "ChangesGoneError",
    "Client",
    "ConditionError",
    "ConnectOptions",
    "FencedError",
    "GamutError",
    "Item",
    "Key",
    "Lock",
    "LockHeldError",
    "LockLostError",
    "Page",
    "RejectedError",
    "Sibling",
    "SiblingsError",
    "Table",
    "Transaction",
    "UnavailableError",
    "UnknownOutcomeError",
    "connect",
    "connect_async",
]
