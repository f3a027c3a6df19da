"""A web app in FastAPI with a form that saves by itself, and that two people can use at once.

    uvicorn --factory --app-dir examples web_app:create_service

With each edit, the form (web_app.html) sends the `rev` that it is based on, and an id. The edit is
merged with those of others, and counts once however often it arrives. If two people change the same
value, the second one gets the status 409, and sends the edit again with `choices`.
"""

from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Annotated, Any, Literal

from fastapi import FastAPI, HTTPException
from fastapi.responses import FileResponse
from pydantic import BaseModel, Field

import pyvcs

AUTHOR = pyvcs.Identity("Ada", "ada@example.org")  # A real app names the user who is logged in.
FORM = Path(__file__).with_suffix(".html")

# Names are in lower case, because a store can't have both soup.json and Soup.json.
Name = Annotated[str, Field(pattern="^[a-z0-9-]{1,100}$")]


class Dish(BaseModel):
    """A document of the store."""

    name: str
    price: int = Field(ge=0)
    sold: int = Field(ge=0)


class Edit(BaseModel):
    """A dish as the client has edited it, since it read the version `onto`."""

    dish: Dish
    onto: str
    request: str = Field(min_length=1)
    choices: dict[str, Literal["ours", "theirs"]] = {}


class Dishes:
    """The endpoints. They are not `async`, because the methods of a repository block."""

    def __init__(self, store: pyvcs.Repository) -> None:
        self._store = store

    def get(self, name: Name) -> Any:
        """Return a dish, and the version that it was read at."""
        tip = self._store.lookup()
        return {"rev": tip.rev, "dish": self._read(name, tip)}

    def put(self, name: Name, edit: Edit) -> Any:
        """Save a dish. Return both of its versions, and the dish with the changes of others."""
        try:
            saved = self._store.save(
                {f"{name}.json": edit.dish.model_dump()},
                f"edit {name}",
                onto=edit.onto,
                request=edit.request,
                on_conflict="raise",
                choices=edit.choices,
                author=AUTHOR,
            )
            revs = {"ours": saved.ours.rev, "merged": saved.merged.rev}
        except pyvcs.errors.WouldConflict as error:
            raise HTTPException(409, [conflict.as_json() for conflict in error.conflicts]) from None
        except pyvcs.errors.Locked as error:  # The client can safely try again.
            raise HTTPException(503, error.message) from None
        except pyvcs.PyvcsError as error:  # such as an unknown `onto`, or an id that is used twice
            raise HTTPException(422, error.message) from None
        return revs | {"dish": self._read(name, saved.merged)}

    def history(self, name: Name) -> Any:
        """Return the last 20 versions of a dish, newest first, with what each has changed."""
        path = f"{name}.json"
        return [
            {
                "rev": commit.rev,
                "time": commit.time,
                "changes": [change.as_json() for change in self._store.changes(commit, path=path)],
            }
            for commit in islice(self._store.log(path), 20)
        ]

    def _read(self, name: str, version: pyvcs.Commit) -> Any:
        try:
            return self._store.read_json(f"{name}.json", at=version)
        except pyvcs.errors.PathUnknown:
            raise HTTPException(404) from None


def create_service(folder: str = "dishes") -> FastAPI:
    """Open or create the store, and return the app. Every worker can call this."""
    store = pyvcs.Repository.init(folder, bare=True, exist_ok=True)
    store.set_rules("*.json", {"/sold": "counter"}, author=AUTHOR)
    soup = {"name": "Soup", "price": 400, "sold": 0}
    with suppress(pyvcs.errors.Refused):  # The soup exists already.
        store.save({"soup.json": soup}, "add soup", on_conflict="raise", author=AUTHOR)
    dishes = Dishes(store)
    app = FastAPI()
    app.add_api_route("/", lambda: FileResponse(FORM))
    app.add_api_route("/dishes/{name}", dishes.get, methods=["GET"])
    app.add_api_route("/dishes/{name}", dishes.put, methods=["PUT"])
    app.add_api_route("/dishes/{name}/history", dishes.history, methods=["GET"])
    return app
