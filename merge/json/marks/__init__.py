"""Open conflicts as part of a document: a version is the value that it shows, and its marks."""
