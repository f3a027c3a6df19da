"""The seeded merges whose results are pinned. Start with pins.py."""
