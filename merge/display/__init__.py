"""Show diffs and conflicts to people. They are never stored, so `ENGINE` doesn't pin them."""
