"""The interfaces that have each group of features."""

CATALOG = ("go", "typescript")

TRANSACTIONS = ("java", "go", "typescript")

CONSUMERS = ("java", "go", "typescript")

TYPES = ("java", "go", "typescript")

NUMBERS = ("go", "typescript")

BATCHES = ("go", "typescript")

READS = ("go", "typescript")

WRITES = ("go", "typescript")

CAUSES = ("go", "typescript")

MULTI = ("go", "typescript")
