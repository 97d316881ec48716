from concurrent.futures import ThreadPoolExecutor
from datetime import date

import pytest
from booking import Hotel, Occupied
from gamutdb import Client

ANN = {"ann@example.com": "Ann"}


def march(day: int) -> date:
    return date(2027, 3, day)


@pytest.fixture
def hotel(gamut_db: Client) -> Hotel:
    return Hotel(gamut_db)


def test_an_overlapping_booking_reports_the_occupied_night(hotel: Hotel) -> None:
    first = hotel.book(7, march(3), march(5), ANN)
    with pytest.raises(Occupied) as failure:
        hotel.book(7, march(1), march(4), ANN)
    assert failure.value.night == march(3)
    hotel.cancel(first)
    second = hotel.book(7, march(1), march(4), ANN)
    hotel.cancel(first)
    assert hotel.upcoming(7, march(1)) == [second]


def test_a_stay_can_start_on_the_day_that_another_ends(hotel: Hotel) -> None:
    second, first, third = (hotel.book(7, march(day), march(day + 2), ANN) for day in (3, 1, 5))
    assert hotel.upcoming(7, march(1)) == [first, second, third]


def test_only_one_of_several_concurrent_bookings_succeeds(hotel: Hotel) -> None:
    with ThreadPoolExecutor() as pool:
        attempts = [pool.submit(hotel.book, 7, march(day), march(6), ANN) for day in range(1, 5)]
    errors = [type(each.exception()) for each in attempts if each.exception()]
    assert errors == [Occupied] * 3


def test_past_bookings_are_not_listed_and_can_be_purged(hotel: Hotel) -> None:
    _, current, future = (hotel.book(7, march(day), march(day + 2), ANN) for day in (1, 8, 20))
    assert hotel.upcoming(7, march(10)) == [current, future]
    assert hotel.purge(7, march(8)) == 1
    assert hotel.upcoming(7, march(1)) == [current, future]


def test_a_guest_is_removed_by_address(hotel: Hotel) -> None:
    booking = hotel.book(7, march(1), march(2), ANN | {"bob@example.com": "Bob"})
    assert hotel.remove_guest(booking, "bob@example.com").guests == ANN
