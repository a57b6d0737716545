"""Prints columns of a table in a directory as pyiceberg reads them, one row a line, with | between the values.

Arguments: the table's location, and the names of the columns.
"""

import sys

from pyiceberg.table import StaticTable

location, *columns = sys.argv[1:]
for row in StaticTable.from_metadata(location).scan().to_arrow().to_pylist():
    print("|".join("null" if row[name] is None else str(row[name]) for name in columns))
