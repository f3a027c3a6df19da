"""The terminal side of `serve --http`, `ui` and `watch`: log, signals, hooks and questions."""
