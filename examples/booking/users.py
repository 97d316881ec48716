"""User accounts. A unique index ensures that no two have the same e-mail address."""

from dataclasses import dataclass
from uuid import UUID, uuid4

from gamutdb import Change, Client, DuplicateValueError


@dataclass(frozen=True)
class User:
    id: UUID
    email: str
    name: str


class AddressTaken(Exception):
    pass


class Users:
    def __init__(self, db: Client) -> None:
        db.create_table("users", exist_ok=True)  # ID: User
        self._users = db.table("users", model=User)
        self._users.create_index("by-email", "email", unique=True, exist_ok=True)

    def register(self, email: str, name: str) -> User:
        """Creates an account, or raises `AddressTaken`."""
        user = User(uuid4(), email.lower(), name)
        try:
            self._users.put(user.id, user)
        except DuplicateValueError:
            raise AddressTaken(email) from None
        return user

    def change_email(self, user: User, email: str) -> None:
        """Replaces the address of an account and frees the old one, or raises `AddressTaken`."""
        try:
            self._users.change(user.id, Change().set("email", email.lower()))
        except DuplicateValueError:
            raise AddressTaken(email) from None

    def find(self, email: str) -> User | None:
        item = next(self._users.query("by-email", equal=email.lower()), None)
        return item.value if item else None
