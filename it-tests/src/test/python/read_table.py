"""Prints the rows of a table as pyiceberg reads them, one a line: partition, offset, epoch, timestamp, key and value.

Arguments: the table's location or its name in a catalog, and properties as KEY=VALUE. The property uri names the catalog.
"""

import sys

from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.table import StaticTable

name, *pairs = sys.argv[1:]
properties = dict(pair.split("=", 1) for pair in pairs)
if "uri" in properties:
    table = RestCatalog("tests", **properties).load_table(name)
else:
    table = StaticTable.from_metadata(name, properties)
for row in table.scan().to_arrow().to_pylist():
    if row["_error"]:
        value = "error:" + row["_raw"].decode()
    elif row["_tombstone"]:
        value = "tombstone"
    else:
        value = row["value"].decode() if row.get("value") else row["text"] + (row.get("more") or "")
    millis = round(row["_timestamp"].timestamp() * 1000)
    print(row["_partition_id"], row["_offset"], row["_epoch"], millis, (row["_key"] or b"-").decode(), value)
