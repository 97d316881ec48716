"""The Python client for the Gamut database. Start with `connect` or `connect_async`."""

from ._async import (
    AsyncClient,
    AsyncConsumer,
    AsyncLock,
    AsyncTable,
    AsyncTransaction,
    connect_async,
)
from ._catalog import Duplicate, Index, TableInfo
from ._config import ConnectOptions
from ._errors import (
    ChangesGoneError,
    ConditionError,
    DuplicateValueError,
    FencedError,
    GamutError,
    IncompleteRangeDeleteError,
    LockHeldError,
    LockLostError,
    RejectedError,
    SiblingsError,
    UnavailableError,
    UnknownOutcomeError,
)
from ._keys import Key, decode_key
from ._sync import Client, Consumer, Lock, Table, Transaction, connect
from ._values import Change, Changed, ChangeEvent, ChangePage, Item, Page, Sibling

__all__ = [
    "AsyncClient",
    "AsyncConsumer",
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
    "Consumer",
    "Duplicate",
    "DuplicateValueError",
    "FencedError",
    "GamutError",
    "IncompleteRangeDeleteError",
    "Index",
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
    "TableInfo",
    "Transaction",
    "UnavailableError",
    "UnknownOutcomeError",
    "connect",
    "connect_async",
    "decode_key",
]
