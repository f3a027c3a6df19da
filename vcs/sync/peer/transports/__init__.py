"""Carry bytes between two replicas. Start with `Transport` in base.py.

open_url.py chooses `HttpTransport` (http.py) or `PipeTransport` (pipe.py, also for ssh). A replica
on this disk is reached by `LocalTransport` (local.py). A transport offers round trips
instead of a stream in both directions, so that each request fits into one POST. parts.py
splits a long one, so that it fits the size limits of proxies and can be resumed. extra_headers.py
chooses the headers that such a proxy may ask for.
Tests: tests/vcs/sync/peer/transports/.
"""
