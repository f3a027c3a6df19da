"""Erase the content of old files: find it, ask the other replicas, and destroy it here.

Start with erase.py, which describes what it will destroy in an `Erasure`.

    find_blobs.py     finds the blobs to erase, and those that are still in use
    requests.py       commits and reads each `ErasureRequest`, on the branch `pyvcs/erased`
    out_of_reach.py   says where a secret may survive

Why not rewrite the history without the file? All later commits would get new ids, and the next sync
would bring the old ones back. So commits and trees stay, and the blob becomes a stub, which has
only its oid and length.

A request destroys nothing until the owner of a replica accepts it. Otherwise, anyone who can send
commits could destroy the content of your backups.
"""
