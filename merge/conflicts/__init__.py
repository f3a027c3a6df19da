"""Conflict files: their names, their formats, and what an answer does to the file beside them."""
