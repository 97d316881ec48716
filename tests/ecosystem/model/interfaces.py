"""The interfaces that have each group of features."""

CATALOG = ()

TRANSACTIONS = ("java",)

CONSUMERS = ("java",)

TYPES = ("java",)

NUMBERS = ()

BATCHES = ()

READS = ()

WRITES = ()

CAUSES = ()

MULTI = ()
