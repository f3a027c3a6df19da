"""A repository that lives in object storage, with a local cache. Start with bucket_repository.py.

recompute_merge.py rebuilds an automatic merge that a client names, but the cache lacks.
request_claims.py lets only one of several overlapping attempts of a request count.
shared_pulls.py lets the reads at a server share a pull. For a bucket that is only a remote, see
sync/storage/.
Tests: tests/vcs/bucket/.
"""
