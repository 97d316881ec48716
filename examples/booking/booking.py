"""Room bookings. A transaction claims each night of a stay, so a room is never booked twice."""

from dataclasses import dataclass
from datetime import date, timedelta
from uuid import UUID, uuid4

from gamutdb import Change, Client, ConditionError, Transaction, decode_key

NIGHTS_MAX = 90


@dataclass(frozen=True)
class Booking:
    id: UUID
    room: int
    arrival: date
    departure: date
    guests: dict[str, str]
    """The name of each guest, by e-mail address."""

    def nights(self) -> list[date]:
        return [self.arrival + timedelta(i) for i in range((self.departure - self.arrival).days)]


class Occupied(Exception):
    def __init__(self, night: date) -> None:
        super().__init__(f"the room is occupied on {night}")
        self.night = night


class Hotel:
    def __init__(self, db: Client) -> None:
        self._db = db
        self._nights = db.create_table("nights", exist_ok=True)  # (room, night): booking ID
        db.create_table("bookings", exist_ok=True)  # (room, (departure, ID)): Booking
        self._bookings = db.table("bookings", model=Booking)

    def book(self, room: int, arrival: date, departure: date, guests: dict[str, str]) -> Booking:
        """Books a room, or raises `Occupied` for a night that is not available."""
        if not 0 < (departure - arrival).days <= NIGHTS_MAX:
            raise ValueError(f"a stay must have 1 to {NIGHTS_MAX} nights")
        booking = Booking(uuid4(), room, arrival, departure, guests)

        def claim(tx: Transaction) -> None:
            for night in booking.nights():
                tx.put(self._nights, (room, night), booking.id, if_absent=True)
            tx.put(self._bookings, _key(booking), booking)

        try:
            self._db.transaction(claim)
        except ConditionError as error:
            raise Occupied(error.key[1]) from None
        return booking

    def cancel(self, booking: Booking) -> None:
        """Frees the nights of a booking, unless it is already cancelled."""

        def release(tx: Transaction) -> None:
            if stored := tx.get(self._bookings, _key(booking)):
                tx.delete(self._bookings, stored.key)
                for night in stored.value.nights():
                    tx.delete(self._nights, (booking.room, night))

        self._db.transaction(release)

    def remove_guest(self, booking: Booking, email: str) -> Booking:
        """Removes a guest. The path is a list, because an address contains dots."""
        change = Change().remove(["guests", email])
        item = self._bookings.change(_key(booking), change, returning="new").item
        assert item is not None
        return item.value

    def upcoming(self, room: int, today: date, limit: int = 20) -> list[Booking]:
        """Returns the next bookings that end today or later."""
        items = self._bookings.scan(within=room, sort_start=(today,), limit=limit)
        return [item.value for item in items]

    def occupied(self, room: int, start: date, end: date) -> list[date]:
        """Returns the booked nights from `start` to before `end`."""
        items = self._nights.scan(within=room, sort_start=start, sort_end=end)
        return [decode_key(item.key_bytes[1], date) for item in items]

    def purge(self, room: int, before: date) -> int:
        """Deletes the history of a room, and returns the number of deleted bookings."""
        self._nights.delete_range(within=room, sort_end=before)
        return self._bookings.delete_range(within=room, sort_end=(before,))


def _key(booking: Booking) -> tuple[int, tuple[date, UUID]]:
    return booking.room, (booking.departure, booking.id)
