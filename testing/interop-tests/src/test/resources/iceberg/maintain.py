"""Maintains the tables of the namespace lake with PyIceberg.

Usage: maintain.py S3_ENDPOINT ACCESS_KEY SECRET POSTGRES_PORT [compact]

It expires all earlier snapshots. With compact, it first writes all rows again, which is safe only
while no other program writes.
"""
import datetime
import sys

from pyiceberg.catalog import load_catalog
from pyiceberg.exceptions import CommitFailedException

endpoint, key, secret, port, *options = sys.argv[1:]
ATTEMPTS = 20

s3 = {"s3.endpoint": endpoint, "s3.region": "us-east-1", "s3.access-key-id": key, "s3.secret-access-key": secret}
catalog = load_catalog("iceberg", uri=f"postgresql+psycopg2://postgres@127.0.0.1:{port}/lake", **s3)


def expire(name):
    for attempts_left in reversed(range(ATTEMPTS)):
        try:
            now = datetime.datetime.now(datetime.timezone.utc)
            return catalog.load_table(name).maintenance.expire_snapshots().older_than(now).commit()
        except (CommitFailedException, ValueError):  # The connector has committed, or has expired a snapshot.
            if not attempts_left:
                raise


for name in catalog.list_tables("lake"):
    if "compact" in options:
        table = catalog.load_table(name)
        table.overwrite(table.scan().to_arrow())
    expire(name)
