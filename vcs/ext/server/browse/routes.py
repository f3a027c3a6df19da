"""The routes that show a repository. page/openapi.json describes them."""

import re

from starlette.requests import Request
from starlette.responses import Response, StreamingResponse

from pyvcs.errors import Usage
from pyvcs.ext.server.browse import conflicts, files, history, restore
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.page_files import HEADERS
from pyvcs.ext.server.request import file_path
from pyvcs.merge.json.value import Json
from pyvcs.queries.commit_files import file_in

_DOWNLOAD = {
    **HEADERS,
    "content-security-policy": "default-src 'none'; sandbox",
    "content-disposition": "attachment",
}
"""A browser that opens a file's URL saves it. If it showed the file, it would run no script."""


def _query(request: Request, name: str) -> str:
    return request.query_params.get(name, "")


def _skip(request: Request) -> int:
    given = request.query_params.get("skip", "0")
    if not re.fullmatch("[0-9]{1,9}", given):
        raise Usage("skip is a whole number of at most 9 digits")
    return int(given)


def _log(documents: Documents, request: Request) -> Json:
    path = _query(request, "path").encode()
    return history.log(documents, _query(request, "rev"), path, _skip(request))


def _changes(documents: Documents, request: Request) -> Json:
    revision = request.path_params["revision"]
    return files.changes(documents, revision, _query(request, "base"), _skip(request))


def _file_or_folder(documents: Documents, request: Request) -> Json:
    return files.file_or_folder(
        documents,
        revision=_query(request, "rev"),
        path=file_path(request),
        skip=_skip(request),
        with_content=_query(request, "content") == "1",
    )


def _restore_choices(documents: Documents, request: Request) -> Json:
    branch = _query(request, "branch") or documents.branch
    return restore.restore_choices(documents, _query(request, "rev"), file_path(request), branch)


def _raw(documents: Documents, request: Request) -> Response:
    replica, commit = documents.replica, documents.commit(_query(request, "rev"))
    oid = file_in(replica, commit, documents.stored_path(commit, file_path(request)))
    headers = {**_DOWNLOAD, "content-length": str(replica.store.blob_size(oid))}
    pieces = replica.store.blob_stream(oid)
    return StreamingResponse(pieces, headers=headers, media_type="application/octet-stream")


def read_conflicts(documents: Documents, request: Request) -> Json:
    """Respond to GET /api/conflicts."""
    path = _query(request, "path").encode()
    return conflicts.conflicts(documents, _query(request, "rev"), _skip(request), path)


VIEWS = {
    "/api/status": lambda documents, _: history.status(documents),
    "/api/refs": lambda documents, _: history.branches_and_tags(documents),
    "/api/commits": _log,
    "/api/commits/{revision:path}": _changes,
    "/api/files": _file_or_folder,
    "/api/files/{path:file}": _file_or_folder,
    "/api/deleted": lambda documents, _: restore.deleted_files(documents),
    "/api/restore/{path:file}": _restore_choices,
    "/api/raw/{path:file}": _raw,
}
"""The endpoints that change nothing, by their paths."""
