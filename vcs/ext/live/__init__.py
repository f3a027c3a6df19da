"""Live documents: JSON files that several programs, pages and people edit at the same time."""
