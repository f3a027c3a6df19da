"""What the page shows of a repository: functions from `Documents` to JSON, and their routes.

routes.py calls files.py, restore.py, history.py and conflicts.py, and the last two merging.py.
cards.py describes a conflict, answered.py finds who resolved it, and once.py spots a repetition.
tables.py parses CSV and TSV files, and table_views.py shows them and their changes.
render.py turns Markdown and code into safe HTML. It also runs as a process, because a thread that
is stuck in a regular expression can't be stopped. typed.py checks a resolution that you type.
rows.py describes the cells of a row in conflict, and writes a row that you have edited.
Tests: tests/vcs/ext/server/.
"""
