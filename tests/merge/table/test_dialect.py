"""A table's rows end at line feeds outside quotes, whatever other bytes they have."""

from pyvcs.merge.table.dialect import Dialect

DIALECT = Dialect(b"id,name\n")


def test_only_a_line_feed_ends_a_row() -> None:
    rows = [b"1,a%cb\n" % byte for byte in range(256) if byte != ord("\n")]
    assert DIALECT.rows(b"".join(rows)) == rows


def test_only_quotes_keep_a_line_feed_in_a_cell() -> None:
    joining = [byte for byte in range(256) if len(DIALECT.rows(b"1,%ca\nb%c\n" % (byte, byte))) < 2]
    assert joining == [ord('"')]
