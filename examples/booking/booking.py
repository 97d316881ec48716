"""Room bookings. A transaction scans for an overlapping stay, so a room is never booked twice."""

from dataclasses import dataclass
from datetime import date, timedelta
from uuid import UUID, uuid4

from gamutdb import Change, Client, Transaction


@dataclass(frozen=True)
class Booking:
    id: UUID
    room: int
    arrival: date
    departure: date
    guests: dict[str, str]
    """The name of each guest, by e-mail address."""


class Occupied(Exception):
    def __init__(self, night: date) -> None:
        super().__init__(f"the room is occupied on {night}")
        self.night = night


class Hotel:
    def __init__(self, db: Client) -> None:
        self._db = db
        db.create_table("bookings", exist_ok=True)  # (room, (departure, ID)): Booking
        self._bookings = db.table("bookings", model=Booking)

    def book(self, room: int, arrival: date, departure: date, guests: dict[str, str]) -> Booking:
        """Books a room, or raises `Occupied` for a night that is not available."""
        if departure <= arrival:
            raise ValueError("a stay must have at least one night")
        booking = Booking(uuid4(), room, arrival, departure, guests)
        first_morning = arrival + timedelta(days=1)

        def reserve(tx: Transaction) -> None:
            # If any stay overlaps, the first one that ends after the arrival does.
            later = tx.scan(self._bookings, within=room, sort_start=(first_morning,), limit=1)
            if later and later[0].value.arrival < departure:
                raise Occupied(max(arrival, later[0].value.arrival))
            tx.put(self._bookings, _key(booking), booking)

        self._db.transaction(reserve)
        return booking

    def cancel(self, booking: Booking) -> None:
        """Frees the nights of a booking, unless it is already cancelled."""
        self._bookings.delete(_key(booking))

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

    def purge(self, room: int, before: date) -> int:
        """Deletes the history of a room, and returns the number of deleted bookings."""
        return self._bookings.delete_range(within=room, sort_end=(before,))


def _key(booking: Booking) -> tuple[int, tuple[date, UUID]]:
    return booking.room, (booking.departure, booking.id)
