"""The HTTP server, for syncs and for pages that edit documents."""
