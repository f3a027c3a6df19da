"""Generators of files, trees and histories."""
