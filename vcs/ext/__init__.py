"""Extensions: `git`, `live`, `server` and `watch`. They use the core, which runs without them."""
