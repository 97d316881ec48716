"""The interfaces that have each group of features."""

CATALOG = ("go",)

TRANSACTIONS = ("java", "go")

CONSUMERS = ("java", "go")

TYPES = ("java", "go")

NUMBERS = ("go",)

BATCHES = ("go",)

READS = ("go",)

WRITES = ("go",)

CAUSES = ("go",)

MULTI = ("go",)
