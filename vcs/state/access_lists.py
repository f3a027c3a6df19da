"""Read and write access control lists, which each system keeps in its own way.

Linux has them in extended attributes. For macOS and Windows, we keep the system's own text form.
"""

import errno
import os
import re
import sys
from contextlib import suppress
from functools import cache
from struct import iter_unpack
from typing import Any, cast
lazy import ctypes
lazy from ctypes import CDLL, c_char_p, c_int, c_void_p, get_errno, string_at

type AccessLists = tuple[tuple[str, bytes], ...]
"""Names and values. It is empty if there is nothing to keep."""

_UNREADABLE: AccessLists = (("unreadable", b""),)
"""No system accepts this, so that writing it fails."""

_GROUP, _NAMED = 4, (2, 8)
"""On Linux, the tags of the entry for the file's group, and of those for other users and groups."""


def denies_group(lists: AccessLists) -> bool:
    """Return whether a list gives the file's group nothing, whatever the mode says."""
    return (_GROUP, 0) in _linux_entries(lists)


def denies_someone(lists: AccessLists) -> bool:
    """Return whether a list on Linux or macOS has an entry that keeps someone out of a folder."""
    rights_of_named = (rights for tag, rights in _linux_entries(lists) if tag in _NAMED)
    is_denied_on_linux = any(not rights & os.X_OK for rights in rights_of_named)
    return is_denied_on_linux or b":deny" in dict(lists).get("acl", b"")


def _linux_entries(lists: AccessLists) -> list[tuple[int, int]]:
    value = dict(lists).get("system.posix_acl_access", b"")
    return [(tag, rights) for tag, rights, _ in iter_unpack("<HHI", value[4:])]


if sys.platform == "win32":
    _DACL_SECURITY_INFORMATION = 4
    _SDDL_REVISION = 1
    _SE_FILE_OBJECT = _TOKEN_USER = 1
    _CURRENT_PROCESS_TOKEN = -4
    _NO_LISTS_ON_DISK = (1, 50)  # ERROR_INVALID_FUNCTION, ERROR_NOT_SUPPORTED
    _NOT_INHERITED = re.compile(r"^D:P|\(\w+;(?!\w*ID)")

    _OWNER_ONLY = b"D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;OW)"
    OWNER_ONLY_LISTS: AccessLists = (("sddl", _OWNER_ONLY),)
    """The system, the administrators, and you. We write your SID for `OW`, the owner: ssh refuses
    that entry, and you don't own what you have created in an administrator's terminal."""

    @cache
    def _user_sid() -> str:
        api, token = ctypes.windll.advapi32, ctypes.c_void_p(_CURRENT_PROCESS_TOKEN)
        user = (ctypes.c_void_p * 32)()  # a pointer to the SID, and room for the longest one
        needed, text = ctypes.c_ulong(), ctypes.c_wchar_p()
        if api.GetTokenInformation(
            token, _TOKEN_USER, user, ctypes.sizeof(user), ctypes.byref(needed)
        ):
            api.ConvertSidToStringSidW(ctypes.c_void_p(user[0]), ctypes.byref(text))
        return text.value or "OW"

    def read_access_lists(path: bytes) -> AccessLists:
        """Return the list at a path, unless it only has what it inherits from its folder."""
        api, kind = ctypes.windll.advapi32, _DACL_SECURITY_INFORMATION
        descriptor, text = ctypes.c_void_p(), ctypes.c_wchar_p()
        # Unlike GetFileSecurityW, this also marks inherited entries that are stored without a mark.
        if error := api.GetNamedSecurityInfoW(
            os.fsdecode(path), _SE_FILE_OBJECT, kind, *[None] * 4, ctypes.byref(descriptor)
        ):
            return () if error in _NO_LISTS_ON_DISK else _UNREADABLE
        is_converted = api.ConvertSecurityDescriptorToStringSecurityDescriptorW(
            descriptor, _SDDL_REVISION, kind, ctypes.byref(text), None
        )
        ctypes.windll.kernel32.LocalFree(descriptor)
        if not is_converted:
            return _UNREADABLE
        sddl = text.value or ""
        ctypes.windll.kernel32.LocalFree(text)
        return (("sddl", sddl.encode()),) if _NOT_INHERITED.search(sddl) else ()

    def write_access_lists(lists: AccessLists, path: bytes, _descriptor: int, /) -> bool:
        """Give a new file or folder these lists, if there are any. Return whether that worked."""
        if lists == OWNER_ONLY_LISTS:
            lists = (("sddl", _OWNER_ONLY.replace(b"OW", _user_sid().encode())),)
        if not lists or lists == read_access_lists(path):
            return True
        api = ctypes.windll.advapi32
        sddl, parsed = dict(lists).get("sddl"), ctypes.c_void_p()
        if not sddl or not api.ConvertStringSecurityDescriptorToSecurityDescriptorW(
            sddl.decode(), _SDDL_REVISION, ctypes.byref(parsed), None
        ):
            return False
        is_set = api.SetFileSecurityW(os.fsdecode(path), _DACL_SECURITY_INFORMATION, parsed)
        ctypes.windll.kernel32.LocalFree(parsed)
        return bool(is_set)

elif sys.platform == "darwin":
    _ACL_TYPE_EXTENDED = 0x100
    _NO_ENTRIES = b"!#acl 1\n"
    _NO_LIST = (errno.ENOENT, errno.ENOTSUP, errno.EOPNOTSUPP, errno.EINVAL)
    _DENY_DELETE = re.compile(rb"(?m)^.*:deny[^:\n]*:delete\n")
    """As `~/Documents` has it. It would keep us from renaming our own temporary file."""

    OWNER_ONLY_LISTS: AccessLists = ()

    @cache
    def _libc() -> Any:
        libc = CDLL(None, use_errno=True)
        for function, result, *arguments in (
            (libc.acl_get_link_np, c_void_p, c_char_p, c_int),
            (libc.acl_to_text, c_void_p, c_void_p, c_void_p),
            (libc.acl_from_text, c_void_p, c_char_p),
            (libc.acl_set_fd_np, c_int, c_int, c_void_p, c_int),
            (libc.acl_free, c_int, c_void_p),
        ):
            function.restype, function.argtypes = result, cast("Any", arguments)
        return libc

    def read_access_lists(path: bytes) -> AccessLists:
        """Return the list at a path."""
        libc = _libc()
        if not (acl := libc.acl_get_link_np(path, _ACL_TYPE_EXTENDED)):
            return () if get_errno() in _NO_LIST else _UNREADABLE
        pointer = libc.acl_to_text(acl, None)
        libc.acl_free(acl)
        if not pointer:
            return _UNREADABLE
        text = _DENY_DELETE.sub(b"", string_at(pointer))
        libc.acl_free(pointer)
        return (("acl", text),) if b":" in text else ()

    def write_access_lists(lists: AccessLists, path: bytes, descriptor: int, /) -> bool:
        """Replace the list that a new file or folder has inherited. Return whether that worked."""
        if lists == _UNREADABLE:
            return False
        if lists == read_access_lists(path):
            return True
        libc = _libc()
        if not (acl := libc.acl_from_text(dict(lists).get("acl", _NO_ENTRIES))):
            return False
        failed = libc.acl_set_fd_np(descriptor, acl, _ACL_TYPE_EXTENDED)
        libc.acl_free(acl)
        return not failed

else:
    _NAMES = ("system.posix_acl_access", "system.posix_acl_default")

    OWNER_ONLY_LISTS: AccessLists = ()

    def read_access_lists(path: bytes) -> AccessLists:
        """Return the lists at a path."""
        if sys.platform == "linux":
            with suppress(OSError):  # The disk may have no lists.
                names = os.listxattr(path, follow_symlinks=False)
                return tuple(
                    (name, os.getxattr(path, name, follow_symlinks=False))
                    for name in _NAMES
                    if name in names
                )
        return ()

    def write_access_lists(lists: AccessLists, _path: bytes, descriptor: int, /) -> bool:
        """Replace the lists that a new file or folder has inherited. Return whether that worked."""
        if sys.platform == "linux":
            values = dict(lists)
            for name in _NAMES:
                try:
                    if name in values:
                        os.setxattr(descriptor, name, values[name])
                    else:
                        os.removexattr(descriptor, name)
                except OSError:
                    if name in values:
                        return False
        return True
