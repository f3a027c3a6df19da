"""A bucket is reached at the service, and with the keys, that the AWS tools would use."""

import os
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import InvalidConfig, Refused
from pyvcs.sync.storage.aws_settings import AwsKeys, read_aws_settings
from pyvcs.sync.storage.bucket import (
    FAIL_FAST,
    MAX_SMALL_UPLOAD,
    BucketStorage,
    RetryPolicy,
    _client,
)
from support.environment import NOWHERE
from support.replication.moto_service import SERVICES, moto_bucket, new_s3_prefix
from support.replication.storage_services import KEYS

KEY_ID, SECRET = KEYS.values()
ATTIC = "https://attic.example.org"


def keys_text(key_id: str = KEY_ID, profile: str = "default") -> str:
    return f"[{profile}]\naws_access_key_id = {key_id}\naws_secret_access_key = {SECRET}\n"


@pytest.fixture
def aws(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the folder `~/.aws`, which is the only source of keys."""
    moto_bucket()
    for name in KEYS:
        monkeypatch.setenv(name, "")
    monkeypatch.setenv("HOME", os.fspath(tmp_path))
    (tmp_path / ".aws").mkdir()
    return tmp_path / ".aws"


@pytest.mark.slow
@pytest.mark.parametrize("service", SERVICES)
def test_the_endpoint_in_an_address_comes_before_the_variables(
    service: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    address = new_s3_prefix(service)
    location, _, endpoint = address.partition("?endpoint=")
    monkeypatch.setenv("AWS_ENDPOINT_URL_S3", NOWHERE)
    BucketStorage(address, RetryPolicy(retries=0)).put("format", b"1")
    monkeypatch.setenv("AWS_ENDPOINT_URL_S3", endpoint)
    monkeypatch.setenv("AWS_ENDPOINT_URL", NOWHERE)
    assert BucketStorage(location, RetryPolicy(retries=0)).get("format", limit=1) == b"1"


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("setting", ["", "services = own\n[services own]\ns3 =\n  "])
def test_keys_and_endpoint_come_from_a_profile(
    aws: Path, monkeypatch: pytest.MonkeyPatch, service: str, setting: str
) -> None:
    address = new_s3_prefix(service)
    location, _, endpoint = address.partition("?endpoint=")
    (aws / "credentials").write_text(keys_text(profile="work"))
    (aws / "config").write_text(f"[profile work]\n{setting}endpoint_url = {endpoint}\n")
    monkeypatch.setenv("AWS_PROFILE", "work")
    monkeypatch.delenv("AWS_ENDPOINT_URL")
    assert read_aws_settings(os.environ).endpoint == endpoint  # Or the next line would go far.
    BucketStorage(location).put("format", b"1")
    assert BucketStorage(address).get("format", limit=1) == b"1"


@pytest.mark.parametrize(
    ("config", "message"),
    [
        ("[profile wrok]\n", "there is no AWS profile 'work'"),
        ("[profile work]\nsso_session = work\n", "uses sso_session"),
        ("[profile work]\ncredential_process = vault\n", "uses credential_process"),
        (keys_text(profile="profile work") + "role_arn = admin\n", "uses role_arn"),
        ("[profile work]\nservices = attic\n", r"has no section \[services attic\]"),
        ("work", "can't be read"),
    ],
)
def test_a_profile_that_we_cannot_follow_is_refused(aws: Path, config: str, message: str) -> None:
    (aws / "config").write_text(config)
    with pytest.raises(InvalidConfig, match=message):
        read_aws_settings({"HOME": os.fspath(aws.parent), "AWS_PROFILE": "work"})


@pytest.mark.parametrize("login", ["role_arn", "sso_session"])
def test_a_tool_may_log_in_for_a_profile(aws: Path, login: str) -> None:
    (aws / "config").write_text(f"[default]\n{login} = work\nregion = eu-west-1\n")
    home = {"HOME": os.fspath(aws.parent)}
    assert read_aws_settings(home | KEYS).keys == AwsKeys(KEY_ID, SECRET, "")
    (aws / "credentials").write_text(keys_text() + "aws_session_token = today\n")
    settings = read_aws_settings(home)
    assert (settings.keys, settings.region) == (AwsKeys(KEY_ID, SECRET, "today"), "eu-west-1")
    assert SECRET not in repr(settings)


def test_a_missing_profile_only_matters_if_it_could_have_chosen_something(tmp_path: Path) -> None:
    environ = {"HOME": os.fspath(tmp_path), "AWS_PROFILE": "gone", **KEYS}
    assert read_aws_settings(environ, ATTIC).endpoint == ATTIC
    with pytest.raises(InvalidConfig, match="there is no AWS profile"):
        read_aws_settings(environ)


@pytest.mark.usefixtures("aws")
def test_without_any_keys_the_error_says_so(monkeypatch: pytest.MonkeyPatch) -> None:
    bucket = moto_bucket()
    for name in KEYS:
        monkeypatch.delenv(name)
    monkeypatch.setenv("AWS_METADATA_ENDPOINT", bucket.endpoint)
    bucket.fault = lambda _method: (400, "NoRole")
    with pytest.raises(Refused, match="there are no credentials"):
        BucketStorage(bucket.address(), RetryPolicy(retries=0)).list("")


@pytest.mark.slow
def test_an_open_repository_takes_up_renewed_keys(aws: Path) -> None:
    bucket = moto_bucket()
    (aws / "credentials").write_text(keys_text("morning"))
    address = bucket.address()
    with Repository.init(address) as repository:
        bucket.fault = lambda _: None if bucket.key_ids[-1] == "noon" else (400, "ExpiredToken")
        with pytest.raises(Refused, match="have expired"):
            repository.save({"a": b"1"}, "too late")
        (aws / "credentials").write_text(keys_text("noon"))
        repository.save({"a": b"2"}, "renewed")
    with Repository.open(address) as again:
        assert again.read_bytes("a") == b"2"


@pytest.mark.storage
def test_a_real_service_sees_each_change_of_the_keys(aws: Path) -> None:
    (aws / "credentials").write_text(keys_text())
    with Repository.init(new_s3_prefix("service")) as repository:
        (aws / "credentials").write_text(keys_text("revoked"))
        with pytest.raises(Refused, match="denies access"):
            repository.save({"a": b"1"}, "refused")
        (aws / "credentials").write_text(keys_text())
        repository.save({"a": b"2"}, "renewed")
        assert repository.read_bytes("a") == b"2"


@pytest.mark.parametrize("half", ["", "[defa", "[default]\naws_access_key_id = noon\n"])
def test_the_old_keys_stay_while_the_file_is_half_written(aws: Path, half: str) -> None:
    bucket = moto_bucket()
    (aws / "credentials").write_text(keys_text("morning"))
    storage = BucketStorage(bucket.address())
    (aws / "credentials").write_text(half)
    storage.put("format", b"1")
    assert bucket.key_ids == ["morning"]


def test_a_program_may_open_buckets_of_several_accounts(
    aws: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    bucket, storages = moto_bucket(), []
    (aws / "credentials").write_text(keys_text("ann", "ann") + keys_text("bob", "bob"))
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", SECRET)
    for name, value in (
        ("AWS_PROFILE", "ann"),
        ("AWS_PROFILE", "bob"),
        ("AWS_ACCESS_KEY_ID", "cid"),
        ("AWS_ACCESS_KEY_ID", "dan"),
    ):
        monkeypatch.setenv(name, value)
        storages.append(BucketStorage(bucket.address()))
    for storage in storages:
        storage.put("format", b"1")
    assert bucket.key_ids == ["ann", "bob", "cid", "dan"]


@pytest.mark.parametrize("has_opened_many", [False, True])
@pytest.mark.parametrize("size", [1, MAX_SMALL_UPLOAD + 1])
def test_an_open_bucket_takes_no_settings_that_are_meant_for_the_next(
    monkeypatch: pytest.MonkeyPatch, size: int, has_opened_many: bool
) -> None:
    bucket = moto_bucket()
    storage = BucketStorage(bucket.address(f"{os.urandom(8).hex()}/notes"), FAIL_FAST)
    monkeypatch.setenv("AWS_SESSION_TOKEN", "of-another-account")
    if has_opened_many:
        _client.cache_clear()
    storage.put("format", bytes(size))
    assert (bucket.key_ids, bucket.session_tokens) == ([KEY_ID], [])
