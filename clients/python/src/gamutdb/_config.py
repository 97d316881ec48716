"""Connection settings."""

import os
import ssl
from dataclasses import dataclass
from pathlib import Path
from typing import Literal, TypedDict
from urllib.parse import urlsplit

from . import _json
from ._errors import is_interruption


class ConnectOptions(TypedDict, total=False):
    credentials: str | os.PathLike[str]
    """A directory from `gamut user create --save`, with `ca.crt` and `token`. Enables TLS."""
    token: str
    """A token that replaces the one in `credentials`. Enables TLS."""
    timeout: float
    """Seconds for each call, including its retries. The default is 10, plus 20 round trips."""
    attempt_timeout: float
    """Seconds after which the client first tries another node. The default is 2."""
    decimals: bool
    """Whether all fractions in documents are decoded as `Decimal`. A number whose exponent is
    beyond the range of `Decimal` always becomes `Decimal("NaN")`, which cannot be written."""
    fractions: Literal["float", "decimal"]
    """The type of every number that is stored with a fraction or exponent. By default, it is a
    `float` unless that would lose digits. `"decimal"` is the same as `decimals=True`."""
    integers: Literal["int", "float", "decimal"]
    """The type of every other number. Set both options to the same type to get only that type."""
    strict_transactions: bool
    """Whether a read or write inside a transaction's function that bypasses the transaction raises
    `RejectedError`. By default, it logs a warning once for each call site."""


@dataclass(frozen=True, slots=True)
class Address:
    host: str
    port: int
    authority: str


class Config:
    def __init__(self, addresses: tuple[str, ...], options: ConnectOptions):
        # Error trackers record local variables, so none may contain the token.
        self.token = self._given_token = options.pop("token", None)
        unknown = options.keys() - ConnectOptions.__optional_keys__
        if unknown:
            raise TypeError(f"unknown options: {', '.join(sorted(unknown))}")
        if not all(isinstance(each, str) for each in addresses):
            raise TypeError("pass each address as an argument, as in connect(*addresses)")
        texts = [part.strip() for each in addresses for part in each.split(",") if part.strip()]
        if not texts:
            raise ValueError("specify at least one address, such as localhost:7401")
        self.addresses = [_parse_address(text) for text in texts]
        self.timeout = options.get("timeout", 10.0)
        self.has_default_timeout = "timeout" not in options
        self.attempt_timeout = options.get("attempt_timeout", 2.0)
        if not (0 < self.timeout <= 300 and self.attempt_timeout > 0):
            raise ValueError("timeouts must be positive and at most 300 seconds")
        self.fractions = options.get("fractions", "decimal" if options.get("decimals") else None)
        self.integers = options.get("integers", "int")
        if self.fractions not in (None, *_json.FRACTIONS) or self.integers not in _json.INTEGERS:
            raise ValueError('fractions must be "float" or "decimal"; integers can also be "int"')
        if options.get("decimals") and self.fractions != "decimal":
            raise ValueError("decimals=True contradicts fractions; specify only one of them")
        self.strict_transactions = options.get("strict_transactions", False)
        self.tls: ssl.SSLContext | None = None
        self.credentials = options.get("credentials")
        if self.credentials is not None:
            self._load(Path(self.credentials))
        elif self.token is not None or any(text.startswith("https://") for text in texts):
            self.tls = ssl.create_default_context()
        if self.tls and any(text.startswith("http://") for text in texts):
            raise ValueError("an http:// address cannot be combined with TLS or a token")
        self.token = self.token and self.token.strip()

    def reload(self) -> None:
        """Reads the credentials again, which may have been rotated."""
        if self.credentials is not None:
            try:
                self._load(Path(self.credentials))
            except (OSError, ValueError) as error:  # A file is being replaced.
                if is_interruption(error):
                    raise

    def authorization(self) -> str:
        """Returns the header line for the token, if there is one."""
        if self.token and not self.token.isprintable():
            raise ValueError("the token contains a control character")
        return f"Authorization: Bearer {self.token}\r\n" if self.token else ""

    def _load(self, directory: Path) -> None:
        authorities = (directory / "ca.crt").read_text("utf-8-sig")
        if "CERTIFICATE-----" not in authorities:  # Empty data would select the system's CAs.
            raise ValueError(
                f"{directory / 'ca.crt'} contains no PEM certificate; copy the cluster's ca.crt"
            )
        tls = ssl.create_default_context(cadata=authorities)
        if self._given_token is None:
            if (directory / "tls.key").exists() and not (directory / "token").exists():
                tls.load_cert_chain(directory / "tls.crt", directory / "tls.key")
            else:
                self.token = (directory / "token").read_text("utf-8-sig").strip()
        self.tls = tls


def _parse_address(text: str) -> Address:
    url = urlsplit(text if "://" in text else "//" + text)
    is_plain = url.path in ("", "/") and not url.query and url.username is None
    if url.scheme not in ("", "http", "https") or not (url.hostname and url.port and is_plain):
        raise ValueError(f"invalid address {text!r}: expected HOST:PORT, with a node's HTTP port")
    return Address(url.hostname, url.port, url.netloc)
