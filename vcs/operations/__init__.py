"""What commands do to a repository. Each change happens in a transaction."""
