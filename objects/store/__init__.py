"""The object store: read and write objects by oid. Start with object_store.py.

    read      ObjectStore    checks hashes; its base class PackList finds an object's pack
    write     StoreWriter    collects objects in one pack, which `publish` makes visible
    try out   OverlayStore   holds new objects in memory; `keep` writes those that are needed

Most callers take an ObjectReader or an ObjectWriter, so they also work on an overlay.

    tree_files.py          reads, compares and changes the files of trees, by path
    untrusted_objects.py   validates received objects; verify_objects.py checks stored ones
    repack.py              merges packs, in the order that path_order.py plans

Why not one file for each object? Each would need its own flush, and a crash could leave a commit
without its trees. A pack appears completely or not at all. The price is many small packs, which
repack.py has to merge.
Tests: tests/objects/store/, tests/faults/.
"""
