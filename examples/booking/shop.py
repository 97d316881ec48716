"""A shop that never oversells, and counts its revenue from the change feed."""

from collections.abc import Sequence
from datetime import UTC, date, datetime
from decimal import Decimal
from threading import Event
from typing import Literal
from uuid import UUID, uuid4

from gamutdb import Change, ChangeEvent, Client, ConditionError, Transaction
from pydantic import BaseModel, PositiveInt

Status = Literal["open", "paid"]


class Article(BaseModel):
    price: Decimal
    count: int


class Line(BaseModel):
    sku: str
    count: PositiveInt


class Order(BaseModel):
    id: UUID
    customer: UUID
    created: datetime
    status: Status
    lines: list[Line]
    total: Decimal

    @property
    def key(self) -> tuple[UUID, tuple[datetime, UUID]]:
        return self.customer, (self.created, self.id)


class UnknownArticle(Exception):
    pass


class SoldOut(Exception):
    pass


class NotOpen(Exception):
    pass


class Shop:
    """Pass a client with `fractions="decimal", integers="decimal"`, so that sums are decimals."""

    def __init__(self, db: Client) -> None:
        self._db = db
        db.create_table("stock", exist_ok=True)
        db.create_table("orders", exist_ok=True, changes="7d")
        self._stock = db.table("stock", model=Article)
        self._orders = db.table("orders", model=Order)
        self._orders.create_index("by-status", ["status", "created"], exist_ok=True)
        self._revenue = db.create_table("revenue", exist_ok=True)  # day: {"total": …}
        self._counted = db.create_table("counted", exist_ok=True, ttl="8d")  # order ID: true

    def offer(self, sku: str, price: Decimal, count: int) -> None:
        """Sets the price of an article, and adds to its stock."""
        self._stock.change(sku, Change(initial={}).set("price", price).add("count", count))

    def inventory(self, skus: Sequence[str]) -> dict[str, int]:
        """Returns the stock of several articles at one moment."""
        items = self._db.read_all([(self._stock, sku) for sku in skus])
        return {sku: it.value.count if it else 0 for sku, it in zip(skus, items, strict=True)}

    def checkout(self, customer: UUID, lines: list[Line]) -> Order:
        """Takes all lines from the stock, or none. An article can be on several lines."""

        def place(tx: Transaction) -> Order:
            total = Decimal(0)
            articles = tx.get_many(self._stock, [line.sku for line in lines])
            for line, article in zip(lines, articles, strict=True):
                if article is None:
                    raise UnknownArticle(line.sku)
                total += line.count * article.value.price
                tx.change(self._stock, line.sku, Change().add("count", -line.count, at_least=0))
            now = datetime.now(UTC)
            order = Order(
                id=uuid4(), customer=customer, created=now, status="open", lines=lines, total=total
            )
            tx.put(self._orders, order.key, order)
            return order

        try:
            return self._db.transaction(place)
        except ConditionError as error:
            if (error.table, error.reason) == ("stock", "bound"):
                raise SoldOut(error.key) from None
            raise

    def pay(self, order: Order) -> Order:
        """Marks an open order as paid."""
        paid = Change().set("status", "paid")
        try:
            item = self._orders.change(
                order.key, paid, if_fields={"status": "open"}, returning="new"
            ).item
        except ConditionError:
            raise NotOpen(order.id) from None
        assert item is not None
        return item.value

    def newest_orders(self, customer: UUID, limit: int = 20) -> list[Order]:
        items = self._orders.scan(within=customer, descending=True, limit=limit)
        return [item.value for item in items]

    def count_orders(self, customer: UUID, status: Status) -> int:
        return self._orders.count(within=customer, where={"status": status})

    def open_orders(self, limit: int, token: str | None = None) -> tuple[list[Order], str | None]:
        """Returns a page of all customers' open orders, oldest first, and the next page's token."""
        page = self._orders.query_page("by-status", equal="open", limit=limit, token=token)
        return [item.value for item in page.items], page.token

    def revenue(self, day: date) -> Decimal:
        """Returns the total of the paid orders of a day, as far as `count_revenue` has come."""
        item = self._revenue.get(day)
        return item.value["total"] if item else Decimal(0)

    def count_revenue(self, stop: Event) -> None:
        """Runs until `stop` is set. Any number of processes can share this work."""
        self._db.consumer("revenue").run(self._orders, self._count, stop=stop)

    def _count(self, change: ChangeEvent[Order]) -> None:
        if change.after is None or change.after.value.status != "paid":
            return
        order = change.after.value

        def count_once(tx: Transaction) -> None:
            # A change is delivered again after a crash.
            if tx.get(self._counted, order.id) is None:
                tx.put(self._counted, order.id, True)
                add = Change(initial={}).add("total", order.total)
                tx.change(self._revenue, order.created.date(), add)

        self._db.transaction(count_once)
