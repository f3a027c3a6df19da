"""A document service in FastAPI, in which two people can edit at the same time.

    uvicorn --factory --app-dir examples web_app:create_service

The `ETag` is the `rev` of the commit that a client has read. The client sends it back as
`If-Match`, and its edit is merged with those of others. When two clients change the same value, the
second one gets the status 409. docs/guides/library.md shows how to let that person choose.
"""

from typing import Annotated, Any

from fastapi import FastAPI, Header, HTTPException, Response
from pydantic import Field

import pyvcs

AUTHOR = pyvcs.Identity("Ada", "ada@example.org")  # A real app names the user who is logged in.

# Names are in lower case, because a store can't have both soup.json and Soup.json.
Name = Annotated[str, Field(pattern="^[a-z0-9-]{1,100}$")]


class Dishes:
    """The endpoints. They are not `async`, because the methods of a repository block."""

    def __init__(self, store: pyvcs.Repository) -> None:
        self._store = store

    def get(self, name: Name, response: Response) -> Any:
        """Return a dish. A 404 also has an `ETag`, with which the client can create the dish."""
        tip = self._store.lookup()
        headers = {"ETag": f'"{tip.rev}"'}
        response.headers.update(headers)
        try:
            return self._store.read_json(f"{name}.json", at=tip)
        except pyvcs.errors.PathUnknown:
            raise HTTPException(404, headers=headers) from None

    def put(
        self,
        name: Name,
        dish: dict[str, Any],
        if_match: Annotated[str, Header()],
        response: Response,
    ) -> Any:
        """Save a dish, and return it with the changes of others."""
        seen = if_match.strip('"')
        try:
            if not self._store.is_ancestor(seen, "main"):  # or a client could merge any branch
                raise HTTPException(412)
            self._store.save(
                {f"{name}.json": dish},
                f"edit {name}",
                onto=seen,
                on_conflict="raise",
                author=AUTHOR,
            )
        except pyvcs.errors.RevisionUnknown:
            raise HTTPException(412) from None
        except pyvcs.errors.WouldConflict as error:
            raise HTTPException(409, [conflict.as_json() for conflict in error.conflicts]) from None
        return self.get(name, response)


def create_service(folder: str = "dishes") -> FastAPI:
    """Open or create the store, and return the app. Every worker can call this."""
    store = pyvcs.Repository.init(folder, bare=True, exist_ok=True)
    if not store.files():  # An `ETag` needs a commit.
        store.save({"README": b"Our dishes\n"}, "create the store", author=AUTHOR)
    dishes = Dishes(store)
    app = FastAPI()
    app.add_api_route("/dishes/{name}", dishes.get, methods=["GET"])
    app.add_api_route("/dishes/{name}", dishes.put, methods=["PUT"])
    return app
