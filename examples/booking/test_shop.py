import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from threading import Event
from uuid import UUID

import gamutdb
import pytest
from shop import Line, NotOpen, Shop, SoldOut, UnknownArticle

ANN, BOB = UUID(int=1), UUID(int=2)
TV, CABLE = Line(sku="tv", count=1), Line(sku="cable", count=1)


@pytest.fixture
def shop(gamut_address: str) -> Iterator[Shop]:
    with gamutdb.connect(gamut_address, fractions="decimal", integers="decimal") as db:
        shop = Shop(db)
        shop.offer("tv", Decimal(300), 3)
        shop.offer("cable", Decimal("4.95"), 100)
        yield shop


def test_an_order_takes_all_of_its_lines_or_none(shop: Shop) -> None:
    assert shop.checkout(ANN, [TV, CABLE, TV]).total == Decimal("604.95")
    with pytest.raises(SoldOut, match="tv"):
        shop.checkout(BOB, [CABLE, TV, TV])
    with pytest.raises(UnknownArticle, match="radio"):
        shop.checkout(BOB, [TV, Line(sku="radio", count=1)])
    assert shop.inventory(["tv", "cable", "radio"]) == {"tv": 1, "cable": 99, "radio": 0}


def test_an_order_is_paid_once(shop: Shop) -> None:
    order = shop.checkout(ANN, [TV])
    assert shop.pay(order).status == "paid"
    with pytest.raises(NotOpen):
        shop.pay(order)
    assert (shop.count_orders(ANN, "paid"), shop.count_orders(ANN, "open")) == (1, 0)


def test_orders_are_listed_by_customer_and_by_status(shop: Shop) -> None:
    orders = [shop.checkout(customer, [CABLE]) for customer in (ANN, BOB, ANN, ANN, BOB)]
    assert shop.newest_orders(ANN, limit=2) == [orders[3], orders[2]]
    shop.pay(orders.pop(1))
    listed, token = shop.open_orders(limit=3)
    while token:
        page, token = shop.open_orders(limit=3, token=token)
        listed += page
    assert listed == orders


def test_the_revenue_follows_the_paid_orders(shop: Shop) -> None:
    shop.checkout(BOB, [CABLE])
    day = shop.pay(shop.checkout(ANN, [TV])).created.date()
    stop, deadline = Event(), time.monotonic() + 60
    with ThreadPoolExecutor() as pool:
        consumer = pool.submit(shop.count_revenue, stop)
        while not (shop.revenue(day) or consumer.done() or time.monotonic() > deadline):
            time.sleep(0.05)
        stop.set()
        consumer.result()
    assert repr(shop.revenue(day)) == "Decimal('300')"
