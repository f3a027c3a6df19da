"""Replicas, servers, networks and storage services for the tests of sync."""
