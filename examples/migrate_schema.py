"""Rename the field `level` to `severity`, while offline devices still edit the old field.

Call `migrate` once on the server, and on each device between its pull and its push. Let the
server's check refuse the old schema, so that an old app keeps its commits until you upgrade it.

Look for the old field to find the records that need migrating. A version number in the record would
still show the new schema after a late edit has brought the old field back.

When two devices have changed the same value, the conflict stays open, and the record keeps both
fields. Let a person resolve it, and migrate again.

A field that changes its meaning, such as its unit, also needs a new name. Otherwise, you can't tell
which values are old.
"""

import pyvcs


def migrate(repository: pyvcs.Repository, author: pyvcs.Identity) -> None:
    """Migrate every record that has the old field. It is safe to repeat this."""
    for conflict in repository.conflicts():
        edits = [side for side in conflict.sides if side.value not in (pyvcs.ABSENT, conflict.base)]
        if conflict.path and conflict.pointer in ("/level", "/severity") and len(edits) == 1:
            # A late edit of `level` is offered under the new name, unless that was edited, too.
            severity = repository.read_json(conflict.path).get("severity")
            if severity in (conflict.base, edits[0].value):  # It overwrites no other edit.
                repository.resolve(conflict, side=edits[0], author=author)
    seen = repository.lookup()
    disputed = {it.path for it in repository.conflicts(at=seen) if it.pointer == "/level"}
    paths = [path for path in repository.files(at=seen) if path.endswith(".json")]
    records = {path: repository.read_json(path, at=seen) for path in paths if path not in disputed}
    old = {path: record for path, record in records.items() if "level" in record}
    for record in old.values():
        record["severity"] = record.pop("level")
    repository.save(old, "rename level to severity", onto=seen, author=author)
