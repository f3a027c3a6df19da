"""The help and the errors of the library."""

import importlib
import inspect
import pkgutil
import pydoc

import pytest

import pyvcs
import pyvcs.errors
import pyvcs.merge


def test_help_shows_the_names_that_load_on_first_use() -> None:
    assert "class Status" in pydoc.plain(pydoc.render_doc(pyvcs))


def test_every_error_is_a_pyvcs_error_in_pyvcs_errors() -> None:
    names = (each.name for each in pkgutil.walk_packages(pyvcs.__path__, "pyvcs."))
    packages = (pyvcs.merge, importlib.import_module("pyvcs.objects"))
    more = (it.name for p in packages for it in pkgutil.walk_packages(p.__path__, f"{p.__name__}."))
    modules = [importlib.import_module(it) for it in {*names, *more} - {"pyvcs.__main__"}]
    errors = {
        each
        for module in modules
        for name, each in vars(module).items()
        if inspect.isclass(each) and issubclass(each, Exception) and not name.startswith("_")
        if each.__module__.startswith("pyvcs") and not issubclass(each, Warning)
    }
    assert {each.__module__ for each in errors} == {"pyvcs.errors"}
    assert all(issubclass(each, pyvcs.PyvcsError) for each in errors)


def test_one_branch_to_share_must_be_in_a_list() -> None:
    with pytest.raises(TypeError, match="share must be a list"):
        pyvcs.Repository.in_memory().sync(share="topic")


def test_the_top_folder_is_not_a_file_to_commit() -> None:
    with pytest.raises(pyvcs.errors.Usage, match="top folder"):
        pyvcs.Repository.in_memory().save({".": b""}, "edit")


def test_invalid_inputs_of_merges_are_pyvcs_errors() -> None:
    with pytest.raises(pyvcs.PyvcsError, match="not a JSON value"):
        pyvcs.merge.merge_json(base=float("nan"), ours=2, theirs=3)
    with pytest.raises(pyvcs.errors.PatchError):
        pyvcs.merge.patch_json({}, [{"op": "remove", "path": "/a"}])
