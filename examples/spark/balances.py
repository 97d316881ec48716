"""Sums the balances of two tables from one snapshot.

Usage: spark-submit --jars gamut-spark-all.jar balances.py ADDRESSES [CREDENTIALS]
"""

import sys
import uuid
from decimal import Decimal

from pyspark.sql import DataFrame, SparkSession
from pyspark.sql import functions as F


def load_accounts(spark: SparkSession, addresses: str, credentials: str = "") -> DataFrame:
    reader = spark.read.format("gamut").options(
        addresses=addresses,
        credentials=credentials,
        snapshot=str(uuid.uuid4()),
        snapshotTables="checking,savings",
    )
    return reader.load("checking").unionByName(reader.load("savings"))


def total(accounts: DataFrame) -> Decimal:
    return accounts.agg(F.sum("balance")).collect()[0][0]


if __name__ == "__main__":
    print(total(load_accounts(SparkSession.builder.getOrCreate(), *sys.argv[1:])))
