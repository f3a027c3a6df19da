"""What the page shows of a repository: functions from `Documents` to JSON, and their routes."""
