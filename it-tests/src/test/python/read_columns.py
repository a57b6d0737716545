"""Prints columns of a table in a directory as pyiceberg reads them, one row a line, with | between the values.

Arguments: the table's location, and the names of the columns. The values have the notation of a database.
"""

import datetime
import sys

from pyiceberg.table import StaticTable


def text(value: object) -> str:
    match value:
        case None:
            return "null"
        case bool():
            return "t" if value else "f"
        case bytes():
            return value.hex()
        case list():
            return ",".join(map(text, value))
        case datetime.datetime():
            return str(value).replace("+00:00", "+00")
        case _:
            return str(value)


location, *columns = sys.argv[1:]
for row in StaticTable.from_metadata(location).scan().to_arrow().to_pylist():
    print("|".join(text(row.get(name, "(no such column)")) for name in columns))
