"""An object of Kubernetes is known by its kind, its namespace and its name."""

from typing import Any

import pytest
import yaml

from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.documents.read_document import document_with
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.json_diff import compare_json


def resource(kind: str, name: str, namespace: str = "", **spec: int) -> Any:
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {})
    spec = {"replicas": 1, "port": 80} | spec
    return {"apiVersion": "v1", "kind": kind, "metadata": metadata, "spec": spec}


def merged(*streams: list[Any]) -> list[Any] | None:
    """Merge base, ours and theirs in both directions. Return None for a conflict."""
    base, *sides = (yaml.safe_dump_all(each, sort_keys=False).encode() for each in streams)
    merges = (merge_file("a.yaml", base=base, ours=a, theirs=b) for a, b in (sides, sides[::-1]))
    [text] = {each.shown if each.is_clean else None for each in merges}
    return None if text is None else list(yaml.safe_load_all(text))


WEB, SERVICE = resource("Deployment", "web"), resource("Service", "web")


def test_an_edit_follows_an_object_that_the_other_side_moved_and_edited() -> None:
    ours = [SERVICE, resource("Deployment", "web", replicas=2)]
    theirs = [resource("Deployment", "web", port=81), SERVICE]
    both = resource("Deployment", "web", replicas=2, port=81)
    assert merged([WEB, SERVICE], ours, theirs) == [SERVICE, both]


@pytest.mark.parametrize("other", [resource("Job", "b"), resource("Job", "a", "prod")])
def test_both_sides_can_append_an_object(other: Any) -> None:
    base, job = [WEB, SERVICE], resource("Job", "a")
    assert merged(base, [*base, job], [*base, other]) in ([*base, job, other], [*base, other, job])


def test_an_object_that_both_sides_add_is_not_doubled() -> None:
    base = [WEB, SERVICE]
    assert (
        merged(base, [resource("Job", "a"), *base], [*base, resource("Job", "a", port=1)]) is None
    )


def test_two_new_names_conflict() -> None:
    ours, theirs = ([resource("Deployment", name), SERVICE] for name in ("front", "site"))
    assert merged([WEB, SERVICE], ours, theirs) is None


@pytest.mark.parametrize(
    "streams",
    [
        "a1 b2, z1 b2, a1 c2, z1 c2",
        "a1 b2, z1 b2, a1 c3 b2, z1 c3 b2",
        "a1 b2, a1 c2, a1 y3 b2, a1 y3 c2",
        "a1 b1, y1 z1, a1 c1 b1, y1 c1 z1",
        "a1 b2, z5 b2, a1 c3 b2, z5 c3 b2",
        "a1 b2, y4 z1 b2, a1 c3 b2, y4 z1 c3 b2",
        "a1 b2 c3, z1 b2 c3, b2 c3 a1, b2 c3 z1",
    ],
)
def test_a_renamed_object_keeps_its_position(streams: str) -> None:
    """The streams are base, ours, theirs and the result. `a1` is the job a with the port 1."""
    *versions, expected = (
        [resource("Job", word[0], port=int(word[1])) for word in stream.split()]
        for stream in streams.split(",")
    )
    assert merged(*versions) == expected


def test_both_sides_of_a_renamed_object_keep_their_layout_and_comments() -> None:
    def stream(name: str, job_port: int, port: int) -> bytes:
        objects = [resource("Service", "web", port=port), resource("Job", name, port=job_port)]
        return yaml.safe_dump_all(objects).replace("replicas: 1", "replicas: 1 # few").encode()

    base, ours, theirs = stream("a", 1, 1), stream("z", 1, 2), stream("a", 3, 3)
    title = b"# Jobs\n"  # Their file now sorts first, though it lacks the hidden side.
    result = merge_file("a.yaml", base=base, ours=ours, theirs=title + theirs)
    assert (result.take("ours"), result.take("theirs")) == (title + ours, title + theirs)
    # Markers have only the shown side as a model for the others.
    assert document_with(b"a.yaml", ours, list(yaml.safe_load_all(theirs))) == theirs


def test_an_address_survives_an_edit_of_its_object() -> None:
    address = Addresses([WEB, SERVICE]).address_of(("1", "spec", "port"), in_conflict=set())
    later = [resource("Service", "web", replicas=5), WEB]
    assert Addresses(later).locate(address).path == ("0", "spec", "port")


def test_no_side_has_an_object_in_its_old_and_its_new_namespace() -> None:
    ours = [resource(kind, "web", "prod") for kind in ("Deployment", "Service")]
    theirs = [resource("Deployment", "web", port=81), SERVICE]
    result = merge_json(base=[WEB, SERVICE], ours=ours, theirs=theirs)
    assert (result.take("ours"), result.take("theirs")) == (ours, [theirs[0], ours[1]])


def test_other_records_with_a_kind_and_a_name_have_no_id() -> None:
    blur, crop = ({"kind": "filter", "metadata": {"name": name}} for name in ("blur", "crop"))
    assert not merge_json(base=None, ours=[blur], theirs=[crop]).is_clean
    blur, crop = (record | {"apiVersion": "v1"} for record in (blur, crop))
    assert merge_json(base=None, ours=[blur], theirs=[crop]).is_clean


def test_diffs_and_conflicts_name_an_object_alike() -> None:
    base, ours, theirs = ([WEB, resource("Job", "a", "prod", port=port)] for port in (1, 2, 3))
    name = {"kind": "Job", "metadata/namespace": "prod", "metadata/name": "a"}
    [change] = compare_json(base, ours)
    [conflict] = merge_json(base=base, ours=ours, theirs=theirs).conflicts
    assert change.records == conflict.records == (name,)
    address = Addresses(ours).address_of(("1", "spec", "port"), in_conflict=set())
    assert Addresses(ours).identities(address) == Addresses([]).identities(address) == [name]
